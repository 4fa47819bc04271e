/** The applications of the world, and their plans. */
import { newService, parseAppFile } from '../../apps/hosting/document/index.ts';
import { type AppPlan, dataNameOf } from '../../apps/hosting/index.ts';
import { assert } from '../../foundation/base/index.ts';
import { sleepAfterMs } from './limits.ts';
import { migrationCommand } from './runner/migration.ts';

/** `shop` has instances, a database, a store, a release command and a job. `preview` is a copy of it. */
export const appName = 'shop';
export const previewName = 'preview';
export const databaseName = dataNameOf(appName, 'db');
export const storeName = dataNameOf(appName, 'cache');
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

/** Returns `shop` with nothing but its instances and its store. It costs less time to simulate. */
export function storePlan(): AppPlan {
  return planOf('services: { web: { command: serve, instances: 2, depends_on: [cache] }, cache: { store: redis } }');
}

/** Returns the plan of a Compose file, as a peer has completed it with the image. */
export function wikiPlan(): AppPlan {
  const target = '/var/lib/postgresql/data';
  const image = {
    digest: `sha256:${'0'.repeat(64)}`,
    architecture: 'amd64',
    bytes: 1,
    ports: [5432],
    volumes: [target],
  };
  const container = {
    source: { kind: 'registry', reference: `postgres:${postgresMajor}` },
    image,
    mounts: [{ kind: 'volume', name: 'data', target, isReadOnly: false }],
    hasOnlyOwnVariables: true,
  } as const;

  return {
    ...storePlan(),
    services: [{ ...newService('db'), instances: { min: 1, max: 1 }, container, keep: '.', keeper: 'db' }],
  };
}

function planOf(text: string): AppPlan {
  const plan = parseAppFile(text);
  assert(plan.ok, 'the application of a simulation is valid');

  return plan.value;
}
