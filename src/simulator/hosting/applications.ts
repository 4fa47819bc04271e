/** The applications of the world, and their plans. */
import { newService, parseAppFile } from '../../apps/hosting/document/index.ts';
import { type AppPlan, type Assignment, dataNameOf } from '../../apps/hosting/index.ts';
import type { StoredService } from '../../apps/hosting/service/index.ts';
import { assert } from '../../foundation/base/index.ts';
import type { ImageVersion } from '../../management/httpApi/index.ts';
import { sleepAfterMs } from './limits.ts';
import { migrationCommand } from './runner/migration.ts';

/** `shop` has instances, a database, a store, a release command and a job. `preview` is a copy of it. */
export const appName = 'shop';
export const previewName = 'preview';
export const databaseName = dataNameOf(appName, 'db');
export const storeName = dataNameOf(appName, 'cache');
export const volumeName = dataNameOf(appName, 'web');
export const jobName = 'report';
/** The one component in the store. */
export const cart = { type: 'cart', name: 'ann' };

/** `wiki` has only a container of PostgreSQL. Its folder has the name that its database gets in a conversion. */
export const wikiName = 'wiki';
export const wikiDataName = dataNameOf(wikiName, 'db');

export const appNames = [appName, previewName, wikiName];

/** Instances with this command exit soon after their start. */
export const faultyCommand = 'crash';
/** Instances with this command become ready, and fail at `checkoutPath`. */
export const brokenCommand = 'serve-wrongly';
export const checkoutPath = '/checkout';
/** With a volume, a request for this path writes a file, a row and a counter. */
export const orderPath = '/order';
/** This path has a rate. */
export const loginPath = '/login';
/** Runs with this command only let time pass. */
export const jobCommand = 'work';

export const postgresMajor = 17;

export interface Release {
  /** The version of the schema that its release command creates. */
  readonly schema: number;
  readonly isFaulty: boolean;
  /** It has `brokenCommand`, unless it is faulty. */
  readonly isBroken?: boolean;
  /** Its instances follow its traffic. */
  readonly scales?: boolean;
  /** It sleeps without visitors. Its job then has a schedule that does not keep it awake. */
  readonly maySleep?: boolean;
}

export function shopPlan({ schema, isFaulty, isBroken, scales, maySleep }: Release): AppPlan {
  const working = isBroken ? brokenCommand : 'serve';
  const plan = planOf(`
services:
  web:
    command: ${isFaulty ? faultyCommand : working}
    ${scales ? 'instances: 2-4\n    goal: p99 < 250 ms' : 'instances: 2'}
    depends_on: [db, cache]
    secrets: [LEVEL]
    rate_limits: { GET ${loginPath}: 3 per minute }
  db: { store: postgres }
  cache: { store: redis }
priority: 10
release: ${migrationCommand(schema)}
jobs:
  ${jobName}: { command: ${jobCommand}, schedule: "${maySleep ? '0 3' : '* *'} * * *" }
`);

  return maySleep ? { ...plan, sleepAfterMs } : plan;
}

export interface VolumeRelease {
  /** The number of the image of `web`. */
  readonly image: number;
  /** `web` writes a file, a row and a counter at its start, also if it then fails. */
  readonly migrates?: boolean;
  /** The service that exits soon after its start. */
  readonly faulty?: 'web' | 'admin' | 'mailer' | undefined;
  /** The version of the schema that its release command creates; missing: it has none. */
  readonly schema?: number | undefined;
}

/** Returns a `shop` whose containers `web` and `admin` share a volume. It also has the worker `mailer`. */
export function volumePlan({ image, migrates = false, faulty, schema }: VolumeRelease): AppPlan {
  const commandOf = (service: string): string => (service === faulty ? faultyCommand : 'serve');
  const plan = planOf(`
services:
  web:
    command: ${commandOf('web')}
    path: /
    depends_on: [db, cache]
    secrets: [LEVEL]
    environment: { MIGRATES: "${migrates}" }
  admin: { command: ${commandOf('admin')}, path: /admin }
  mailer: { command: ${commandOf('mailer')}, instances: 1, depends_on: [db, cache] }
  db: { store: postgres }
  cache: { store: redis }
${schema === undefined ? '' : `release: ${migrationCommand(schema)}`}
jobs:
  ${jobName}: { command: ${jobCommand}, schedule: "*/2 * * * *" }
`);

  const withVolume = (service: StoredService): StoredService => {
    const container = containerOf(service.name, service.name === 'web' ? image : 0, 80, '/data');
    return { ...service, instances: { min: 1, max: 1 }, container, keep: '.', keeper: 'web' };
  };
  return { ...plan, services: plan.services.map((one) => (one.path === '' ? one : withVolume(one))) };
}

export function isMigrating({ environment }: Assignment): boolean {
  return environment['MIGRATES'] === 'true';
}

/** Returns `shop` with nothing but its instances and its store. It costs less time to simulate. */
export function storePlan(): AppPlan {
  return planOf('services: { web: { command: serve, instances: 2, depends_on: [cache] }, cache: { store: redis } }');
}

/** Returns the plan of a Compose file, as a peer has completed it with the image. */
export function wikiPlan(): AppPlan {
  const container = containerOf('postgres', postgresMajor, 5432, '/var/lib/postgresql/data');

  return {
    ...storePlan(),
    services: [{ ...newService('db'), container, keep: '.', keeper: 'db' }],
  };
}

/** In the registry the tag of `web` has moved on to the next image. */
export function digestInRegistry(reference: string): string {
  const [name = '', tag] = reference.split(':');

  return imageNamed(name, Number(tag) + Number(name === 'web')).digest;
}

function imageNamed(name: string, tag: number): ImageVersion {
  return { reference: `${name}:${tag}`, digest: `sha256:${String(tag).padStart(64, '0')}` };
}

/** Returns a service with the image that an update asks for. */
export function withPulledImage(service: StoredService): StoredService {
  const { container } = service;
  if (container?.source.kind !== 'registry' || container.image !== undefined) return service;

  const number = Number(container.source.reference.split(':').at(-1));
  return { ...service, container: { ...container, image: containerOf(service.name, number, 80, '/data').image } };
}

/** Returns a container whose image is pinned, with a volume at `target`. */
function containerOf(name: string, tag: number, port: number, target: string): NonNullable<StoredService['container']> {
  const { reference, digest } = imageNamed(name, tag);

  return {
    source: { kind: 'registry', reference },
    image: { digest, origin: digest, architecture: 'amd64', bytes: 1, ports: [port], volumes: [target] },
    mounts: [{ kind: 'volume', name: 'data', target, isReadOnly: false }],
    hasOnlyOwnVariables: true,
  };
}

function planOf(text: string): AppPlan {
  const plan = parseAppFile(text);
  assert(plan.ok, 'the application of a simulation is valid');

  return plan.value;
}
