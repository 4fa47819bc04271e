import type { Commit, ReleaseCause, Remembered } from '../../management/httpApi/index.ts';
import type { Claim } from './domains/owners.ts';
import { type Guard, isHeldBack } from './points/guard.ts';
import { type Count, hasInstances, type StoredService } from './service/index.ts';
import type { Sleep } from './sleep/sleepers.ts';
import type { Stop } from './stops.ts';

/** A command that runs by a schedule. */
export interface Job {
  readonly name: string;
  readonly command: string;
  /** Five fields as in a crontab, in UTC. */
  readonly schedule: string;
  readonly uses: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly secrets: readonly string[];
  readonly references?: StoredService['references'];
  readonly memoryBytes: number;
}

/** The parts of an application, as its file defines them. */
export interface AppPlan {
  readonly services: readonly StoredService[];
  readonly jobs: readonly Job[];
  /** Runs once before the new release gets requests, such as a migration; empty: nothing. */
  readonly prepare: string;
  /** The secrets that the build command and each installation of packages get as variables. */
  readonly buildSecrets?: readonly string[] | undefined;
  /** The shell of its commands; missing: `sh`. */
  readonly shell?: 'bash' | undefined;
  /** When memory is short, an application with a higher one runs first; missing: 0. */
  readonly priority?: number | undefined;
  /** It sleeps after this time without clients. Missing: as the policy says. */
  readonly sleepAfterMs?: number | undefined;
  /** How long its new instances must run without a restart; missing: the default. */
  readonly healthyMs?: number | undefined;
  /** POINT-6: the services whose files its release command may change although no point can have them. */
  readonly withoutPoints?: readonly string[] | undefined;
  /** No file lists secrets, so each release gives its services all of them. */
  readonly hasAllSecrets?: true | undefined;
  /** Set by the peer. Missing if it was deployed when processes reached all ports of their machine. */
  readonly hasClosedPorts?: true | undefined;
  readonly remembered?: Remembered | undefined;
  readonly commit?: Commit | undefined;
  /** COPY-1: what it may do if it has the data of another application. */
  readonly copies?: { readonly isPublic?: true | undefined; readonly isOnline?: true | undefined } | undefined;
  /** The names that version 0.7.0 has served by their first label. Only the migration gives them. */
  readonly inheritedNames?: readonly string[] | undefined;
  /** Set by the peer. Missing if `withFormerAccess` has yet to migrate it. */
  readonly hasExplicitAccess?: true | undefined;
}

/** Files, settings and secrets together. */
export interface Release extends AppPlan {
  /** Counts the releases of an application. */
  readonly number: number;
  /** The SHA-256 of the packed files, by which they are stored. */
  readonly files: string;
  readonly bytes: number;
  /** The modification time that its deployed files get, in milliseconds since 1970. Missing: they keep the time 0. */
  readonly filesMs?: number | undefined;
  readonly atMs: number;
  /** Sealed values by their names. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The secrets whose change has made it. Missing for a deployment, and if an older peer has made it. */
  readonly changedSecrets?: readonly string[] | undefined;
  /** Its requester, and why it was made. Missing if an older peer has made it. */
  readonly by?: string | undefined;
  readonly cause?: ReleaseCause | undefined;
  /** The release whose files and settings it has, if a rollback has made it to keep newer secrets. */
  readonly copyOf?: number | undefined;
  /** Why its last rollout has failed. */
  readonly failure?: string | undefined;
  /** All its instances were ready once. */
  readonly wasLive: boolean;
  /** The release that was live when it was deployed. Missing if an older peer has made it. */
  readonly replaces?: number | undefined;
  /** Missing if it was deployed when health checks sent no domain. It may run although it would fail them. */
  readonly hasStrictChecks?: true;
}

/**
 * `preparing`: its prepare command runs. `first`: one instance of each service starts. `judging`: the canary phase, in
 * which it gets some of the requests. `replacing`: the rolling update. `back`: the old release serves all requests
 * again. `failing`: there is no old one, and its instances are retried. These names are stored.
 */
export type RolloutPhase = 'preparing' | 'first' | 'judging' | 'replacing' | 'live' | 'back' | 'failing';

/** The last replacement of a release. */
export interface Rollout {
  readonly to: number;
  readonly phase: RolloutPhase;
  readonly sinceMs: number;
  readonly beganMs: number;
  /** Why it went back, or fails. */
  readonly reason: string;
  /** The requester of a new release. Missing if an older peer has made it. */
  readonly by?: string | undefined;
  /** The unfinished releases that it has replaced, and whose files it has. */
  readonly includes?: readonly number[] | undefined;
  /** The requester, if it is a rollback. */
  readonly rolledBackBy?: string;
  /** It is a restore of only the data: the same release was live before, and not by a rollback. */
  readonly isDataOnly?: true;
  /** The live release that the system has taken back by this rollout. */
  readonly undone?: { readonly release: number; readonly reason: string };
  /** In the phase `failing`: its prepare command has not succeeded. */
  readonly isUnprepared?: boolean;
  /** An operator has ended it. Its prepare command neither begins nor leads to the next phase. */
  readonly isCancelled?: true;
  /** Missing for a rollback, and if the application had no data. */
  readonly guard?: Guard | undefined;
  /** How long a start with data may be silent, because it migrates. Missing: the default. */
  readonly migrationMsMax?: number | undefined;
  /** In the phase `live`. Missing after a rollback, and if an older peer has ended the rollout. */
  readonly probation?: Probation | undefined;
}

/** The first minutes of a live release, in which its crashes count against it. */
export interface Probation {
  /** The services that have not yet run for `healthyMs`. A paused one stays here until it has. */
  readonly unproven: readonly string[];
  /** By instance: its restarts before the release became live. Missing: none. */
  readonly restarts: Readonly<Record<string, number>>;
  /** How the release has crashed, until it has run for `releaseWatchMs` again. */
  readonly crash?: string | undefined;
}

/** The range that an operator set with `selfman scale`, and the range in the file at that time. */
export interface Override {
  readonly count: Count;
  readonly instead: Count;
}

/** The policy's limits for each service. */
export interface Allowance {
  readonly instances: number;
  readonly memoryBytes: number;
}

/** An application, as its record has it. */
export interface App {
  readonly name: string;
  /** Written by the manager; missing until it has seen the application. */
  readonly allowed?: Allowance;
  readonly isStopped: boolean;
  /** Read them with `stopsOf`. */
  readonly stops?: readonly Stop[] | undefined;
  /** The services that an operator has paused. */
  readonly paused?: readonly string[] | undefined;
  /** Counts the restarts that operators requested: instances of an earlier one are replaced. */
  readonly restarts: number;
  /** The same for single services. */
  readonly serviceRestarts?: Readonly<Record<string, number>>;
  /** The release that serves; 0 before the first one. */
  readonly live: number;
  /** By service: a failed release that it keeps, because the image of the live one may refuse its volume (POINT-4). */
  readonly ahead?: Readonly<Record<string, number>> | undefined;
  readonly rollout: Rollout | null;
  /** The last rollbacks: which release they have made live, and when. A restore to a time reads them. */
  readonly rollbacks?: readonly { readonly release: number; readonly endedMs: number }[] | undefined;
  /** The last ones, the newest last. */
  readonly releases: readonly Release[];
  readonly overrides: Readonly<Record<string, Override>>;
  /** The numbers of instances that autoscaling chose, by service. */
  readonly chosen: Readonly<Record<string, number>>;
  /** Sealed values for the next release. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Its rights to domains and paths. Missing before version 0.6.0. */
  readonly claims?: readonly Claim[];
  /** The end of a preview, in milliseconds since 1970. Its data has no backups. */
  readonly expiresMs?: number | undefined;
  /** The application from whose backups it began. */
  readonly dataFrom?: string | undefined;
  /** It stays stopped until those are restored, also through a new release. */
  readonly awaitsData?: true | undefined;
  readonly areJobsHeld?: true | undefined;
  /** UPDATE-1: it is the copy in a rehearsal of `dataFrom`. Nothing reaches it, and it reaches nothing else. */
  readonly isRehearsal?: true | undefined;
  /** Missing while it is awake. */
  readonly sleep?: Sleep | undefined;
  /** It was removed, and has had no release since. Read it with `removalOf`. */
  readonly removal?: Removal | undefined;
}

/** The undo of `apps remove`. */
export interface Removal {
  readonly by: string;
  /** In milliseconds since 1970. */
  readonly atMs: number;
  /** The application at that time, without its secrets, which stay in the record. */
  readonly former: App;
  /** The hourly sweeps in a row that have found no data of it. A count, so that a wrong clock deletes nothing. */
  readonly idleSweeps: number;
}

export function newApp(name: string): App {
  const none = {};
  return {
    name,
    isStopped: false,
    restarts: 0,
    live: 0,
    rollout: null,
    releases: [],
    overrides: none,
    chosen: none,
    secrets: none,
  };
}

/** Returns the entry with a name that a user chose. Inherited properties such as `constructor` do not count. */
export function entryOf<T>(record: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}

export function releaseOf({ releases }: Pick<App, 'releases'>, number: number): Release | undefined {
  return releases.find((release) => release.number === number);
}

/** Returns the release that served before this one. Those that a rollback had left by then do not count. */
export function predecessorOf<T extends Pick<Release, 'number' | 'wasLive' | 'replaces'>>(
  releases: readonly T[],
  number: number,
): T | undefined {
  const latest = releases.find((one) => one.number === number)?.replaces ?? number - 1;

  return releases.findLast((one) => one.wasLive && one.number <= latest);
}

/** Whether a rollout is in progress. */
export function isRollingOut({ rollout }: App): boolean {
  return rollout !== null && !['live', 'back'].includes(rollout.phase);
}

/** Whether the new release waits for the success of its prepare command. Until then nothing else of it runs. */
export function isUnprepared({ phase, isUnprepared = false }: Rollout): boolean {
  return phase === 'preparing' || (phase === 'failing' && isUnprepared);
}

/** The release whose number of instances counts: during the first steps of a rollout that is the old one. */
export function baseOf({ live, rollout }: App): number {
  if (rollout === null || rollout.phase === 'back') return live;
  const isTried = isUnprepared(rollout) || isHeldBack(rollout) || ['first', 'judging'].includes(rollout.phase);
  return isTried ? live : rollout.to;
}

/** Returns the requested number of instances. An operator's range holds until the range in the file changes. */
export function requestedOf({ overrides }: App, { name, instances }: StoredService): Count {
  const own = entryOf(overrides, name);
  const isCurrent = own !== undefined && own.instead.min === instances.min && own.instead.max === instances.max;
  return isCurrent ? own.count : instances;
}

/** The range in which the number of instances may lie. */
export function countOf(app: App, service: StoredService): Count {
  const { min, max } = requestedOf(app, service);
  const most = app.allowed?.instances ?? max;
  return { min: Math.min(min, most), max: Math.min(max, most) };
}

/** The memory that an instance or a run may use. */
export function memoryOf({ allowed }: App, { memoryBytes }: Pick<StoredService, 'memoryBytes'>): number {
  return Math.min(memoryBytes, allowed?.memoryBytes ?? memoryBytes);
}

export function isAsleep({ sleep }: Pick<App, 'sleep'>): boolean {
  return sleep?.phase === 'asleep';
}

/** Whether a service has instances while its application runs. */
export function isActiveIn({ paused = [] }: App, service: StoredService): boolean {
  return hasInstances(service) && !paused.includes(service.name);
}

/** How many instances of a service should run now. */
export function wantedOf(app: App, service: StoredService): number {
  if (app.isStopped || isAsleep(app) || !isActiveIn(app, service)) return 0;
  if (app.rollout?.guard?.stopped?.includes(service.name)) return 0;

  const { min, max } = countOf(app, service);
  return Math.min(max, Math.max(min, entryOf(app.chosen, service.name) ?? min));
}

/** Returns the secrets that a service or a job gets, as variables or through references. */
export function secretNamesOf({ secrets, references = [] }: Pick<Job, 'secrets' | 'references'>): readonly string[] {
  return [...secrets, ...references];
}

/** Whether one instance of a service can serve in both releases. */
export function isSameIn(app: App, service: string, a: number, b: number): boolean {
  const versionIn = (number: number): number =>
    releaseOf(app, number)?.services.find(({ name }) => name === service)?.unchangedSince ?? number;

  return versionIn(a) === versionIn(b);
}

/** Whether a service is a container with the same image in both releases. */
export function hasSameImage(service: string, a: Release, b: Release): boolean {
  const [first, second] = [a, b].map(({ services }) => services.find(({ name }) => name === service)?.container?.image);

  return first !== undefined && first.digest === second?.digest;
}

declare module '../../store/records/index.ts' {
  interface RecordValues {
    apps: App;
  }
}
