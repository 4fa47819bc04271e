/** The record of the newer images of an application (docs/internals/updates.md). */
import type { Announcement, ImageChange, ImageVersion, RehearsalReport } from '../../../management/httpApi/index.ts';
import { type App, type Release, releaseOf } from '../app.ts';
import type { StoredService } from '../service/index.ts';
import { taggedImageOf } from './imageTags.ts';
import { refusedImagesMax } from './limits.ts';

/** Newer images for services that share a version. Times are in milliseconds since 1970. */
export interface Offer {
  readonly changes: readonly ImageChange[];
  /** When these images were first seen, and the first ones that were newer than the live ones. */
  readonly seenMs: number;
  readonly behindSinceMs: number;
  readonly rehearsal?: RehearsalReport | undefined;
  /** Why its last update has ended without a verdict on the images. */
  readonly setback?: { readonly reason: string; readonly atMs: number } | undefined;
}

/** UPDATE-3: an image that the loop does not apply. `reason` is a clause. */
export interface RefusedImage {
  readonly digest: string;
  readonly reason: string;
  /** Otherwise it was applied, and counts only after somebody has gone back. */
  readonly isFaulty: boolean;
}

/** The message about the end of an update or a rehearsal. */
export interface Notice {
  readonly text: string;
  readonly atMs: number;
  readonly isGood: boolean;
  /** The receivers of alerts that have it; missing once all have. */
  readonly receivers?: readonly string[] | undefined;
}

/** The rollout of an update whose end is not noted yet. */
export interface Attempt {
  readonly release: number;
  readonly changes: readonly ImageChange[];
  /** The restore point before it, from the admission of its clients on. */
  readonly point?: number | undefined;
}

/** By digest: the major version of an image whose tag has none; null if no other tag shows it. */
export type Majors = Readonly<Record<string, number | null>>;

export interface AppUpdates {
  /** The last question to the registries. `basis`: the images and the reach that it was about. */
  readonly check?: { readonly atMs: number; readonly basis: string; readonly problem?: string | undefined };
  readonly offers: readonly Offer[];
  readonly announcements: readonly Announcement[];
  readonly majors?: Majors;
  readonly refused: readonly RefusedImage[];
  readonly attempt?: Attempt | undefined;
  readonly notice?: Notice | undefined;
  /** Sealed JSON: the pages that were in use at the last check. They outlast the restarts of all ingresses. */
  readonly pages?: string | undefined;
}

export const noUpdates: AppUpdates = { offers: [], announcements: [], refused: [] };

/** Returns undefined unless a service follows a tag in a registry. */
export function imageVersionOf({ container }: StoredService): ImageVersion | undefined {
  const digest = container?.image?.origin;
  if (container?.source.kind !== 'registry' || digest === undefined) return undefined;

  const { reference } = container.source;
  return taggedImageOf(reference) && { reference, digest };
}

/** Returns the live release of an application that can be updated. */
export function updatableReleaseOf(app: App): Release | undefined {
  const release = app.expiresMs === undefined ? releaseOf(app, app.live) : undefined;

  return release?.services.some(imageVersionOf) ? release : undefined;
}

/** Whether each of the services has the image on one side of its change. */
export function hasImages(release: Release | undefined, changes: readonly ImageChange[], side: 'from' | 'to'): boolean {
  return changes.every((change) => {
    const service = release?.services.find(({ name }) => name === change.service);
    const version = service && imageVersionOf(service);

    return version?.digest === change[side].digest && version.reference === change[side].reference;
  });
}

/** Leaves out those that a release has outdated. */
export function offersFor(app: App, { offers }: AppUpdates): readonly Offer[] {
  return offers.filter(({ changes }) => hasImages(releaseOf(app, app.live), changes, 'from'));
}

export function isSameChange(a: readonly ImageChange[], b: readonly ImageChange[]): boolean {
  const textOf = (changes: readonly ImageChange[]): string =>
    changes.map(({ service, from, to }) => [service, from.digest, to.digest]).join();

  return textOf(a) === textOf(b);
}

/** Returns the offers after a check. */
export function withSightings(
  known: readonly Offer[],
  found: readonly (readonly ImageChange[])[],
  { refused }: Pick<AppUpdates, 'refused'>,
  nowMs: number,
): readonly Offer[] {
  return found.map((changes) => {
    const former = known.find((offer) => offer.changes.some(({ service }) => service === changes[0]!.service));
    if (former !== undefined && isSameChange(former.changes, changes)) return { ...former, changes };

    // The repair of a rejected image gets a whole waiting period.
    const isContinued = former !== undefined && refusalOf(former, { refused }) === undefined;
    return { changes, seenMs: nowMs, behindSinceMs: isContinued ? former.behindSinceMs : nowMs };
  });
}

export function withOffer(record: AppUpdates, changes: readonly ImageChange[], change: Partial<Offer>): AppUpdates {
  const offers = record.offers.map((one) => (isSameChange(one.changes, changes) ? { ...one, ...change } : one));

  return { ...record, offers };
}

export function refusalOf(
  { changes }: Pick<Offer, 'changes'>,
  { refused }: Pick<AppUpdates, 'refused'>,
): RefusedImage | undefined {
  return refused.findLast(({ digest }) =>
    changes.some(({ from, to }) => to.digest === digest && from.digest !== digest),
  );
}

export function withRefusal(
  record: AppUpdates,
  changes: readonly ImageChange[],
  refusal: Omit<RefusedImage, 'digest'>,
): AppUpdates {
  const digests = new Set(changes.flatMap(({ from, to }) => (from.digest === to.digest ? [] : to.digest)));
  const others = record.refused.filter(({ digest }) => !digests.has(digest));
  const added = [...digests].map((digest) => ({ digest, ...refusal }));

  return { ...record, refused: [...others, ...added].slice(-refusedImagesMax) };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    updates: AppUpdates;
  }
}
