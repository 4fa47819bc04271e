import { type Alert, type History, isOverlapping, type Span, type StatusSample } from '../history.ts';
import { outageGapMsMax, unnamedMsMax } from '../limits.ts';
import { clockOf } from '../timeline.ts';
import type { BackgroundWorkload, Workload } from '../workloads.ts';

/** These kinds name a cause only if a fault has hit their machine. */
const machineKinds = ['peer', 'link', 'overload', 'runner', 'disk-full', 'disk-hanging', 'disk-slow', 'commands'];
const systemIds = ['majority', 'leader'];

type CheckedWorkload = Workload & Partial<Pick<BackgroundWorkload, 'ageMsMax'>>;

interface Outage extends Span {
  readonly workload: string;
  readonly client: string;
}

/** Returns the outages that are long enough for check 2. */
export function longOutages({ attempts }: History): Outage[] {
  const outages: Outage[] = [];

  for (const failure of attempts.filter(({ error }) => error !== undefined)) {
    const index = outages.findLastIndex(({ client }) => client === failure.client);
    const last = outages[index];

    if (last === undefined || failure.startMs - last.endMs > outageGapMsMax) outages.push(failure);
    else outages[index] = { ...last, endMs: failure.endMs };
  }

  return outages.filter(({ startMs, endMs }) => endMs - startMs >= unnamedMsMax);
}

/**
 * Check 2. Describes each outage that the status or the alerts did not name for a minute. After a named failure,
 * background work has its usual time for the next result.
 */
export function unnamedOutages(history: History, workloads: readonly CheckedWorkload[]): string[] {
  return longOutages(history).flatMap((outage) => {
    const { namedBy, ageMsMax = 0 } = workloads.find(({ name }) => name === outage.workload)!;
    const victims = history.faults.filter((fault) => isOverlapping(fault, outage)).flatMap(({ machines }) => machines);
    const causes = victims.flatMap((machine) => machineKinds.map((kind) => `${kind}/${machine}`));
    const ids = new Set([...namedBy, ...systemIds, ...causes]);

    const silent = silentStatuses(history.statuses, outage, ids, ageMsMax);
    const firing = firingSpans(history.alerts, ids).map(({ startMs, endMs }) => ({ startMs, endMs: endMs + ageMsMax }));
    if (hasLongGap(outage, firing)) silent.push('an alert');
    if (silent.length === 0) return [];

    const time = `from ${clockOf(outage.startMs)} to ${clockOf(outage.endMs)}`;

    return `${outage.client} failed ${time}, and for a minute that was not named by ${silent.join(' or ')}`;
  });
}

/** Some peer must name the outage, and so must each peer for as long as it responds. */
function silentStatuses(
  statuses: readonly StatusSample[],
  outage: Span,
  ids: ReadonlySet<string>,
  echoMs: number,
): string[] {
  const isNaming = (sample: StatusSample) => sample.ids?.some((id) => ids.has(id));
  const spanOf = (sample: StatusSample): Span => ({
    startMs: sample.atMs,
    endMs: sample.atMs + (isNaming(sample) ? echoMs : 0),
  });

  const samples = statuses.filter((sample) => isOverlapping(spanOf(sample), outage));
  if (hasLongGap(outage, samples.filter(isNaming).map(spanOf))) return ['the status'];

  const peers = [...new Set(samples.map(({ peer }) => peer))];

  return peers.flatMap((peer) => {
    const own = samples.filter((sample) => sample.peer === peer);
    const observed = { startMs: Math.max(own[0]!.atMs, outage.startMs), endMs: own.at(-1)!.atMs };
    const excused = own.filter((sample) => sample.ids === undefined || isNaming(sample));

    return hasLongGap(observed, excused.map(spanOf)) ? `the status of ${peer}` : [];
  });
}

/** Like a receiver, this groups alerts by their id, whichever peer sends them. */
function firingSpans(alerts: readonly Alert[], ids: ReadonlySet<string>): Span[] {
  return alerts.flatMap(({ id, status, atMs }, index) => {
    if (status !== 'firing' || !ids.has(id)) return [];

    const end = alerts.slice(index).find((later) => later.id === id && later.status === 'resolved');

    return { startMs: atMs, endMs: end?.atMs ?? Number.POSITIVE_INFINITY };
  });
}

/** `covers` are sorted by their start. */
function hasLongGap(whole: Span, covers: readonly Span[]): boolean {
  let coveredMs = whole.startMs;

  for (const { startMs, endMs } of covers.filter((cover) => isOverlapping(cover, whole))) {
    if (startMs - coveredMs >= unnamedMsMax) return true;

    coveredMs = Math.max(coveredMs, endMs);
  }

  return whole.endMs - coveredMs >= unnamedMsMax;
}
