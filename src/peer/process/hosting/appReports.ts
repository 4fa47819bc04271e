import {
  type App,
  type AppPlacements,
  type AppPlan,
  baseOf,
  claimedBytes,
  conflictsIn,
  countOf,
  dataKindOf,
  dataNameOf,
  type Host,
  holdersOfImage,
  isHeldBack,
  isOfflineIn,
  isSettling,
  isStepIn,
  isUnprepared,
  isUnproven,
  type Job,
  type JobStatus,
  jobStatusesOf,
  keeperOf,
  leavingLayersOf,
  localPortsOf,
  MemoryLedger,
  migrationIn,
  modelOf,
  needOf,
  noPlacements,
  notBegun,
  type PlacedApp,
  pointNameOf,
  type Release,
  type Rollout,
  type Run,
  recipientsOf,
  regressionOf,
  releaseOf,
  routeAccessOf,
  type ServiceFigures,
  servedBy,
  shortagesIn,
  starvedServicesOf,
  stopsOf,
  textOfAddress,
  wantedOf,
  wasCancelled,
} from '../../../apps/hosting/index.ts';
import { kindOf, publicPortsOf } from '../../../apps/hosting/service/index.ts';
import type { AppReport, DataReport } from '../../../management/httpApi/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';
import type { LostPoint } from './lostPoints.ts';

/** The records and figures from which the reports are made. */
export interface Known {
  readonly apps: readonly App[];
  readonly placements: ReadonlyMap<string, AppPlacements>;
  readonly hosts: readonly Host[];
  readonly figures: readonly ServiceFigures[];
  readonly data?: readonly DataReport[];
  readonly lostPoints?: ReadonlyMap<string, readonly LostPoint[]>;
}

function regressionIn(app: App, hosts: readonly Host[]): Pick<AppReport, 'regression'> | undefined {
  const found = regressionOf(app, hosts);

  return found && { regression: { problem: found.problem, migration: migrationIn(app, found) } };
}

export function appReports({ apps, placements, hosts, figures, data = [], lostPoints }: Known): readonly AppReport[] {
  const recipients = recipientsOf(apps);
  const roomReport = roomReporter(
    apps.map((app) => ({ app, placed: placements.get(app.name) ?? noPlacements })),
    hosts,
  );

  return apps.map((app) => {
    const { name, isStopped, live, releases, secrets } = app;
    const release = releaseOf(app, baseOf(app)) ?? releases.at(-1);
    const placed = placements.get(name) ?? noPlacements;
    const statuses = jobStatusesOf(app, placed);
    const leavingLayers = leavingLayersOf(app, placed, hosts);
    const conflicts = conflictsIn(servedBy(app), name, recipients).map((one) => ({
      address: textOfAddress(one),
      owner: one.owner,
    }));

    return {
      name,
      isStopped,
      ...(isStopped && { stops: stopsOf(app).map(({ by, atMs, reason }) => ({ by, atMs, reason })) }),
      sleep: app.sleep?.phase === 'closing' ? undefined : app.sleep?.phase,
      release: live,
      deployedAtMs: release?.atMs ?? 0,
      ...pointsReport(app, lostPoints?.get(name) ?? []),
      ...(app.ahead && { ahead: app.ahead }),
      ...regressionIn(app, hosts),
      releases: releases.map(releaseReport),
      ...previewReport(app),
      isOffline: release && isOfflineIn(app, release),
      inheritedNames: release?.inheritedNames,
      services: (release?.services ?? []).map((service) => {
        const own = data.find(
          (one) => one.app === name && one.service === keeperOf(service) && one.kind === dataKindOf(service),
        );
        const done = placed.instances.find((one) => one.service === service.name && one.isDone);
        return {
          ...serviceReport(app, service, figures),
          ...containerReport(release!, service, hosts),
          ...localPortsReport(release!, service),
          ...accessReport(app, release!, service),
          ...memoryReport(name, service, hosts),
          ...roomReport({ app, placed }, service),
          ...((service.keep !== undefined || isStepIn(release!, service)) && { hasOneInstance: true }),
          ...(done && { isDone: true, wanted: 0, failure: done.failure }),
          ...(own && { data: own }),
        };
      }),
      jobs: (release?.jobs ?? []).map((job) => jobReport(job, statuses)),
      runs: placed.runs.map(runReportOf),
      secrets: Object.keys(secrets),
      ...(conflicts.length > 0 && { conflicts }),
      ...(leavingLayers.length > 0 && { leavingLayers }),
      ingresses: hosts.map(({ peer, ingress }) => ({ peer, address: ingress })),
      instances: hosts.flatMap(({ peer, instances }) =>
        instances.flatMap(({ app: of, ...one }) => (of === name && one.service !== '' ? [{ peer, ...one }] : [])),
      ),
    };
  });
}

/** Returns a function that tells whether a service lacks memory now, or would after a loss. */
function roomReporter(all: readonly PlacedApp[], hosts: readonly Host[]) {
  const shortages = shortagesIn(all, hosts);
  const memory = new MemoryLedger(all, hosts);

  return (owner: PlacedApp, service: Service): Partial<AppReport['services'][number]> => {
    const shortage = shortages.get(dataNameOf(owner.app.name, service.name));
    const isStarved = starvedServicesOf(owner, hosts, memory).includes(service);

    return { ...(shortage && { shortage }), ...(isStarved && { lackingBytes: claimedBytes(needOf(owner, service)) }) };
  };
}

/** A part on an absent peer, or one that an operator has deleted, needs no condition of its own. */
function pointsReport(app: App, lost: readonly LostPoint[]): Pick<AppReport, 'rollout' | 'lostPoints'> {
  const lostPoints = lost.flatMap(({ number, isProtected, parts }) =>
    parts.flatMap(({ name, reason, isAway, isIntended }) =>
      isProtected && !isAway && !isIntended ? { point: pointNameOf(number), part: name, reason } : [],
    ),
  );

  return {
    ...(app.rollout !== null && { rollout: rolloutReport(app, app.rollout, lost) }),
    ...(lostPoints.length > 0 && { lostPoints }),
  };
}

function rolloutReport(app: App, rollout: Rollout, lost: readonly LostPoint[]): NonNullable<AppReport['rollout']> {
  const { to, phase, rolledBackBy, includes, reason, undone, guard } = rollout;
  const hasFailed = phase === 'failing' || (phase === 'back' && guard?.stage === 'over');
  const hasChoice = hasFailed && guard?.point !== undefined && lost.every(({ number }) => number !== guard.point);

  return {
    to,
    phase,
    rolledBackBy,
    includes,
    tookMs: tookMs(rollout),
    reason,
    ...(undone && { undone }),
    ...(rollout.isDataOnly && { isDataOnly: true }),
    ...(isUnprepared(rollout) && { isUnprepared: true }),
    ...(isUnproven(app) && { isUnproven: true }),
    crash: rollout.probation?.crash,
    ...(guard?.notes?.length && { notes: guard.notes }),
    ...(guard?.isExclusive && { isUpdate: true }),
    ...(isHeldBack(rollout) && { awaitsPoint: true }),
    ...(isSettling(app) && { isSettling: true }),
    ...(hasChoice && {
      choice: { point: pointNameOf(guard.point!), obstacle: guard.obstacle, isUndone: guard.isUndone },
    }),
    ...(reason.startsWith(notBegun) && { refusal: reason.slice(notBegun.length) }),
  };
}

function releaseReport(release: App['releases'][number]): AppReport['releases'][number] {
  const { number, atMs, wasLive, replaces, commit, changedSecrets, by, cause, failure } = release;

  return { number, atMs, wasLive, replaces, commit, changedSecrets, by, cause, failure: wasLive ? undefined : failure };
}

function previewReport({ expiresMs, dataFrom, awaitsData, areJobsHeld, isRehearsal }: App): Partial<AppReport> {
  return { expiresMs, dataFrom, awaitsData, areJobsHeld, isRehearsal };
}

function jobReport({ name, schedule }: Job, statuses: readonly JobStatus[]): AppReport['jobs'][number] {
  const { succeededAtMs, stuck } = statuses.find((one) => one.name === name) ?? {};

  return { name, schedule, ...(succeededAtMs && { succeededAtMs }), ...(stuck && { stuck }) };
}

function tookMs({ phase, sinceMs, beganMs }: Rollout): number {
  return Math.max(0, (['live', 'back'].includes(phase) ? sinceMs : Date.now()) - beganMs);
}

type Service = App['releases'][number]['services'][number];

function containerReport(
  plan: AppPlan,
  service: Service,
  hosts: Known['hosts'],
): Partial<AppReport['services'][number]> {
  const { container } = service;
  const source = container?.source;
  // Of the peers on one machine only the first can listen.
  const isBlockedAt = ({ machine, peer }: Known['hosts'][number], port: number): boolean =>
    hosts.every((one) => (one.machine || one.peer) !== (machine || peer) || one.blockedPorts?.includes(port));
  const ports = publicPortsOf(service).map(({ published: port, protocol }) => ({
    port,
    ...(protocol && { protocol }),
    blockedOn: hosts.filter((host) => isBlockedAt(host, port)).map(({ peer }) => peer),
  }));

  return {
    ...(container?.image && {
      image: container.image.origin ?? container.image.digest,
      imageOn: holdersOfImage(container.image.digest, hosts).map(({ peer }) => peer),
    }),
    ...(source?.kind === 'registry' && { imageName: source.reference }),
    ...(source?.kind === 'archive' && { imageName: source.path }),
    ...(container && modelOf(plan) === service && { isDefaultForRuns: true }),
    ...(ports.length > 0 && { publicPorts: ports }),
  };
}

function accessReport(app: App, release: App['releases'][number], service: Service) {
  const { allowsPlainHttp, isPrivate } = routeAccessOf(app, release, service.name);

  return {
    ...(allowsPlainHttp && { allowsPlainHttp }),
    ...(isPrivate && { isPrivate }),
    ...(service.container?.tlsPort !== undefined && ({ hasOwnTls: true } as const)),
  };
}

function memoryReport(app: string, { name }: Service, hosts: Known['hosts']): { readonly memoryBytes?: number } {
  const own = hosts.flatMap(({ memory = [] }) => memory.filter((one) => one.app === app && one.service === name));

  return own.length === 0 ? {} : { memoryBytes: own.reduce((sum, { bytes }) => sum + bytes, 0) };
}

function localPortsReport(release: Release, service: Service): Partial<AppReport['services'][number]> {
  const isConfined = kindOf(service) === 'process' && service.isolation === 'any';
  const localPorts = isConfined ? localPortsOf(release, [service]) : [];

  return localPorts.length === 0 ? {} : { localPorts };
}

function serviceReport(app: App, service: Service, figures: readonly ServiceFigures[]): AppReport['services'][number] {
  const { name, kind, path, domains, goalMs } = service;
  const { min, max } = countOf(app, service);
  const now = figures.find((one) => one.app === app.name && one.service === name);
  const rates = {
    requestsPerSecond: now?.requestsPerSecond ?? 0,
    failuresPerSecond: now?.failuresPerSecond ?? 0,
    latencyMs: now?.latencyMs ?? 0,
  };
  return {
    name,
    kind,
    ...(service.engine && { engine: service.engine }),
    ...(kindOf(service) === 'redis' && { keyPrefix: storePrefixOf(`${app.name}.${name}`) }),
    path,
    domains,
    ...(service.extraAddresses && { extraAddresses: service.extraAddresses }),
    variables: [...Object.keys(service.environment), ...service.secrets],
    ...(service.basicAuth !== undefined && { hasBasicAuth: true }),
    ...(app.paused?.includes(name) && { isPaused: true }),
    // OPS-7: a service that waits for a restore point is down all the same.
    wanted: wantedOf({ ...app, rollout: null }, service),
    min,
    max,
    goalMs,
    ...rates,
  };
}

function runReportOf(run: Run): AppReport['runs'][number] {
  const { id, peer, state, atMs, problem } = run;

  return { id, peer, state, atMs, problem, ...(wasCancelled(run) && { isCancelled: true }) };
}
