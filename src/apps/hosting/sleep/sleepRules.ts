import type { LoopAction } from '../../../management/autopilot/index.ts';
import { type App, baseOf, isRollingOut, releaseOf, wantedOf } from '../app.ts';
import type { InstanceReport } from '../instance.ts';
import { hasEnded } from '../jobs/jobStatus.ts';
import { lastDue, parseSchedule } from '../jobs/schedule.ts';
import type { AppSnapshot } from '../placement.ts';
import { briefWakeMs, sleepRecordMs, wakeLeadMs, wakeMsMax, wakeRetriesMax } from './limits.ts';
import { isAtRest, type SleepPhase, sleepAfterMsOf } from './sleepers.ts';

export interface SleepInput {
  /** The setting `sleep` of the policy. */
  readonly policyMs: number;
  /** Whether the policy and operators let an application fall asleep. One always wakes. */
  readonly maySleep: boolean;
  /**
   * Returns when the next timer of its components is due: infinity without one, and undefined until that is read.
   * Another `reading` makes it read again.
   */
  nextTimerMs(app: App, reading: string): number | undefined;
}

/** Why an application must run. After a brief one it sleeps again as soon as that work is done. */
interface Reason {
  readonly text: string;
  readonly isBrief?: true;
}

/** Decides when applications fall asleep and wake. Its memory only shortens the time for which one stays awake. */
export class SleepRules {
  /** The applications that have woken for a job or a timer. */
  readonly #brief = new Set<string>();
  /** When the sleep of each application was last recorded, and whether its end is still to be. */
  readonly #recorded = new Map<string, { readonly atMs: number; isOpen: boolean }>();

  /** Returns the application in its next phase, with the action that `selfman why` is to show. */
  decide(snapshot: AppSnapshot, input: SleepInput): { readonly app: App; readonly action?: LoopAction | undefined } {
    const { app, hosts, wallMs } = snapshot;
    const enter = (phase: SleepPhase | undefined): App => ({ ...app, sleep: phase && { phase, sinceMs: wallMs } });

    if (app.sleep === undefined) return { app: this.#isUnused(snapshot, input) ? enter('closing') : app };
    if (app.sleep.phase === 'waking') return { app: hasWoken(snapshot) ? enter(undefined) : app };

    const timerMs = input.nextTimerMs(app, `${app.sleep.sinceMs} ${isAtRest(app, hosts)}`);
    const reason = reasonToRun(snapshot, input, timerMs);
    if (app.sleep.phase === 'asleep') {
      if (reason === undefined) return { app };

      if (reason.isBrief) this.#brief.add(app.name);
      return { app: enter('waking'), action: this.#wakeAction(app, reason) };
    }

    if (reason !== undefined || !input.maySleep) return { app: enter(undefined) };

    // SLEEP-1: the instances stop only after all peers hold new clients, and have no open ones.
    const isHeld = timerMs !== undefined && hosts.every(({ appUse }) => appUse?.[app.name] === 'held');
    return isHeld ? { app: enter('asleep'), action: this.#sleepAction(snapshot, input) } : { app };
  }

  /** Removes what it knows of applications that are gone. */
  retain(names: ReadonlySet<string>): void {
    for (const known of [this.#brief, this.#recorded])
      for (const name of known.keys()) if (!names.has(name)) known.delete(name);
  }

  #isUnused(snapshot: AppSnapshot, input: SleepInput): boolean {
    const { app, hosts, ageMs } = snapshot;
    const afterMs = sleepAfterMsOf(app, input.policyMs);
    if (afterMs === undefined || isRollingOut(app)) return false;

    const awakeMs = this.#brief.has(app.name) ? briefWakeMs : afterMs;
    const isDue = ageMs(`awake ${app.rollout?.sinceMs} ${app.restarts}`) >= awakeMs;
    const isUnused = hosts.length > 0 && hosts.every(({ appUse }) => appUse?.[app.name] === 'unused');

    // Sleep would hide a failure.
    const maySleep = isDue && isUnused && input.maySleep && !hasJobDue(snapshot) && isWhole(snapshot);
    if (maySleep) this.#brief.delete(app.name);
    return maySleep;
  }

  #sleepAction({ app, nowMs }: AppSnapshot, { policyMs }: SleepInput): LoopAction | undefined {
    const last = this.#recorded.get(app.name);
    if (last !== undefined && nowMs - last.atMs < sleepRecordMs) return undefined;

    this.#recorded.set(app.name, { atMs: nowMs, isOpen: true });
    return sleepActionOf(app, policyMs);
  }

  #wakeAction({ name }: App, { text }: Reason): LoopAction | undefined {
    const last = this.#recorded.get(name);
    if (last?.isOpen === false) return undefined;

    if (last !== undefined) last.isOpen = false;
    return { loop: 'sleep', action: { kind: 'wake', app: name, reason: text }, evidence: {} };
  }
}

export function sleepActionOf(app: App, policyMs: number): LoopAction {
  const evidence = { afterMs: sleepAfterMsOf(app, policyMs) ?? 0 };

  return { loop: 'sleep', action: { kind: 'sleep', app: app.name }, evidence };
}

function reasonToRun(snapshot: AppSnapshot, { policyMs }: SleepInput, timerMs = Infinity): Reason | undefined {
  const { app, hosts, wallMs } = snapshot;
  const entrance = hosts.find(({ appUse }) => appUse?.[app.name] === 'wanted');

  if (entrance !== undefined) return { text: `a client has arrived at ${entrance.peer}` };
  if (isRollingOut(app)) return { text: 'it gets a new release' };
  if (sleepAfterMsOf(app, policyMs) === undefined) return { text: 'it is no longer meant to sleep' };
  if (hasJobDue(snapshot)) return { text: 'a job is due', isBrief: true };

  return timerMs <= wallMs + wakeLeadMs ? { text: 'a timer is due', isBrief: true } : undefined;
}

/** SLEEP-2: whether a job runs, or is about to. */
function hasJobDue({ app, placed, wallMs }: AppSnapshot): boolean {
  const jobs = app.areJobsHeld ? [] : (releaseOf(app, baseOf(app))?.jobs ?? []);
  const isNear = jobs.some((job) => {
    const schedule = parseSchedule(job.schedule);
    return schedule.ok && lastDue(schedule.value, wallMs - wakeLeadMs / 3, wallMs + wakeLeadMs) !== undefined;
  });

  return isNear || !placed.runs.every(hasEnded);
}

function hasWoken(snapshot: AppSnapshot): boolean {
  const { app, ageMs } = snapshot;

  return ageMs(`waking ${app.sleep?.sinceMs}`) >= wakeMsMax || hasFailed(snapshot) || isWhole(snapshot);
}

/** Programs often exit until another service is up. So only a failure counts that began after the others had started. */
function hasFailed(snapshot: AppSnapshot): boolean {
  const { ageMs } = snapshot;
  const reports = reportsOf(snapshot);
  const failuresMs = reports.filter(isFailing).map(({ id, restarts }) => ageMs(`failing ${id} ${restarts}`));
  if (reports.some(isInFirstStart)) return false;

  const startedMs = ageMs('all have started');
  return failuresMs.some((ms) => ms <= startedMs);
}

function isFailing({ state, restarts }: InstanceReport): boolean {
  return state === 'failing' && restarts >= wakeRetriesMax;
}

function isInFirstStart({ state, restarts, problem }: InstanceReport): boolean {
  return restarts === 0 && (state === 'starting' || (state === 'preparing' && problem === ''));
}

function isWhole(snapshot: AppSnapshot): boolean {
  const { app, placed } = snapshot;
  const working = [
    ...reportsOf(snapshot).filter(({ state }) => state === 'ready'),
    ...placed.instances.filter(({ isDone }) => isDone),
  ];
  const services = releaseOf(app, baseOf(app))?.services ?? [];

  return services.every((one) => working.filter(({ service }) => service === one.name).length >= wantedOf(app, one));
}

function reportsOf({ app, placed, hosts }: AppSnapshot): readonly InstanceReport[] {
  const all = hosts.flatMap(({ instances }) => instances);

  return all.filter((one) => one.app === app.name && placed.instances.some(({ id }) => id === one.id));
}
