import {
  type App,
  hasSameImage,
  isActiveIn,
  isRollingOut,
  isUnprepared,
  type Release,
  type Rollout,
  type RolloutPhase,
  releaseOf,
  wantedOf,
} from '../app.ts';
import { canRunOn } from '../containers/requirements.ts';
import type { Host, InstanceReport } from '../instance.ts';
import { capacityWaitMs, containerRetriesMax, containerRetryMsMax, rollbacksKept, slowPasses } from '../limits.ts';
import { claimedBytes, needOf } from '../memory/need.ts';
import { type AppSnapshot, isOnceIn } from '../placement.ts';
import { isClosed, isSettling, isUncheckedUpdate, isWaitingForPoint, withGuard } from '../points/guard.ts';
import { advanceGuard, afterFailure, beginStopping, replacesData } from '../points/guardSteps.ts';
import { quantile } from '../scaling/latency.ts';
import { added, type Figures, noFigures, type TrafficHistory } from '../scaling/trafficHistory.ts';
import { isPublic, type StoredService } from '../service/index.ts';
import { canPromote, faultOf, isSlower } from './canary.ts';
import { withAddedPasswords } from './keptPasswords.ts';
import { canHaveCanary } from './newRelease.ts';
import { newProbation } from './probation.ts';

/** The number of consecutive passes in which the canary of each application was too slow. */
export type SlowPasses = Map<string, number>;

/** Takes a rollout one step further, if it is time. Returns the same application if nothing changes. */
export function advance(snapshot: AppSnapshot, traffic: TrafficHistory, slow: SlowPasses): App {
  const { app, wallMs } = snapshot;
  const { rollout } = app;
  const release = rollout === null ? undefined : releaseOf(app, rollout.to);
  if (rollout === null || release === undefined) return app;

  const readyCount = (service: string): number => readyOf(snapshot, release, service);
  if (isSettling(app) || isWaitingForPoint(app)) return advanceGuard(snapshot, readyCount);
  if (!isRollingOut(app)) return app;

  const ready = release.services.map(({ name }) => name).filter((name) => readyCount(name) > 0);
  const end = (reason: string): App => withEndedRollout(app, reason, wallMs, ready);
  const fault = rollout.phase === 'failing' ? undefined : startFault(snapshot, release);
  if (fault !== undefined) return end(fault);
  if (app.isStopped || rollout.isCancelled) return app;
  if (isClosed(app) && !isUnprepared(rollout)) return advanceGuard(snapshot, readyCount);

  const to = (phase: RolloutPhase): App => {
    const stopsData = phase === 'replacing' && rollout.guard !== undefined && replacesData(app);
    return stopsData ? (beginStopping(snapshot) ?? app) : enter(app, rollout, phase, wallMs);
  };
  if (isUnprepared(rollout)) return afterPreparation(snapshot, release, to);

  switch (rollout.phase) {
    case 'first': {
      // Services that must not run twice have no canary.
      const tried = release.services.filter((one) => isActiveIn(app, one) && !isOnceIn(release, one));
      if (tried.some(({ name }) => readyOf(snapshot, release, name) === 0)) return app;

      return to(tried.length > 0 ? 'judging' : 'replacing');
    }
    case 'judging': {
      const verdict = analyseCanary(snapshot, traffic, slow);
      if (verdict.kind === 'undecided') return app;
      return verdict.kind === 'passed' ? to('replacing') : end(verdict.fault);
    }
    default: {
      const bad = app.live === 0 ? undefined : faultOf(comparison(snapshot, traffic));
      if (bad !== undefined) return end(bad);
      return isWhole(snapshot, release) ? live(snapshot, release) : app;
    }
  }
}

/** Returns how long the phase has lasted. A manager that has just taken over knows nothing of the time before. */
function phaseAgeMs({ app, ageMs }: AppSnapshot): number {
  const { to, phase, sinceMs } = app.rollout!;

  return ageMs(`rollout ${to} ${phase} ${sinceMs}`);
}

function enter(app: App, rollout: Rollout, phase: RolloutPhase, sinceMs: number, reason = rollout.reason): App {
  return { ...app, rollout: { ...rollout, phase, sinceMs, reason } };
}

/**
 * Rolls back to the release before. Without one, the new one stays, but its prepare command is not repeated. `ready`: its
 * services that work.
 */
export function withEndedRollout(before: App, reason: string, wallMs: number, ready: readonly string[] = []): App {
  const rollout = before.rollout!;
  const { releases: guarded } = withAddedPasswords(before);
  const releases = guarded.map((one) => (one.number === rollout.to ? { ...one, failure: reason } : one));
  const app = { ...before, releases };

  if (app.live !== 0) return afterFailure(enter(app, rollout, 'back', wallMs, reason), ready, wallMs);
  return enter(app, { ...rollout, isUnprepared: isUnprepared(rollout) }, 'failing', wallMs, reason);
}

function live(snapshot: AppSnapshot, release: Release): App {
  const { app, wallMs } = snapshot;
  const { number } = release;

  // No later rollback may choose a release that was taken back.
  const changed = [number, app.rollout!.undone?.release];
  const releases = app.releases.map((one) =>
    changed.includes(one.number) ? { ...one, wasLive: one.number === number } : one,
  );
  const next = { ...enter(app, app.rollout!, 'live', wallMs, ''), live: number, ahead: undefined, releases };
  if (app.rollout!.rolledBackBy === undefined)
    return { ...next, rollout: { ...next.rollout!, probation: newProbation(snapshot, release) } };

  return { ...next, rollbacks: [...(app.rollbacks ?? []), { release: number, endedMs: wallMs }].slice(-rollbacksKept) };
}

function afterPreparation(snapshot: AppSnapshot, release: Release, to: (phase: RolloutPhase) => App): App {
  const { placed, app, wallMs } = snapshot;
  const run = placed.runs.find(({ id }) => id === preparationOf(release.number));
  if (run?.state !== 'done') return app;

  // An exclusive rollout has stopped the old release before.
  const { guard } = app.rollout!;
  if (guard?.stage === 'started')
    return withGuard(enter(app, app.rollout!, 'replacing', wallMs), { stopped: guard.workers });

  const hasCanary = canHaveCanary(app, release) && app.rollout?.rolledBackBy === undefined;
  return to(hasCanary ? 'first' : 'replacing');
}

/** The name of the run that prepares a release. */
export function preparationOf(release: number): string {
  return `prepare@v${release}`;
}

function instancesOf({ hosts, app, placed }: AppSnapshot, { number }: Release): readonly (InstanceReport & Host)[] {
  const isPlaced = (id: string): boolean => placed.instances.some((one) => one.id === id);
  return hosts.flatMap((host) =>
    host.instances.flatMap((one) =>
      one.app === app.name && one.release === number && isPlaced(one.id) ? [{ ...host, ...one }] : [],
    ),
  );
}

/** Returns why the release does not start; undefined if no fault is known. A failed start is not repeated. */
function startFault(snapshot: AppSnapshot, release: Release): string | undefined {
  const run = snapshot.placed.runs.find(({ id }) => id === preparationOf(release.number));
  if (run?.state === 'failed' || run?.state === 'lost') return `its preparation ended: ${run.problem}`;
  if (snapshot.app.isStopped) return undefined;

  const room = capacityFault(snapshot, release);
  if (room !== undefined) return room;

  const instances = instancesOf(snapshot, release);

  // SLOW-2: a rollback would stop it in the middle of its work, and the others may only be missing it.
  const keepers = release.services.filter(({ keep }) => keep !== undefined).map(({ name }) => name);
  if (instances.some(({ service, isOverdue }) => isOverdue && keepers.includes(service))) return undefined;

  // UPDATE-2: a second attempt may start on what a failed migration has left.
  const { app } = snapshot;
  const mustNotCrash = isUncheckedUpdate(app);
  const hasCrashed = ({ service, state, restarts }: InstanceReport): boolean =>
    (state === 'failing' || restarts > 0) && !hasSameImage(service, releaseOf(app, app.live)!, release);

  const failing = instances.find((one) => hasFailedToStart(one, instances) || (mustNotCrash && hasCrashed(one)));
  return failing && `${failing.id} on peer ${failing.peer} does not start: ${failing.problem || 'it has crashed'}`;
}

/** Containers often exit until their database is up, and count on being restarted. */
function hasFailedToStart(instance: InstanceReport, all: readonly InstanceReport[]): boolean {
  const { isolation, service, state, restarts, sinceMs, lastRunMs = 0 } = instance;
  if (isolation !== 'container') return state === 'failing' || restarts > 0;
  if (state !== 'failing' || (restarts < containerRetriesMax && lastRunMs < containerRetryMsMax)) return false;

  const wasMissing = (other: InstanceReport): boolean =>
    other.state === 'starting' || (other.state === 'ready' && other.sinceMs > sinceMs - lastRunMs);
  return !all.some((other) => other.service !== service && other.restarts === 0 && wasMissing(other));
}

/** Which service finds no peer that could take one more instance. */
function capacityFault(snapshot: AppSnapshot, { services, number }: Release): string | undefined {
  const { placed, hosts, memory } = snapshot;
  if (phaseAgeMs(snapshot) < capacityWaitMs || hosts.length === 0) return undefined;

  const isPlaced = ({ name }: StoredService): boolean =>
    placed.instances.some(({ service, release }) => service === name && release === number);
  const without = services.find(
    (service) =>
      wantedOf(snapshot.app, service) > 0 &&
      !isPlaced(service) &&
      !hosts.some((host) => canRunOn(service, host) && memory.canSoonTake(host, needOf(snapshot, service))),
  );
  if (without === undefined) return undefined;

  if (!hosts.some((host) => canRunOn(without, host)))
    return `no peer can run the ${without.container === undefined ? 'process' : 'container'} of ${without.name}`;

  const need = needOf(snapshot, without);
  const bytes = hosts.some(({ machineMemory }) => machineMemory) ? claimedBytes(need) : need.limitBytes;
  const megabytes = Math.round(bytes / 2 ** 20);
  return `no peer has ${megabytes} MB of memory, and room on its disk, for an instance of ${without.name}`;
}

function readyOf(snapshot: AppSnapshot, release: Release, service: string): number {
  const ready = instancesOf(snapshot, release).filter(
    ({ state, failedCheck }) => state === 'ready' && failedCheck !== 'silent',
  );
  const done = snapshot.placed.instances.filter((one) => one.isDone && one.release === release.number);
  return [...ready, ...done].filter((one) => one.service === service).length;
}

/** Whether all instances of the release are ready, and neither an instance of another one is left nor a cancelled run. */
function isWhole(snapshot: AppSnapshot, release: Release): boolean {
  const { instances, runs } = snapshot.placed;
  const isEnding = runs.some(({ state, cancellation }) => state === 'begun' && cancellation !== undefined);
  const others = isEnding || instances.some((one) => one.release !== release.number);
  return (
    !others && release.services.every((one) => readyOf(snapshot, release, one.name) >= wantedOf(snapshot.app, one))
  );
}

/** Returns the traffic of the canary and the old release since this phase began. */
function comparison(snapshot: AppSnapshot, traffic: TrafficHistory): { readonly next: Figures; readonly old: Figures } {
  const { app, nowMs } = snapshot;
  const { to } = app.rollout!;
  const sinceMs = nowMs - phaseAgeMs(snapshot);
  const sum = (number: number): Figures =>
    (releaseOf(app, number)?.services ?? [])
      .filter(isPublic)
      .map(({ name }) => traffic.since(app.name, name, number, sinceMs))
      .reduce(added, noFigures);
  return { next: sum(to), old: sum(app.live) };
}

type CanaryVerdict =
  { readonly kind: 'undecided' } | { readonly kind: 'passed' } | { readonly kind: 'failed'; readonly fault: string };

function analyseCanary(snapshot: AppSnapshot, traffic: TrafficHistory, slow: SlowPasses): CanaryVerdict {
  const { app, nowMs } = snapshot;
  const { to } = app.rollout!;
  const { next, old } = comparison(snapshot, traffic);
  const fault = faultOf({ next, old });
  if (fault !== undefined) return { kind: 'failed', fault };

  const name = `${app.name} ${to}`;
  const slowFor = isSlower({ next, old }) ? (slow.get(name) ?? 0) + 1 : 0;
  slow.set(name, slowFor);
  if (slowFor >= slowPasses) return { kind: 'failed', fault: slowness({ next, old }) };

  const forMs = Math.min(phaseAgeMs(snapshot), traffic.ageMs(nowMs));
  if (!canPromote({ next, old, forMs })) return { kind: 'undecided' };

  const lastFault = faultOf({ next, old }, true);
  return lastFault === undefined ? { kind: 'passed' } : { kind: 'failed', fault: lastFault };
}

function slowness({ next, old }: { readonly next: Figures; readonly old: Figures }): string {
  const p90 = ({ latencies }: Figures): number => Math.round(quantile(latencies, 0.9));
  return `nine of ten answers took up to ${p90(next)} ms, and ${p90(old)} ms with the old release`;
}
