/** LIVE-1: a deployment succeeds only after its instances have run for a while. Its visitors do not wait for that. */
import { type App, entryOf, isRollingOut, type Probation, type Release, releaseOf, wantedOf } from '../app.ts';
import type { InstanceReport, Placement } from '../instance.ts';
import { healthyMsDefault, loopCrashesMin, releaseWatchMs } from '../limits.ts';
import type { AppSnapshot } from '../placement.ts';
import { hasInstances, type StoredService } from '../service/index.ts';

/** An instance of the new release. `report` is missing while its peer has none. */
interface Observed {
  readonly placement: Placement;
  readonly report: InstanceReport | undefined;
  /** The time since it became ready, or since its last restart. */
  readonly runMs: number;
}

/** Whether the deployment of the live release has neither succeeded nor failed yet. */
export function isUnproven(app: App): boolean {
  const { unproven = [], crash } = app.rollout?.probation ?? {};
  const services = releaseOf(app, app.live)?.services ?? [];

  return crash === undefined && services.some((one) => unproven.includes(one.name) && wantedOf(app, one) > 0);
}

/** Returns the probation of a release that becomes live now. */
export function newProbation(snapshot: AppSnapshot, release: Release): Probation {
  const { app } = snapshot;
  const isNew = (one: StoredService): boolean => one.unchangedSince === undefined || wantedOf(app, one) === 0;
  const instances = observe(snapshot, release);
  const pass = { snapshot, release, instances };
  const unproven = release.services.filter((one) => hasInstances(one) && isNew(one) && !isProven(one, pass));

  const restarted = instances.flatMap(({ report }) => (report?.restarts ? report : []));
  return {
    unproven: unproven.map(({ name }) => name),
    restarts: Object.fromEntries(restarted.map(({ id, restarts }) => [id, restarts])),
  };
}

/** Whether the release has been live for less than a time. An age begins again with each manager, and the wall clock may be wrong. */
export function isYoungerThan(ms: number, { app, wallMs, ageMs }: AppSnapshot): boolean {
  return Math.max(ageMs(`live ${app.live}`), wallMs - app.rollout!.sinceMs) < ms;
}

/** Notes which services have run long enough, or how the release has crashed. Call it in each pass, also of the rollout. */
export function followProbation(snapshot: AppSnapshot): App {
  const { app } = snapshot;
  const { rollout } = app;
  const release = rollout === null ? undefined : releaseOf(app, rollout.to);
  if (rollout === null || release === undefined) return app;

  // The time as a canary counts too.
  if (isRollingOut(app)) observe(snapshot, release);

  const { probation } = rollout;
  if (probation === undefined) return app;

  const isRecent = isYoungerThan(releaseWatchMs, snapshot);
  if (!isRecent && probation.unproven.length === 0 && probation.crash === undefined) return app;

  const next = nextProbation(probation, { snapshot, release, instances: observe(snapshot, release) }, isRecent);
  return next === probation ? app : { ...app, rollout: { ...rollout, probation: next } };
}

interface Pass {
  readonly snapshot: AppSnapshot;
  readonly release: Release;
  readonly instances: readonly Observed[];
}

function nextProbation(probation: Probation, pass: Pass, isRecent: boolean): Probation | undefined {
  const { release, instances } = pass;
  if (probation.crash !== undefined) {
    const hasRecovered = instances.length > 0 && instances.every(({ runMs }) => runMs >= releaseWatchMs);
    return hasRecovered ? undefined : probation;
  }

  const crash = crashIn(probation, pass, isRecent);
  if (crash !== undefined) return { ...probation, crash };

  const waiting = release.services.filter((one) => probation.unproven.includes(one.name) && !isProven(one, pass));
  return waiting.length === probation.unproven.length
    ? probation
    : { ...probation, unproven: waiting.map(({ name }) => name) };
}

/** One end fails a process that is unproven. A container counts on being restarted, so only a crash loop fails it. */
function crashIn(
  { unproven, restarts }: Probation,
  { release, instances }: Pass,
  isRecent: boolean,
): string | undefined {
  for (const { placement, report } of instances) {
    const service = release.services.find(({ name }) => name === placement.service);
    const isOnTrial = unproven.includes(placement.service);
    if (report === undefined || !(isOnTrial || (isRecent && service?.unchangedSince === undefined))) continue;

    const ends = report.restarts - (entryOf(restarts, report.id) ?? 0) + Number(report.state === 'failing');
    if (ends < (isOnTrial && report.isolation !== 'container' ? 1 : loopCrashesMin)) continue;

    const times = ends === 1 ? 'soon after its start' : `${ends} times`;
    return `${report.id} on peer ${placement.peer} has ended ${times}${report.problem && `: ${report.problem}`}`;
  }

  return undefined;
}

/** An instance that runs without being ready is left to the health conditions in the end. */
function isProven(service: StoredService, { snapshot, release, instances }: Pass): boolean {
  const { healthyMs = healthyMsDefault } = release;
  const isPlaced = snapshot.placed.instances.some((one) => one.service === service.name);
  const hasRun = ({ report, runMs }: Observed): boolean =>
    runMs >= (report?.state === 'ready' ? healthyMs : releaseWatchMs);

  return isPlaced && instances.filter(({ placement }) => placement.service === service.name).every(hasRun);
}

function observe({ app, placed, hosts, ageMs }: AppSnapshot, { number }: Release): readonly Observed[] {
  const own = placed.instances.filter(({ release, isDone }) => release === number && !isDone);

  return own.map((placement) => {
    const { id, peer } = placement;
    const reports = hosts.find((host) => host.peer === peer)?.instances;
    const report = reports?.find((one) => one.app === app.name && one.id === id);
    if (report === undefined || report.state === 'failing') return { placement, report, runMs: 0 };

    const isReady = report.state === 'ready';
    return { placement, report, runMs: ageMs(`run ${id} ${report.restarts} ${isReady}`) };
  });
}
