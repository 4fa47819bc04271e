import {
  type App,
  baseOf,
  entryOf,
  isWorker,
  type Job,
  memoryOf,
  type Release,
  releaseOf,
  type Service,
} from './app.ts';
import { type DataSpec, dataSpecsOf } from './data/dataOrder.ts';
import type { AppPlacements, Host, HostReport, InstanceReport, Run, Traffic } from './instance.ts';
import { canaryShare, keeperStartMsDefault, standbyPeersMax } from './limits.ts';
import { isOnceIn } from './placement.ts';
import { type CheckRules, checkRulesOf } from './rollout/checkRules.ts';
import { asUsed, type UsedService } from './variables.ts';

/** An instance or a run that the runner of a peer is to run. */
export interface Assignment {
  readonly app: string;
  readonly id: string;
  /** Empty for a run. */
  readonly service: string;
  readonly release: number;
  /** The packed files of the release, by their SHA-256. */
  readonly files: string;
  readonly kind: 'program' | 'files' | 'run';
  readonly command: string;
  readonly folder: string;
  readonly fallback: string;
  /** The beginning of the paths that it serves. */
  readonly path: string;
  /** The path of the health check; empty: it is ready when it has run for some seconds. */
  readonly check: string;
  /** Missing for a run. */
  readonly checkRules?: CheckRules;
  readonly environment: Readonly<Record<string, string>>;
  /** Sealed values. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly uses: readonly UsedService[];
  readonly keep?: Service['keep'];
  /** For a run: the service whose folder that is. */
  readonly keeper?: string;
  readonly memoryBytes: number;
  readonly stopMs: number;
  readonly startMs?: Service['startMs'];
  /** Replaces `startMs` until the instance was ready once. */
  readonly firstStartMs?: number;
  readonly shell?: Release['shell'];
  readonly isolation: Service['isolation'];
  /** It must not run while this peer cannot know whether it runs elsewhere. */
  readonly isOnce: boolean;
}

/** Where requests to a service go. */
export interface Route {
  readonly app: string;
  readonly service: string;
  /** The beginning of the paths that it serves; empty: only other services of the application reach it. */
  readonly path: string;
  readonly domains: readonly string[];
  /** The release that most clients get, and the canary that the others get; 0 if there is none. */
  readonly release: number;
  readonly canary: number;
  readonly canaryShare: number;
  /** Other peers with ready instances, and the releases of those. */
  readonly others: readonly {
    readonly peer: string;
    readonly relay: string;
    readonly releases: readonly number[];
    readonly instances?: readonly Pick<InstanceReport, 'id' | 'release'>[];
  }[];
}

/** The desired state that a peer sends to its runner. Each order is complete. */
export interface RunnerOrder {
  readonly assignments: readonly Assignment[];
  /** Instances that this peer may have to take over: their releases are installed in advance. */
  readonly standby?: readonly Assignment[];
  readonly routes: readonly Route[];
  /** The databases and folders of all applications. */
  readonly data?: readonly DataSpec[];
}

/** The actual state that a runner sends to its peer after each change. */
export interface RunnerReport {
  /** Where it serves applications; empty if it cannot, for the reason in `problem`. */
  readonly ingress: string;
  readonly relay: string;
  readonly problem: string;
  readonly freeBytes: number;
  readonly hasRoom: boolean;
  readonly instances: readonly InstanceReport[];
  readonly traffic: readonly Traffic[];
  /** The memory that each instance uses. */
  readonly memory?: readonly { readonly app: string; readonly bytes: number }[];
  /** The files of the releases that are being installed, and of those that are installed in advance. */
  readonly installing?: readonly string[];
  readonly installed?: readonly string[];
  readonly folders?: HostReport['folders'];
}

/** Runs the instances of a peer: processes on a real machine, and models of them in the simulator. */
export interface Runner {
  readonly report: RunnerReport;
  follow(order: RunnerOrder): void;
  /** `changed` is called after each change of the report. */
  watch(changed: () => void): void;
}

/** An application with its placements. */
export interface PlacedApp {
  readonly app: App;
  readonly placed: AppPlacements;
}

/** Returns the desired state for the runner of a peer. `begun`: the runs that the peer has begun since its start. */
export function orderFor(
  peer: string,
  apps: readonly PlacedApp[],
  hosts: readonly Host[],
  begun: ReadonlySet<string>,
): RunnerOrder {
  const assignments = apps.flatMap(({ app, placed }) => [
    ...placed.instances.flatMap((one) => {
      const release = releaseOf(app, one.release);
      const service = release?.services.find(({ name }) => name === one.service);
      if (one.peer !== peer || release === undefined || service === undefined) return [];
      return [assignmentOf(app, release, service, one.id)];
    }),
    ...placed.runs.flatMap((run) => {
      const release = releaseOf(app, run.release);
      const isOwn = run.peer === peer && run.state === 'begun' && begun.has(`${app.name} ${run.id}`);
      return isOwn && release !== undefined ? [runOf(app, release, run)] : [];
    }),
  ]);

  const roomy = new Map(
    hosts
      .filter(({ hasRoom }) => hasRoom)
      .map((host) => host.peer)
      .sort()
      .map((name, i) => [name, i]),
  );
  const standby = apps.flatMap((one) => standbyOf(one, peer, roomy));
  const data = apps.flatMap(({ app }) => dataSpecsOf(app));
  const others = hostsByApp(hosts.filter((host) => host.peer !== peer && host.relay !== ''));
  return { assignments, standby, data, routes: apps.flatMap(({ app }) => routesOf(app, others.get(app.name) ?? [])) };
}

/** Returns the hosts that have instances of each application. */
function hostsByApp(hosts: readonly Host[]): ReadonlyMap<string, readonly Host[]> {
  const found = new Map<string, Host[]>();
  for (const host of hosts)
    for (const { app } of host.instances) {
      const known = found.get(app);
      if (known === undefined) found.set(app, [host]);
      else if (known.at(-1) !== host) known.push(host);
    }
  return found;
}

/**
 * Each application has other standby peers: the first ones without an instance, from its own place in the list.
 * `roomy`: the peers with room for a release, and their places in the order of names.
 */
function standbyOf(
  { app, placed }: PlacedApp,
  peer: string,
  roomy: ReadonlyMap<string, number>,
): readonly Assignment[] {
  const release = releaseOf(app, app.live);
  const service = release?.services.find(({ kind }) => kind !== 'store');
  if (app.isStopped || release === undefined || service === undefined) return [];

  const own = roomy.get(peer);
  const taken = [...new Set(placed.instances.flatMap((one) => roomy.get(one.peer) ?? []))];
  if (own === undefined || taken.includes(own)) return [];

  const place = own - taken.filter((other) => other < own).length;
  const start = [...app.name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  const isStandby = (place + start) % (roomy.size - taken.length) < standbyPeersMax;
  return isStandby ? [{ ...assignmentOf(app, release, service, 'standby'), secrets: {} }] : [];
}

function assignmentOf(app: App, release: Release, service: Service, id: string): Assignment {
  const { kind, command, folder, fallback, path, check, stopMs, startMs, isolation } = service;
  const isInterrupting = service.keep !== undefined && app.live !== 0 && !release.wasLive;

  return {
    app: app.name,
    id,
    service: service.name,
    release: release.number,
    files: release.files,
    kind: kind === 'files' ? kind : 'program',
    command,
    folder,
    fallback,
    path,
    stopMs,
    startMs,
    ...(isInterrupting && startMs === undefined && { firstStartMs: keeperStartMsDefault }),
    isolation,
    memoryBytes: memoryOf(app, service),
    check: isWorker(release, service) ? '' : check,
    checkRules: checkRulesOf(release, service),
    ...surroundings(release, service),
    isOnce: isOnceIn(release, service),
    keep: service.keep,
  };
}

function surroundings(release: Release, { environment, secrets, uses }: Pick<Job, 'environment' | 'secrets' | 'uses'>) {
  return {
    shell: release.shell,
    environment,
    secrets: Object.fromEntries(secrets.map((name) => [name, entryOf(release.secrets, name) ?? ''])),
    uses: uses.flatMap((used) => release.services.filter(({ name }) => name === used).map(asUsed)),
  };
}

/** A run has the environment of its job; other commands have that of the first program, and all databases. */
export function runOf(
  app: App,
  release: Release,
  { id, command, keeper }: Pick<Run, 'id' | 'command' | 'keeper'>,
): Assignment {
  const kept = release.services.find(({ name }) => name === keeper);
  const job = release.jobs.find(({ name }) => id.startsWith(`${name}@`));
  const first = release.services.find(({ kind }) => kind === 'program');
  const base = first ?? { environment: {}, secrets: [], uses: [], memoryBytes: 0 };
  const databases = release.services.filter(({ engine }) => engine !== undefined).map(({ name }) => name);
  const like = job ?? { ...base, uses: [...new Set([...base.uses, ...databases])] };
  return {
    app: app.name,
    id,
    service: '',
    release: release.number,
    files: release.files,
    kind: 'run',
    command,
    folder: '',
    fallback: '',
    path: '',
    check: '',
    memoryBytes: memoryOf(app, like),
    stopMs: first?.stopMs ?? 0,
    ...surroundings(release, like),
    ...(kept && { keep: kept.keep, keeper: kept.name }),
    isolation: (kept ?? first)?.isolation ?? 'any',
    isOnce: true,
  };
}

/** `hosts`: the other peers with instances of the application. */
function routesOf(app: App, hosts: readonly Host[]): readonly Route[] {
  const base = baseOf(app);
  const { rollout } = app;
  const canary = rollout?.phase === 'judging' ? rollout.to : 0;

  // Its instances are reported as ready until they end.
  const takenBack = rollout?.phase === 'back' ? rollout.to : 0;
  const services = new Map(
    [releaseOf(app, canary), releaseOf(app, base)].flatMap((release) =>
      (release?.services ?? []).map((service) => [service.name, service] as const),
    ),
  );

  return [...services.values()]
    .filter(({ kind }) => kind !== 'store')
    .map(({ name: service, path, domains }) => {
      const others = hosts
        .map(({ peer, relay, instances: all }) => {
          const instances = readyIn(all, app.name, service).filter(({ release }) => release !== takenBack);
          return { peer, relay, releases: [...new Set(instances.map(({ release }) => release))], instances };
        })
        .filter(({ releases }) => releases.length > 0);
      const common = { app: app.name, service, path, domains, release: base, others };
      return { ...common, canary, canaryShare: canary === 0 ? 0 : canaryShare };
    });
}

function readyIn(instances: readonly InstanceReport[], app: string, service: string) {
  const own = instances.filter((one) => one.app === app && one.service === service && one.state === 'ready');
  return own.map(({ id, release }) => ({ id, release }));
}
