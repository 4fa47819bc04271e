import {
  type App,
  baseOf,
  entryOf,
  isAsleep,
  isRollingOut,
  type Job,
  memoryOf,
  type Release,
  releaseOf,
} from './app.ts';
import { postgresLoginScript } from './containers/imageLogin.ts';
import { type WantedImage, wantedImagesOf } from './containers/imageOrder.ts';
import { type LayerOrder, layerOrdersOf, layerUseOf } from './containers/layerOrder.ts';
import { awaitedPortsIn, isStepIn, mayFailIn, reasonToWait } from './containers/startOrder.ts';
import { type DataSpec, dataNameOf, dataSpecsOf, partsOfDataName, releasesWithData } from './data/dataOrder.ts';
import { isOfflineIn, type RouteAccess, routeAccessOf } from './domains/access.ts';
import { type Owner, recipientsOf } from './domains/owners.ts';
import { type Endpoint, endpointsOf } from './endpoints.ts';
import {
  type AppPlacements,
  type Host,
  type HostReport,
  type InstanceReport,
  isHealthy,
  type Run,
  type Traffic,
} from './instance.ts';
import { modelOf } from './jobs/runModel.ts';
import { canaryShare, keeperStartMsDefault, standbyPeersMax } from './limits.ts';
import { homeOf } from './locality/home.ts';
import type { Protection, RefusalCount, Throttling } from './overload/requestLimits.ts';
import { runsOnce } from './placement.ts';
import { isClosed, isUncheckedUpdate, releaseOfService, restoreStop } from './points/guard.ts';
import { needsLocalStores } from './points/localBackups.ts';
import { isChanging } from './points/pointSpace.ts';
import { type CheckRules, checkRulesOf } from './rollout/checkRules.ts';
import { touchesData } from './rollout/regression.ts';
import { restartsOf } from './rollout/restarts.ts';
import { rollbackTargetOf } from './rollout/rollbackFiles.ts';
import { type InstanceStanding, standingOf } from './rollout/standing.ts';
import { loginsOf, type RouteLogin } from './routeLogins.ts';
import {
  type Container,
  type ExtraAddress,
  hasInstances,
  isImageDatabase,
  isolationOf,
  isWorker,
  keeperOf,
  kindOf,
  type LocalPort,
  localPortsOf,
  privilegeOf,
  type RequestLimits,
  runsCode,
  type StoredService,
  type WantedIsolation,
} from './service/index.ts';
import { isAtRest, type Sleeper, withoutSleepingInstances } from './sleep/sleepers.ts';
import { stopsOf } from './stops.ts';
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
  /** The modification time that those files get. */
  readonly filesMs?: number | undefined;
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
  /** Sealed like `secrets`. Only the installation of the packages gets them. Missing if there are none. */
  readonly buildSecrets?: Readonly<Record<string, string>> | undefined;
  /** Missing unless it has templates. These secrets fill them, and do not become variables. */
  readonly references?: StoredService['references'];
  readonly uses: readonly UsedService[];
  readonly protocol?: StoredService['protocol'];
  readonly container?: Container | undefined;
  /** For a run in a container: its entry point gets these words, and no shell runs. Empty: those of its service. */
  readonly entryWords?: readonly string[] | undefined;
  /** The memory at which the kernel kills its container. */
  readonly memoryLimitBytes?: number | undefined;
  /** Its volumes began as the backup of another application. */
  readonly hasCopiedData?: true;
  /** UPDATE-1 and COPY-1: its processes reach only the services of its application. */
  readonly isOffline?: true | undefined;
  /** Others wait until it has exited with code 0. */
  readonly isStep?: true;
  /** If it may complete, it is also done after another exit code. */
  readonly mayFail?: true;
  /** It keeps data, or uses a service that does. */
  readonly hasData?: true;
  /** Only for a placed instance. */
  readonly standing?: InstanceStanding;
  /** Others rely on its container to listen when it is ready: at one of these ports, or without any at some port. */
  readonly awaitedPorts?: readonly number[] | undefined;
  /** CONT-14: the name of the written layer that its container continues. */
  readonly layer?: string;
  /** Why it must not start yet. */
  readonly reasonToWait?: string | undefined;
  readonly keep?: StoredService['keep'];
  readonly keepList?: StoredService['keepList'];
  /** The service whose folder that is; missing: its own. */
  readonly keeper?: string;
  readonly memoryBytes: number;
  /** That of its release. When memory runs out, the kernel kills low ones first. */
  readonly priority?: number | undefined;
  readonly stopMs: number;
  readonly startMs?: StoredService['startMs'];
  /** Replaces `startMs` until the instance was ready once. */
  readonly firstStartMs?: number;
  /** See `Rollout`. */
  readonly migrationMsMax?: number | undefined;
  readonly shell?: Release['shell'];
  readonly isolation: WantedIsolation;
  /** JAIL-4: the grants of its processes; missing: none. */
  readonly localPorts?: readonly LocalPort[] | undefined;
  /** The setting for which only an administrator may run commands in it. */
  readonly privilege?: string | undefined;
  /** It must not run while this peer cannot know whether it runs elsewhere. */
  readonly isOnce: boolean;
}

/** Where requests to a service go. */
export interface Route extends RequestLimits, RouteAccess {
  readonly app: string;
  readonly service: string;
  /** The beginning of the paths that it serves; empty: only other services of the application reach it. */
  readonly path: string;
  readonly domains: readonly string[];
  readonly extraAddresses?: readonly ExtraAddress[];
  /** The release that most clients get, and the canary that the others get; 0 if there is none. */
  readonly release: number;
  readonly canary: number;
  readonly canaryShare: number;
  /** Instances of two releases may answer, also behind this service. */
  readonly isRollingOut?: true;
  /** Its only instance may be on its way from a peer that stops or is drained, so clients wait longer for it. */
  readonly isMoving?: true;
  /** Only other services of the application reach it (POINT-2). */
  readonly isClosed?: true;
  readonly isUncompressed?: true;
  /** Missing below `levelFor.overload`. */
  readonly protection?: Protection;
  /** Missing if it is open to everyone. */
  readonly logins?: readonly RouteLogin[] | undefined;
  /** The peer with the primary data of its application; missing if it has none. */
  readonly home?: { readonly peer: string; readonly isHere: boolean };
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
  /** The applications that get the requests for domains. */
  readonly recipients?: readonly Owner[];
  readonly endpoints?: readonly Endpoint[];
  readonly images?: readonly WantedImage[];
  readonly layers?: readonly LayerOrder[];
  /** This peer has lost the store, so others will soon replace the instances that it stops. */
  readonly isCut?: boolean;
  /** This peer hands over its work, so the instances that stop may take longer for their open requests. */
  readonly isLeaving?: boolean;
  /** The databases and folders of all applications. */
  readonly data?: readonly DataSpec[];
  /** Some application needs local backups of its stores. */
  readonly hasStores?: true;
  /** The containers of the databases with images. Their copies start them. */
  readonly servers?: readonly Assignment[];
  /** The names of the folders with a service that has no ready instance, also if it was stopped. */
  readonly failingData?: readonly string[];
  readonly sleepers?: readonly Sleeper[];
  /** The names of the applications that are previews. */
  readonly previews?: readonly string[];
}

/** The actual state that a runner sends to its peer after each change. */
export interface RunnerReport
  extends Pick<
    HostReport,
    | 'publicAddresses'
    | 'trustsProxies'
    | 'pinned'
    | 'volumes'
    | 'databases'
    | 'cannotMount'
    | 'cannotJail'
    | 'containers'
    | 'images'
    | 'unpacked'
    | 'blockedPorts'
    | 'regressions'
    | 'machineMemory'
    | 'appUse'
    | 'servedNames'
    | 'lacksRoot'
    | 'layers'
  > {
  /** Where it serves applications; empty if it cannot, for the reason in `problem`. */
  readonly ingress: string;
  readonly relay: string;
  readonly problem: string;
  readonly freeBytes: number;
  readonly hasRoom: boolean;
  readonly instances: readonly InstanceReport[];
  readonly traffic: readonly Traffic[];
  readonly refusals?: readonly RefusalCount[];
  readonly throttled?: readonly Throttling[];
  readonly memory?: HostReport['memory'];
  /** The files of the releases that are being installed, and of those that are installed in advance. */
  readonly installing?: readonly string[];
  readonly installed?: readonly string[];
  readonly folders?: HostReport['folders'];
}

/** Runs the instances of a peer: processes on a real machine, and models of them in the simulator. */
export interface Runner {
  readonly report: RunnerReport;
  follow(order: RunnerOrder): void;
  /** `changed` is called after each change of the report, unless only its figures have changed. */
  watch(changed: () => void): void;
  /** Called when a peer has joined or left, or is suspected. */
  onMembersChanged?(): void;
  /** See `SleepInput`. It calls `changed` when it has read one. Missing: applications have no timers. */
  nextTimerMs?: ((app: App, reading: string) => number | undefined) | undefined;
  /** Called in each pass of the manager while a rollout waits for a workflow. */
  beginGuardWork?: ((app: string) => void) | undefined;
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
    ...instanceAssignmentsOf(peer, { app, placed }, hosts),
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
  const standby = [
    ...apps.flatMap((one) => rollbackStandbyOf(one, peer)),
    ...apps.flatMap((one) => standbyOf(one, peer, roomy, hosts)),
  ];
  const data = apps.flatMap(({ app }) => dataSpecsOf(app).map((spec) => withAppState(spec, app, hosts)));
  const serving = withoutSleepingInstances(hosts, apps);
  const others = hostsByApp(serving.filter((host) => host.peer !== peer && host.relay !== ''));
  const routes = apps.flatMap(({ app, placed }) =>
    withHome(withMoves(routesOf(app, others.get(app.name) ?? []), { app, placed }, hosts), homeOf(app, hosts), peer),
  );
  const endpoints = apps.flatMap((one) => withMoves(endpointsOf(one.app, peer, serving), one, hosts));
  const images = wantedImagesOf(
    apps.map(({ app }) => app),
    peer,
    hosts,
  );
  const recipients = recipientsOf(apps.map(({ app }) => app));
  const failingData = apps.flatMap((one) => failingDataOf(one, hosts));
  const servers = apps.flatMap(({ app }) => serversOf(app));
  const previews = apps.filter(({ app }) => app.expiresMs !== undefined).map(({ app }) => app.name);
  const layers = apps.flatMap(({ app, placed }) => layerOrdersOf(peer, app, placed, hosts));

  return {
    assignments,
    ...(layers.length > 0 && { layers }),
    ...(apps.some(({ app }) => needsLocalStores(app)) && { hasStores: true }),
    standby,
    data,
    servers,
    failingData,
    routes,
    recipients,
    endpoints,
    images,
    previews,
  };
}

function instanceAssignmentsOf(peer: string, { app, placed }: PlacedApp, hosts: readonly Host[]): Assignment[] {
  return placed.instances.flatMap((one) => {
    const release = releaseOf(app, one.release);
    const service = release?.services.find(({ name }) => name === one.service);
    if (one.peer !== peer || one.isDone || release === undefined || service === undefined) return [];

    return {
      ...assignmentOf(app, release, service, one.id),
      reasonToWait: reasonToWait({ app, placed, hosts }, release, service),
      standing: standingOf(one, app, placed, hosts),
      ...layerUseOf(app, placed, one),
    };
  });
}

function withHome(routes: readonly Route[], home: string | undefined, self: string): readonly Route[] {
  return home === undefined ? routes : routes.map((one) => ({ ...one, home: { peer: home, isHere: home === self } }));
}

function withAppState(spec: DataSpec, app: App, hosts: readonly Host[]): DataSpec {
  const own: DataSpec = isChanging(app) ? { ...spec, isChanging: true } : spec;
  if (spec.kind !== 'database') return own;
  if (stopsOf(app).some(({ owner }) => owner === restoreStop)) return { ...own, isRestoring: true };

  return isAtRest(app, hosts) ? { ...own, isIdle: true } : own;
}

/**
 * Returns the containers of its databases, one for each major version in its releases: the files choose among them. A
 * requested restart changes their ids, which restarts them too.
 */
export function serversOf(app: App): readonly Assignment[] {
  const used = releasesWithData(app);
  const names = used.flatMap(({ services }) => services.filter(isImageDatabase).map(({ name }) => name));
  const servers = new Map<string, Assignment>();

  for (const release of names.length === 0 ? [] : [...app.releases, ...used])
    for (const service of release.services.filter((one) => isImageDatabase(one) && names.includes(one.name))) {
      const { name, postgres } = service;
      const assignment = assignmentOf(app, release, service, `${name}.server${restartsOf(app, name)}`);
      servers.set(`${name} ${postgres?.version}`, { ...assignment, kind: 'program', isolation: 'container' });
    }

  return [...servers.values()];
}

function failingDataOf({ app, placed }: PlacedApp, hosts: readonly Host[]): readonly string[] {
  // It falls asleep only while it works.
  const services = app.sleep === undefined ? (releaseOf(app, baseOf(app))?.services ?? []) : [];
  const works = ({ name }: StoredService): boolean =>
    placed.instances.some(({ service, isDone }) => service === name && isDone) ||
    hosts.some(({ instances }) =>
      instances.some((one) => one.app === app.name && one.service === name && isHealthy(one)),
    );

  return services
    .filter((one) => one.keep !== undefined && !works(one))
    .map((one) => dataNameOf(app.name, keeperOf(one)));
}

/** Marks the services whose instance ends before its successor starts, because its peer or its written layer moves. */
function withMoves<T extends Route | Endpoint>(
  targets: readonly T[],
  { app, placed }: PlacedApp,
  hosts: readonly Host[],
): readonly T[] {
  // The clients of an update wait as long.
  if (isUncheckedUpdate(app)) return targets.map((target) => ({ ...target, isMoving: true }));

  const release = releaseOf(app, app.live);
  if (release === undefined || app.isStopped) return targets;

  const hasLeavingPeer = hosts.some(({ isLeaving }) => isLeaving);
  const isMoving = (service: StoredService): boolean =>
    (hasLeavingPeer && runsOnce(app, release, service)) || placed.layers?.[service.name]?.transfer !== undefined;
  const single = release.services.filter(isMoving).map(({ name }) => name);
  return targets.map((target) => (single.includes(target.service) ? { ...target, isMoving: true } : target));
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
  hosts: readonly Host[],
): readonly Assignment[] {
  const release = releaseOf(app, app.live);
  const service = release?.services.find(hasInstances);
  if (app.isStopped || release === undefined || service === undefined) return [];

  const own = roomy.get(peer);
  const taken = [...new Set(placed.instances.flatMap((one) => roomy.get(one.peer) ?? []))];
  if (own === undefined || taken.includes(own)) return [];

  const place = own - taken.filter((other) => other < own).length;
  const start = [...app.name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  const isChosen = (place + start) % (roomy.size - taken.length) < standbyPeersMax;
  const isStandby =
    isChosen ||
    (isAsleep(app) &&
      holdsFolderOf(
        app,
        hosts.find((host) => host.peer === peer),
      ));
  return isStandby ? [{ ...assignmentOf(app, release, service, 'standby'), secrets: {} }] : [];
}

/** The peers with instances install the target of a rollback while those still serve. */
function rollbackStandbyOf({ app, placed }: PlacedApp, peer: string): readonly Assignment[] {
  const release = rollbackTargetOf(app);
  const isHere = ({ name }: StoredService): boolean =>
    placed.instances.some((one) => one.service === name && one.peer === peer);
  const service = release?.services.find((one) => kindOf(one) === 'process' && isHere(one));

  return service === undefined ? [] : [{ ...assignmentOf(app, release!, service, 'rollback'), secrets: {} }];
}

/** A sleeping application wakes where its folder is. */
function holdsFolderOf({ name }: App, host: Host | undefined): boolean {
  const folders = Object.entries(host?.folders ?? {});
  return folders.some(([folder, role]) => role === 'primary' && partsOfDataName(folder).app === name);
}

function assignmentOf(app: App, release: Release, service: StoredService, id: string): Assignment {
  const { command, folder, fallback, path, check, stopMs, startMs, protocol, keeper, container } = service;
  const isInterrupting =
    service.keep !== undefined && kindOf(service) === 'process' && app.live !== 0 && !release.wasLive;

  return {
    app: app.name,
    id,
    service: service.name,
    release: release.number,
    files: release.files,
    filesMs: release.filesMs,
    kind: runsCode(service) ? 'program' : 'files',
    command,
    folder,
    fallback,
    path,
    stopMs,
    startMs,
    ...(isInterrupting && startMs === undefined && { firstStartMs: keeperStartMsDefault }),
    migrationMsMax: app.rollout?.to === release.number && isRollingOut(app) ? app.rollout.migrationMsMax : undefined,
    isolation: isolationOf(service),
    ...grantsOf(release, service),
    isOffline: isOfflineIn(app, release),
    protocol,
    ...containerOf(app, release, container, service),
    ...(keeper && { keeper }),
    ...(isStepIn(release, service) && { isStep: true }),
    ...(mayFailIn(release, service) && { mayFail: true }),
    ...(touchesData(service, release) && { hasData: true }),
    awaitedPorts: awaitedPortsIn(release, service),
    memoryBytes: memoryOf(app, service),
    priority: release.priority,
    check: isWorker(service, release.services) ? '' : check,
    checkRules: checkRulesOf(release, service),
    ...surroundings(release, service),
    isOnce: runsOnce(app, release, service),
    keep: service.keep,
    keepList: service.keepList,
  };
}

function grantsOf(release: Release, service: StoredService | undefined): Pick<Assignment, 'localPorts' | 'privilege'> {
  if (service === undefined) return { localPorts: localPortsOf(release, []) };
  if (service.container !== undefined) return {};

  return { localPorts: localPortsOf(release, [service]), privilege: privilegeOf(service) };
}

function containerOf(app: App, release: Release, container: Container | undefined, user: Pick<Job, 'memoryBytes'>) {
  const memoryLimitBytes = container?.hasNoMemoryLimit ? app.allowed?.memoryBytes : memoryOf(app, user);
  const origin = app.dataFrom !== undefined && ({ hasCopiedData: true } as const);
  const network = isOfflineIn(app, release) && ({ isInternal: true } as const);

  return container && { container: { ...container, ...network }, memoryLimitBytes, ...origin };
}

function surroundings(release: Release, user: Pick<Job, 'environment' | 'secrets' | 'references' | 'uses'>) {
  const { environment, uses } = user;
  const references = user.references?.filter(
    (name) => !user.secrets.includes(name) && entryOf(release.secrets, name) !== undefined,
  );
  const sealed = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, entryOf(release.secrets, name) ?? '']));

  return {
    shell: release.shell,
    environment,
    references,
    secrets: sealed([...user.secrets, ...(references ?? [])]),
    ...(release.buildSecrets && { buildSecrets: sealed(release.buildSecrets) }),
    uses: uses.flatMap((used) => release.services.filter(({ name }) => name === used).map(asUsed)),
  };
}

/** A run has the environment of its job; other commands have that of `modelOf`, and all databases. */
export function runOf(
  app: App,
  release: Release,
  { id, command, keeper }: Pick<Run, 'id' | 'command' | 'keeper'>,
  service?: string,
): Assignment {
  const first = modelOf(release, keeper, service);
  const kept = release.services.find((one) => one.keep !== undefined && keeperOf(one) === keeper);
  const owner = kept ?? first;
  const job = release.jobs.find(({ name }) => id.startsWith(`${name}@`));
  const base = first ?? { environment: {}, secrets: [], uses: [], memoryBytes: 0 };
  const databases = release.services.filter((one) => kindOf(one) === 'postgres').map(({ name }) => name);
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
    ...(kept && { keep: kept.keep, keepList: kept.keepList, keeper: keeperOf(kept) }),
    ...containerOf(app, release, first?.container, like),
    isolation: owner === undefined ? 'any' : isolationOf(owner),
    ...grantsOf(release, owner),
    isOffline: isOfflineIn(app, release),
    isOnce: true,
  };
}

/** A command with the programs of a database, and the variables by which they log in to it. */
export function databaseRunOf(
  app: App,
  release: Release,
  database: StoredService,
  { id, command }: Pick<Run, 'id' | 'command'>,
): Assignment {
  const { container, name } = database;
  const run = {
    ...runOf(app, release, { id, command }),
    ...surroundings(release, { ...database, uses: [name] }),
    container: undefined,
    isolation: 'any',
    localPorts: [],
    privilege: undefined,
  } as const;
  if (container === undefined) return run;

  // Secrets and configs may have the login.
  const mounts = container.mounts.filter(({ kind }) => kind === 'text');
  return {
    ...run,
    ...containerOf(app, release, { ...container, mounts }, database),
    command: [postgresLoginScript, `export PGHOST=${name}`, command].join('\n'),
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
      (release?.services ?? []).map((stored) => [stored.name, { stored, from: release! }] as const),
    ),
  );

  const routed = [...services.values()].filter(({ stored }) => hasInstances(stored));
  return routed.map(({ stored, from }) => {
    const { name: service, domains, rates, bodyBytesMax } = stored;
    const path = app.isRehearsal ? '' : stored.path;
    const own = releaseOfService(app, base, service);
    const isCurrent = ({ release }: Pick<InstanceReport, 'release'>): boolean =>
      release === own || release !== takenBack;
    const others = hosts
      .map(({ peer, relay, instances: all }) => {
        const instances = readyIn(all, app.name, service).filter(isCurrent);
        return { peer, relay, releases: [...new Set(instances.map(({ release }) => release))], instances };
      })
      .filter(({ releases }) => releases.length > 0);
    const common = { app: app.name, service, path, domains, rates, bodyBytesMax, release: own, others };
    return {
      ...common,
      logins: loginsOf(app, service),
      ...(path !== '' && routeAccessOf(app, from, service)),
      ...(stored.extraAddresses && { extraAddresses: stored.extraAddresses }),
      ...(stored.isUncompressed && { isUncompressed: true }),
      ...(isRollingOut(app) && { isRollingOut: true }),
      ...(isClosed(app) && runsCode(stored) && { isClosed: true }),
      canary,
      canaryShare: canary === 0 ? 0 : canaryShare,
    };
  });
}

function readyIn(instances: readonly InstanceReport[], app: string, service: string) {
  const own = instances.filter((one) => one.app === app && one.service === service && one.state === 'ready');
  return own.map(({ id, release }) => ({ id, release }));
}

/**
 * Returns what a peer without the store may run. Others may have taken over an instance that must exist only once, and
 * the reports of siblings are stale (SLOW-1).
 */
export function withoutStore(assignments: readonly Assignment[]): readonly Assignment[] {
  return assignments
    .filter(({ isOnce }) => !isOnce)
    .map((one) => (one.standing ? { ...one, standing: { ...one.standing, hasHealthySibling: false } } : one));
}
