/** UPDATE-5: a deployment does not put an older or a rejected image on data unasked. */
import { type App, releaseOf } from '../app.ts';
import type { StoredService } from '../service/index.ts';
import { compareTags, taggedImageOf } from './imageTags.ts';
import { type AppUpdates, imageVersionOf } from './offers.ts';

/** The services of a plan, and sentences for the operator. */
export interface KeptImages {
  readonly services: readonly StoredService[];
  readonly notes: readonly string[];
}

const advice = 'To take that image: --exact-images';

/** Before the images are pulled: gives a service the later tag that an update has chosen. */
export function withUpdatedTags(
  planned: readonly StoredService[],
  live: readonly StoredService[],
): readonly StoredService[] {
  return planned.map((service) => {
    const former = live.find(({ name }) => name === service.name);

    return isBehind(service, former)
      ? { ...service, container: { ...service.container!, source: former!.container!.source } }
      : service;
  });
}

/** After that: gives a service its live image again. `planned`: the services as the file has them. */
export function withKeptImages(
  pulled: readonly StoredService[],
  { planned, live }: Readonly<Record<'planned' | 'live', readonly StoredService[]>>,
  record: Pick<AppUpdates, 'refused'>,
): KeptImages {
  const notes: string[] = [];

  const services = pulled.map((service) => {
    const [own, former] = [planned, live].map((all) => all.find(({ name }) => name === service.name));
    const note = former && noteOn(service, own!, former, record);
    if (note === undefined) return service;

    notes.push(`${service.name} keeps ${note}`);
    return { ...service, container: { ...service.container!, image: former!.container!.image } };
  });

  return { services, notes };
}

/** Whether an update has changed an image of the live release between two states of an application. */
export function wasUpdatedSince(before: App, app: App): boolean {
  const imageIn = (one: App, service: string) =>
    releaseOf(one, one.live)?.services.find(({ name }) => name === service)?.container?.image;

  return (releaseOf(app, app.live)?.services ?? []).some(
    ({ name, container }) => container?.image?.isUpdated && container.image.digest !== imageIn(before, name)?.digest,
  );
}

/** Returns undefined if the service gets the image that was pulled. */
function noteOn(
  pulled: StoredService,
  planned: StoredService,
  live: StoredService,
  { refused }: Pick<AppUpdates, 'refused'>,
): string | undefined {
  const [next, present] = [pulled, live].map(imageVersionOf);
  if (present === undefined || next?.reference !== present.reference) return undefined;

  if (isBehind(planned, live))
    return `${present.reference} from its update. Its file names ${referenceOf(planned)}, which may refuse its data. ${advice}`;
  if (next.digest === present.digest) return live.container!.image!.isUpdated && 'the image from its update.';

  const refusal = refused.find(({ digest, isFaulty }) => isFaulty && digest === next.digest);
  return refusal && `its image, because the new one of ${present.reference} was rejected: ${refusal.reason}. ${advice}`;
}

function referenceOf({ container }: StoredService): string | undefined {
  return container?.source.kind === 'registry' ? container.source.reference : undefined;
}

function isBehind(planned: StoredService, live: StoredService | undefined): boolean {
  if (!live?.container?.image?.isUpdated) return false;

  const [own, updated] = [planned, live].map((service) => taggedImageOf(referenceOf(service) ?? '@'));
  return own !== undefined && own.repository === updated?.repository && (compareTags(own.tag, updated.tag) ?? 0) < 0;
}
