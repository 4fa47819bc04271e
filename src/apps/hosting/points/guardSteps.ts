/** The manager's steps through the stages of a guard. The workflows take the others. */
import { type App, isActiveIn, isSameIn, isUnprepared, type Release, releaseOf, wantedOf } from '../app.ts';
import { noPlacements } from '../instance.ts';
import { hasEnded } from '../jobs/jobStatus.ts';
import { type AppSnapshot, isOnceIn, runsOnce } from '../placement.ts';
import { dataKindOf, isDatabaseImage, kindOf, runsCode, type StoredService } from '../service/index.ts';
import { withStop } from '../stops.ts';
import { isClosed, releaseOfService, restoreStop, withGuard, withObstacle, withoutBeginning } from './guard.ts';
import { idleWaitMsMax } from './limits.ts';
import { writersOf } from './writers.ts';

/** Whether a new release of the application gets a guard. The data of a preview is thrown away anyway. */
export function needsGuard(app: App): boolean {
  const hasData = (service: StoredService): boolean => dataKindOf(service) !== undefined || kindOf(service) === 'redis';

  return app.expiresMs === undefined && (releaseOf(app, app.live)?.services.some(hasData) ?? false);
}

/** Takes the next step before the phases of the rollout. `readyCount`: the ready instances of the new release. */
export function advanceGuard(snapshot: AppSnapshot, readyCount: (service: string) => number): App {
  const { app } = snapshot;
  const guard = app.rollout?.guard;

  if (guard?.stage === 'ending') return haveEnded(snapshot) ? withGuard(app, { stage: 'keeping' }) : app;
  if (app.isStopped) return app;

  switch (guard?.stage) {
    case 'new':
      return begin(snapshot);
    case 'checking':
    case 'saving':
      return mustStartIdle(snapshot) ? withGuard(app, { stopped: undefined }) : app;
    case 'stopping':
      return haveEnded(snapshot) ? withGuard(app, { stage: 'saving-last' }) : app;
    case 'started':
      return isClosed(app) ? admitIfReady(app, readyCount) : app;
    default:
      return app;
  }
}

function begin(snapshot: AppSnapshot): App {
  const { app, placed } = snapshot;
  const rollout = app.rollout!;
  if (rollout.guard!.isExclusive) return (placed.runs.every(hasEnded) && beginStopping(snapshot)) || app;

  const { services } = releaseOf(app, rollout.to)!;
  const hasCanary =
    rollout.phase === 'first' && services.some((one) => isActiveIn(app, one) && !isOnceIn({ services }, one));
  const stopsFirst = replacesData(app) && !isUnprepared(rollout) && !hasCanary;
  const { isRequired, isChecked } = rollout.guard!;
  if (stopsFirst && (isChecked || !isRequired)) return beginStopping(snapshot) ?? app;

  // The old release does not start for this moment.
  const idle = releaseOf(app, app.live)!.services.filter(({ name }) =>
    placed.instances.every((one) => one.service !== name),
  );
  return withGuard(app, { stage: stopsFirst ? 'checking' : 'saving', stopped: idle.map(({ name }) => name) });
}

/** A point is late if a peer fails during it. The old release then serves after all. */
function mustStartIdle({ app, ageMs }: AppSnapshot): boolean {
  const { to, guard } = app.rollout!;

  return Boolean(guard!.stopped?.length) && ageMs(`saving ${to}`) > idleWaitMsMax;
}

/** Whether the rollout stops an instance with a folder. */
export function replacesData(app: App): boolean {
  const live = releaseOf(app, app.live);

  return live !== undefined && replacedIn(app, live).some(({ keep }) => keep !== undefined);
}

/** Enters the phase `replacing`. Undefined while an instance is on a lost peer, because its successor must wait for it. */
export function beginStopping(snapshot: AppSnapshot): App | undefined {
  const { app, placed, hosts, wallMs } = snapshot;
  if (placed.instances.some((one) => !one.isDone && hosts.every(({ peer }) => peer !== one.peer))) return undefined;

  const [live, next] = [app.live, app.rollout!.to].map((number) => releaseOf(app, number)) as [Release, Release];
  const replaced = [...new Set([...replacedIn(app, live), ...replacedIn(app, next)].map(({ name }) => name))];
  const { isExclusive } = app.rollout!.guard!;
  const { workers = [], obstacle } = writersOf(snapshot, { live, next, replaced, isExclusive });
  if (isExclusive && obstacle !== undefined) return withoutBeginning(app, obstacle, wallMs);

  const stopping = withGuard(app, {
    stage: 'stopping',
    stopped: [...new Set([...replaced, ...workers])],
    workers,
    obstacle,
  });
  const isMigrationDue = app.rollout!.guard!.stage === 'new' && isUnprepared(app.rollout!);
  const phase = isMigrationDue ? 'preparing' : 'replacing';
  return { ...stopping, rollout: { ...stopping.rollout!, phase, sinceMs: wallMs } };
}

/**
 * Begins the rollout of an application that has been at rest since a point of all its data. Its clients wait until the
 * new release is ready, and a failure until then restores that point.
 */
export function withStartAfterPoint(app: App, point: number): App {
  const rollout = app.rollout!;
  const [live, next] = [app.live, rollout.to].map((number) => releaseOf(app, number)) as [Release, Release];
  const replaced = [...live.services, ...next.services].filter(runsCode).map(({ name }) => name);
  const atRest = { app, placed: noPlacements, hosts: [] };
  const { workers = [], obstacle } = writersOf(atRest, { live, next, replaced, isExclusive: true });

  const removed = replaced.filter((service) => !next.services.some(({ name }) => name === service));
  const guard = { stage: 'started', point, lastPoint: point, workers: [...workers, ...removed] } as const;
  const phase = isUnprepared(rollout) ? 'preparing' : 'replacing';
  const begun: App = { ...app, rollout: { ...rollout, phase, guard } };
  const started = withGuard(begun, { stopped: stoppedAtStart(begun) });

  return obstacle === undefined ? started : withObstacle(started, obstacle);
}

/** Returns the services that stay stopped after the last point. A release command gets the help of unchanged ones. */
export function stoppedAtStart(app: App): readonly string[] | undefined {
  const { workers } = app.rollout!.guard!;
  if (!isUnprepared(app.rollout!)) return workers;

  const { services } = releaseOf(app, app.rollout!.to)!;
  const mayHelp = (one: StoredService): boolean => one.unchangedSince !== undefined || isDatabaseContainer(one);
  return [...new Set([...(workers ?? []), ...services.filter((one) => !mayHelp(one)).map(({ name }) => name)])];
}

function isDatabaseContainer({ container }: StoredService): boolean {
  return container !== undefined && isDatabaseImage(container.source);
}

/** Returns the services of a release that end before their successors start. */
function replacedIn(app: App, release: Release): readonly StoredService[] {
  const isChanged = ({ name }: StoredService): boolean =>
    !isSameIn(app, name, releaseOfService(app, app.live, name), app.rollout!.to);

  const mustEnd = (one: StoredService): boolean =>
    app.rollout!.guard?.isExclusive
      ? runsCode(one) && (isChanged(one) || !isDatabaseContainer(one))
      : runsOnce(app, release, one) && isChanged(one);

  return release.services.filter((one) => isActiveIn(app, one) && mustEnd(one));
}

function haveEnded({ app, placed, hosts }: AppSnapshot): boolean {
  const running = hosts
    .flatMap(({ instances }) => instances)
    .filter((one) => one.app === app.name && one.state !== 'ended');

  return ![...placed.instances, ...running].some(({ service }) => app.rollout!.guard!.stopped!.includes(service));
}

function admitIfReady(app: App, readyCount: (service: string) => number): App {
  const { services } = releaseOf(app, app.rollout!.to)!;
  const isReady = services.every((one) => wantedOf(app, one) === 0 || readyCount(one.name) > 0);
  if (!isReady) return app;

  const guard = app.rollout!.guard!;
  if (!guard.isExclusive) return withClients(app);
  return guard.isReady ? app : withGuard(app, { isReady: true });
}

/** Admits clients, jobs and workers to the new release. */
export function withClients(app: App): App {
  return withObstacle(app, `clients and workers have reached v${app.rollout!.to}`);
}

/** Called for a rollout that has just gone back. `ready`: its services that work. */
export function afterFailure(app: App, ready: readonly string[], wallMs: number): App {
  const { guard, to } = app.rollout!;
  if (guard === undefined) return app;

  const hasNoData = guard.isExclusive && guard.lastPoint === undefined;
  if (guard.stage !== 'started' || hasNoData) return withGuard(app, { stage: 'over', stopped: undefined });
  if (!isClosed(app)) return withNewerImages(app, ready);

  const stop = { owner: restoreStop, by: 'the system', atMs: wallMs, reason: `its data goes back to before v${to}` };
  return withStop(withGuard(app, { stage: 'undoing', stopped: undefined }), stop);
}

/** POINT-4: the images that have started on volumes stay, until a point shows that they have changed nothing. */
export function withNewerImages(app: App, ready: readonly string[]): App {
  const newer = newerImagesOf(app);
  const stopped = newer.filter((name) => !ready.includes(name));
  if (stopped.length === 0) return withGuard(withAhead(app), { stage: 'over', stopped: undefined });

  return withGuard(withAhead(app), { stage: 'ending', stopped, formerlyAhead: Object.keys(app.ahead ?? {}) });
}

/** Notes the services whose volumes the rollout has given to other images. */
export function withAhead(app: App): App {
  const newer = newerImagesOf(app).map((name) => [name, app.rollout!.to]);

  return newer.length === 0 ? app : { ...app, ahead: { ...app.ahead, ...Object.fromEntries(newer) } };
}

function newerImagesOf(app: App): readonly string[] {
  const imageOf = (number: number, name: string): string | undefined => {
    const service = releaseOf(app, number)?.services.find((one) => one.name === name && one.keep !== undefined);
    return service?.container?.image?.digest;
  };

  const isNewer = (name: string): boolean => {
    const [old, next] = [app.live, app.rollout!.to].map((number) => imageOf(number, name));
    return old !== undefined && next !== undefined && old !== next && !app.paused?.includes(name);
  };

  return releaseOf(app, app.live)!
    .services.map(({ name }) => name)
    .filter(isNewer);
}
