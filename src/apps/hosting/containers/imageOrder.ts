import type { App, Release } from '../app.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import { copiesWanted } from '../data/limits.ts';
import type { Host } from '../instance.ts';
import { keptReleasesOf, removalOf } from '../removal.ts';
import { keeperOf, type StoredService } from '../service/index.ts';
import { canRunOn } from './requirements.ts';

/** An image that a kept release names. A peer removes all others. */
export interface WantedImage {
  readonly digest: string;
  /** `APP.SERVICE`. */
  readonly name: string;
  /** `keep`: only if this peer has it. `fetch`: as one of its copies. `unpack`: so that it can take over at once. */
  readonly duty: 'keep' | 'fetch' | 'unpack';
  /** The other peers that have it. */
  readonly holders: readonly Pick<Host, 'peer' | 'relay'>[];
  /** This peer backs it up. */
  readonly isSavedHere: boolean;
  /** Its application is removed, and needs no cache for builds. */
  readonly isOfRemovedApp?: true;
}

/** Reports name images by the start of their hashes. */
export function shortDigest(digest: string): string {
  return digest.replace('sha256:', '').slice(0, 12);
}

export function holdersOfImage<T extends Pick<Host, 'images'>>(digest: string, hosts: readonly T[]): readonly T[] {
  return hosts.filter(({ images }) => images?.includes(shortDigest(digest)));
}

/** Returns the peers in the order in which they take the images of an application. So its releases share layers. */
export function inImageOrder<T extends Pick<Host, 'peer'>>(app: string, hosts: readonly T[]): readonly T[] {
  const sorted = hosts.toSorted((a, b) => (a.peer < b.peer ? -1 : 1));
  const start = [...app].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % sorted.length;

  return [...sorted.slice(start), ...sorted.slice(0, start)];
}

/** Returns the images that backups must have: those of the releases that have served. */
export function savedImagesOf(apps: readonly App[]): ReadonlyMap<string, string> {
  const lasting = apps.filter((app) => app.expiresMs === undefined && removalOf(app) === undefined);
  const uses = lasting.flatMap(imageUsesOf).filter(({ release }) => release.wasLive);
  return new Map(uses.map(({ digest, name }) => [digest, name]));
}

export function wantedImagesOf(apps: readonly App[], self: string, hosts: readonly Host[]): readonly WantedImage[] {
  const saved = savedImagesOf(apps);

  return apps.flatMap(imageUsesOf).map((use) => {
    const { digest } = use;
    const holders = holdersOfImage(digest, hosts).map(({ peer, relay }) => ({ peer, relay }));

    return {
      digest,
      name: saved.get(digest) ?? use.name,
      duty: dutyOf(use, self, hosts),
      holders: holders.filter(({ peer }) => peer !== self),
      isSavedHere: saved.has(digest) && inImageOrder(digest, holders)[0]?.peer === self,
      ...(removalOf(use.app) && { isOfRemovedApp: true }),
    };
  });
}

interface ImageUse extends Pick<WantedImage, 'digest' | 'name'> {
  readonly app: App;
  readonly release: Release;
  readonly service: StoredService;
}

function imageUsesOf(app: App): readonly ImageUse[] {
  return keptReleasesOf(app).flatMap((release) =>
    release.services.flatMap((service) => {
      const digest = service.container?.image?.digest;
      return digest === undefined ? [] : { app, release, service, digest, name: dataNameOf(app.name, service.name) };
    }),
  );
}

function dutyOf({ app, release, service }: ImageUse, self: string, hosts: readonly Host[]): WantedImage['duty'] {
  const able = hosts.filter((host) => canRunOn(service, host));
  const roomy = inImageOrder(app.name, able).filter(({ hasRoom }) => hasRoom);
  const hasCopy = roomy.slice(0, copiesWanted).some(({ peer }) => peer === self);
  const hasVolumes = able.some(
    ({ peer, folders }) => peer === self && folders?.[dataNameOf(app.name, keeperOf(service))],
  );

  const runsHere = able.some(
    ({ peer, instances }) =>
      peer === self && instances.some((one) => one.app === app.name && one.service === service.name),
  );

  const isCurrent = release.number === app.live || release.number === app.rollout?.to;
  if (isCurrent && (hasCopy || hasVolumes || (runsHere && release.number !== app.live))) return 'unpack';
  return hasCopy && release.wasLive ? 'fetch' : 'keep';
}
