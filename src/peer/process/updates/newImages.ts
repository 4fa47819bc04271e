/** The release that an update makes of the live one. */
import {
  type App,
  entryOf,
  hasImages,
  type PinnedImage,
  type Release,
  type ReleaseContent,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import { isImageDatabase, type StoredService } from '../../../apps/hosting/service/index.ts';
import type { ImageChange } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { whenAnswered } from '../data/index.ts';
import { existing, tryServer } from '../hosting/index.ts';
import type { RunContext } from '../workflows/index.ts';
import type { UpdateParts } from './updateParts.ts';

export type Run = Pick<
  RunContext<{ readonly app: string }, unknown>,
  'input' | 'records' | 'signal' | 'say' | 'requireLease'
>;

/** A fault of the new release. Any other error says nothing about it. */
export class ReleaseFault extends Error {}

/** Throws if it is gone. */
export async function readApp(name: string, context: Pick<Run, 'records' | 'requireLease'>): Promise<App> {
  return existing(name, await whenAnswered(() => context.records.get(systemRecords.apps.at(name)), context));
}

/** Pulls the new images by their digests, wherever their tags have moved since. */
export async function releaseWith(
  parts: UpdateParts,
  app: App,
  changes: readonly ImageChange[],
  context: Run,
): Promise<ReleaseContent> {
  const live = releaseOf(app, app.live);
  if (live === undefined || !hasImages(live, changes, 'from')) throw new Error(`${app.name} has other images by now`);

  const changeOf = ({ name }: StoredService) => changes.find(({ service }) => service === name);
  const wanted = live.services.map((service) => {
    const to = changeOf(service)?.to;
    return to === undefined ? service : withImage(service, `${to.reference}@${to.digest}`, undefined);
  });

  await context.say(`Pulling ${[...new Set(changes.map(({ to }) => to.reference))].join(', ')}.`);
  const client = { left: context.signal, print: async () => undefined };
  const pulled = await parts.pullImages(app.name, { ...live, services: wanted }, client);
  if (!pulled.ok) throw new Error(pulled.error);

  const services: StoredService[] = [];
  for (const [i, service] of live.services.entries()) {
    const to = changeOf(service)?.to;
    const image = to && (await fitted(parts, live, service, pulled.value[i]!.container!.image!, context));
    services.push(to ? withImage(service, to.reference, { ...image!, isUpdated: true }) : service);
  }

  const { number: _number, atMs: _at, wasLive: _was, ...same } = live;
  return { ...same, services, changedSecrets: undefined, hasStrictChecks: true };
}

function withImage(service: StoredService, reference: string, image: PinnedImage | undefined): StoredService {
  return { ...service, container: { ...service.container!, source: { kind: 'registry', reference }, image } };
}

/** Throws unless the image can take the place of the live one without a deployment. */
async function fitted(
  { runner, seal }: UpdateParts,
  { secrets }: Release,
  service: StoredService,
  pinned: PinnedImage,
  { input: { app }, signal }: Run,
): Promise<PinnedImage> {
  const { name } = service;
  const container = service.container!;
  const former = container.image!;
  if (pinned.architecture !== former.architecture)
    throw new ReleaseFault(`the image of ${name} is for ${pinned.architecture}, and not for ${former.architecture}`);

  if (!isImageDatabase(service)) {
    const isMounted = (path: string): boolean =>
      container.mounts.some(({ target }) => `${path}/`.startsWith(`${target}/`));
    const added = pinned.volumes.find((path) => !former.volumes.includes(path) && !isMounted(path));
    if (added !== undefined)
      throw new ReleaseFault(`the image of ${name} has the new volume ${added}, which only deploy can add`);

    return pinned;
  }

  const secretOf = (secret: string): string | undefined => {
    const sealed = entryOf(secrets, secret);
    return sealed && seal.open(sealed);
  };
  const trialOf = async (image: PinnedImage) => {
    const trial = await tryServer(runner!, { app, container, pinned: image, secretOf }, signal);
    if (!trial.ok) throw new Error(trial.error);

    return trial.value;
  };

  const { postgres, trialFailure, extensions } = await trialOf(pinned);
  if (trialFailure !== undefined) throw new ReleaseFault(`${name} does not start: ${trialFailure.reason}`);
  if (postgres!.major !== former.postgres!.major)
    throw new ReleaseFault(
      `the image of ${name} has PostgreSQL ${postgres!.major}, which needs deploy --upgrade-postgres`,
    );

  // A lost extension makes its tables unreadable, even if all pages still work.
  const known = await trialOf(former);
  if (known.trialFailure !== undefined)
    throw new Error(`the live image of ${name} fails too: ${known.trialFailure.reason}`);

  const lost = known.extensions?.filter((extension) => extensions?.includes(extension) === false) ?? [];
  if (lost.length > 0) throw new ReleaseFault(`the image of ${name} no longer has the extension ${lost.join(', ')}`);

  return { ...pinned, postgres };
}

/** A digest also changes with the image for another architecture. */
export function hasSameImages(a: Pick<Release, 'services'>, b: Pick<Release, 'services'>): boolean {
  return a.services.every(({ container }, i) => container?.image?.digest === b.services[i]!.container?.image?.digest);
}
