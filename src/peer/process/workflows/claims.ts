/** OPS-4: one change of an application at a time. The claim follows from the records, so it cannot outlast its operation. */
import { setTimeout as pause } from 'node:timers/promises';
import {
  hasEnded,
  isHeldBack,
  isPreparation,
  isSettling,
  isUnprepared,
  isUnproven,
} from '../../../apps/hosting/index.ts';
import { failure, type Result } from '../../../foundation/base/index.ts';
import { mustWaitFor, type OperationReport, originOf } from '../../../management/httpApi/index.ts';
import { idOfRun, operationsOn } from './appOperations.ts';
import type { AppState } from './appState.ts';
import { waitPollMs } from './limits.ts';
import { cancellationOf, turnProblemOf } from './pendingChanges.ts';

/**
 * `start` waits for operations on data. `release` also waits for a release command. `data` also waits until a
 * deployment has ended, because that has migrated the data.
 */
export type ChangeKind = 'start' | 'release' | 'data';

/** Returns the operation for which a change must wait. */
export function claimAgainst(state: AppState, change: ChangeKind): OperationReport | undefined {
  const { name, app, placed } = state;
  const migrations = placed.runs.filter((run) => isPreparation(run) && !hasEnded(run));

  const holdsClaim = ({ id, kind, state: progress }: OperationReport): boolean => {
    if (progress !== 'running') return false;
    if (kind !== 'deployment' && kind !== 'rollback' && kind !== 'run') return true;
    if (kind === 'deployment' && isSettling(app!)) return true;
    // A live release that is only being watched has done all its work.
    if (change === 'start' || (kind === 'deployment' && isUnproven(app!))) return false;
    // UPDATE-2: another release would take the place of the undo, or have the former images.
    if (kind === 'deployment' && app!.rollout!.guard?.isExclusive && !isHeldBack(app!.rollout!)) return true;
    if (kind === 'run') return migrations.some((run) => idOfRun(name, run) === id);

    const isMigrating = isUnprepared(app!.rollout!) || migrations.some((run) => run.release === app!.rollout!.to);
    return isMigrating || (change === 'data' && kind === 'deployment');
  };

  return operationsOn(state).find(holdsClaim);
}

/** Returns why a change must wait; undefined if it need not. */
export function waitProblemOf(state: AppState, change: ChangeKind): string | undefined {
  const claim = claimAgainst(state, change);
  if (claim === undefined) return undefined;

  const advice = claim.isPastReturn
    ? 'To follow that: selfman operations follow'
    : 'To end that: selfman operations cancel';
  return `${mustWaitFor}${originOf(claim)}. ${advice} ${claim.id}`;
}

/** The same for a new release, which also waits for its turn, and may have been cancelled. */
export function releaseProblemOf(state: AppState, turn: string | undefined): string | undefined {
  const { name, pending = [] } = state;

  return (
    cancellationOf(pending, turn) ?? waitProblemOf(state, 'release') ?? turnProblemOf(name, pending, turn, Date.now())
  );
}

export interface Waiter {
  /** The client has left, so the change must not happen any more. */
  readonly left: AbortSignal;
  /** Gets the sentence that names each operation for which it waits. */
  say(text: string): Promise<void>;
  mayWait(waitedMs: number): boolean | Promise<boolean>;
}

/** Repeats a change while it must wait for another operation. */
export async function whenFree<T>(
  attempt: () => Promise<Result<T, string>>,
  waiter: Waiter,
): Promise<Result<T, string>> {
  const beganMs = performance.now();

  for (let said: string | undefined; !waiter.left.aborted; await pause(waitPollMs)) {
    const done = await attempt();
    if (done.ok || !done.error.startsWith(mustWaitFor) || !(await waiter.mayWait(performance.now() - beganMs)))
      return done;

    if (done.error !== said) await waiter.say(`Waiting for ${done.error.slice(mustWaitFor.length)}`);
    said = done.error;
  }

  return failure('the client has left');
}
