import { levelFor, minuteText } from '../../foundation/base/index.ts';
import type { DecisionLog, LoopAction, LoopControl } from '../../management/autopilot/index.ts';
import { baseOf, countOf, isRollingOut, memoryOf, releaseOf, requestedOf, wantedOf } from './app.ts';
import type { Change, ReconcileInput } from './appController.ts';
import type { Host } from './instance.ts';
import { jobStatusesOf } from './jobs/jobStatus.ts';
import type { BacklogChoice } from './scaling/backlog.ts';
import type { Choice } from './scaling/scaler.ts';
import type { StoredService } from './service/index.ts';
import { sleepActionOf } from './sleep/sleepRules.ts';

/** Records why a change was made, where `selfman why` finds it. `level`: the feature level of the system. */
export function noteChange(control: LoopControl, change: Change, hosts: readonly Host[], level: number): void {
  for (const action of loopActionsIn(change, hosts)) control.record(action);
  noteRelease(control.log, change);
  noteLimits(control, change);
  if (level >= levelFor.jobDecisions) noteStuckJobs(control, change);
}

/** Returns the parts of a change that the policy can forbid. */
function loopActionsIn(change: Change, hosts: readonly Host[]): readonly LoopAction[] {
  return [...scalingsIn(change), ...replacementsIn(change, hosts), ...(change.sleepAction ? [change.sleepAction] : [])];
}

/** Returns the advice in a change that is not written. An application that only could sleep never gets past `closing`. */
export function adviceIn(change: Change, { hosts, sleep }: ReconcileInput): readonly LoopAction[] {
  const isClosing = change.app.sleep?.phase === 'closing' && change.before.app.sleep === undefined;
  const actions = loopActionsIn({ ...change, sleepAction: undefined }, hosts);

  return isClosing && sleep ? [...actions, sleepActionOf(change.app, sleep.policyMs)] : actions;
}

/** A stuck job is recorded when 1, 2, 4, 8 and so on of its runs have been left out. */
function noteStuckJobs(control: LoopControl, { before, app, placed }: Change): void {
  for (const { name: job, stuck, succeededAtMs } of jobStatusesOf(app, placed)) {
    if (stuck === undefined || !Number.isInteger(Math.log2(stuck.skipped))) continue;
    if (before.placed.runs.some(({ id, skipped }) => id === stuck.id && skipped === stuck.skipped)) continue;
    const lastSuccess = succeededAtMs === undefined ? '' : minuteText(succeededAtMs);
    const action = { kind: 'skip', app: app.name, job, run: stuck.id, lastSuccess } as const;
    const evidence = { skipped: stuck.skipped };
    control.record({ loop: 'instances', action, evidence });
  }
}

function* scalingsIn({ before, app, choices }: Change): Iterable<LoopAction> {
  for (const [name, choice] of choices) {
    const service = releaseOf(app, app.live)?.services.find((one) => one.name === name);
    if (service === undefined) continue;
    const numbers = { before: wantedOf(before.app, service), after: wantedOf(app, service) };
    const action = { kind: 'instances', app: app.name, service: name, ...numbers } as const;
    const evidence = { ...evidenceOf(choice, service), most: countOf(app, service).max };
    yield { loop: 'scale', action, evidence };
  }
}

function evidenceOf(
  choice: Choice | BacklogChoice,
  { goalMs, backlog }: StoredService,
): Readonly<Record<string, number>> {
  if ('backlog' in choice) return { backlog: choice.backlog, perInstance: backlog?.perInstance ?? 0 };
  const { requestsPerSecond, latencyMs, usage } = choice;
  return { requestsPerSecond, latencyMs, usage, goalMs };
}

function* replacementsIn({ before, app, placed }: Change, hosts: readonly Host[]): Iterable<LoopAction> {
  const lost = before.placed.instances.filter(
    (one) => hosts.every(({ peer }) => peer !== one.peer) && !placed.instances.some(({ id }) => id === one.id),
  );
  for (const peer of new Set(lost.map((one) => one.peer))) {
    const instances = lost.filter((one) => one.peer === peer).map(({ id }) => id);
    const action = { kind: 'replace', app: app.name, instances, peer } as const;
    const evidence = { instances: instances.length };
    yield { loop: 'instances', action, evidence };
  }
}

function noteRelease(log: DecisionLog, { before, app }: Change): void {
  const { rollout } = app;
  if (rollout === null || rollout.phase === before.app.rollout?.phase) return;
  if (!['live', 'back', 'failing'].includes(rollout.phase) || app.isRehearsal) return;

  const { rolledBackBy } = rollout;
  const releases = { before: before.app.live, after: rollout.to };
  const action = { kind: 'release', app: app.name, ...releases, ...(rolledBackBy && { rolledBackBy }) } as const;
  log.begin({ name: 'release', axis: 'configure' }, { action, evidence: {}, expected: {} }, 'begun', (open) => {
    if (rollout.phase === 'live') open?.update('done', { tookMs: rollout.sinceMs - rollout.beganMs });
    else open?.update('failed', { failure: rollout.reason });
  });
}

/**
 * Records that the policy allows less than is requested, when a release has begun to serve and when the policy changes.
 */
function noteLimits(control: LoopControl, { before, app }: Change): void {
  const isSeen = app.allowed === before.app.allowed && app.rollout?.phase === before.app.rollout?.phase;
  const { allowed } = app;
  if (isSeen || allowed === undefined || isRollingOut(app)) return;

  const note = (
    { name: service }: StoredService,
    resource: 'instances' | 'memory',
    most: number,
    requested: number,
  ): void => {
    const action = { kind: 'limit', app: app.name, service, resource, allowed: most } as const;
    control.record({ loop: 'instances', action, evidence: { asked: requested } });
  };

  for (const service of releaseOf(app, baseOf(app))?.services ?? []) {
    const { max } = requestedOf(app, service);
    if (countOf(app, service).max < max) note(service, 'instances', allowed.instances, max);
    if (memoryOf(app, service) < service.memoryBytes) note(service, 'memory', allowed.memoryBytes, service.memoryBytes);
  }
}
