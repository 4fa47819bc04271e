/** Derives the state of a commit's deployment from the records of its application, so that it outlives its peer. */
import { cancelledEnding } from '../../../management/httpApi/index.ts';
import { type App, releaseOf } from '../app.ts';
import { isSettling } from '../points/guard.ts';
import { isUnproven } from '../rollout/probation.ts';
import { attemptTriesMax } from './limits.ts';
import type { Attempt } from './source.ts';

/** The pending change of an attempt. `lost`: it has neither a peer nor a cancellation. */
export type TurnState =
  | { readonly kind: 'running' | 'lost' }
  | { readonly kind: 'cancelled'; readonly problem: string; readonly isPostponed?: true | undefined };

/** Returns the attempt in its present state. An interrupted one stays `building` until its next try. */
export function settledAttempt(attempt: Attempt, app: App | undefined, turn: TurnState): Attempt {
  if (attempt.release !== undefined) return afterRelease({ ...attempt, release: attempt.release }, app);
  if (attempt.isPostponed && isOverruled(attempt, app)) return { ...attempt, isPostponed: undefined };
  if (attempt.state !== 'building' || turn.kind === 'running') return attempt;

  if (turn.kind === 'cancelled') {
    const isPostponed = isOverruled(attempt, app) ? undefined : turn.isPostponed;
    return { ...ended(attempt, 'cancelled', turn.problem), isPostponed };
  }

  // Its peer may have ended between the release and the note of it.
  const own = deployedSince(attempt, app).find(({ commit }) => commit?.hash === attempt.commit.hash);
  if (own !== undefined) return afterRelease({ ...attempt, release: own.number }, app);

  if (isOverruled(attempt, app)) return ended(attempt, 'cancelled', replacementIn(app!));

  return attempt.tries < attemptTriesMax ? attempt : ended(attempt, 'failed', interruptionsOf(attempt));
}

/** SOURCE-2: an operator has chosen a release since the commit was seen, and a further try would undo that. */
function isOverruled(attempt: Attempt, app: App | undefined): boolean {
  const isRolledBack = app?.rollout?.rolledBackBy !== undefined && app.rollout.beganMs !== attempt.afterRolloutMs;

  return isRolledBack || deployedSince(attempt, app).length > 0;
}

/** After a removal the numbers begin at 1 again, so the time counts too. */
function deployedSince({ afterRelease, afterReleaseMs }: Attempt, app: App | undefined): App['releases'] {
  const later = app?.releases.filter(({ number, atMs }) => number > afterRelease || atMs > afterReleaseMs) ?? [];

  return later.filter(({ cause }) => cause === 'deployment');
}

function interruptionsOf({ tries, problem }: Attempt): string {
  return `it was interrupted ${tries} times${problem === undefined ? '' : `, last because ${problem}`}`;
}

function afterRelease(attempt: Attempt & { readonly release: number }, app: App | undefined): Attempt {
  const { state, release, commit } = attempt;
  const isOpen = state === 'building' || state === 'rolling-out';
  if (!app?.rollout) return isOpen ? ended(attempt, 'cancelled', 'its application was removed or restored') : attempt;

  const { rollout, live } = app;
  const hasCommit = (number: number): boolean =>
    number >= release && releaseOf(app, number)?.commit?.hash === commit.hash;

  if (rollout.undone !== undefined && hasCommit(rollout.undone.release))
    return ended(attempt, 'failed', `v${rollout.undone.release} was taken back: ${rollout.undone.reason}`);
  if (state === 'live') return attempt;

  const crash = rollout.probation?.crash;
  if (hasCommit(live) && crash !== undefined) return ended(attempt, 'failed', `v${live} crashes: ${crash}`);
  if (hasCommit(live) && isUnproven(app))
    return { ...attempt, state: 'rolling-out', release: live, problem: undefined };

  // A new secret may have given a failing release what it lacked.
  if (hasCommit(live)) return { ...attempt, state: 'live', release: live, problem: undefined };
  if (!isOpen) return attempt;
  if (releaseOf(app, release)?.wasLive) return { ...attempt, state: 'live' };

  if (!hasCommit(rollout.to)) return ended(attempt, 'cancelled', replacementIn(app));
  if (isSettling(app) || (rollout.phase !== 'back' && rollout.phase !== 'failing'))
    return { ...attempt, state: 'rolling-out', release: rollout.to, problem: undefined };

  const failure = rollout.phase === 'back' ? 'was taken back' : 'does not start';
  return rollout.reason.endsWith(cancelledEnding)
    ? ended(attempt, 'cancelled', rollout.reason)
    : ended(attempt, 'failed', `v${rollout.to} ${failure}: ${rollout.reason}`);
}

function replacementIn({ rollout }: App): string {
  if (rollout === null) return 'its application was restored';

  const { to, rolledBackBy } = rollout;
  return rolledBackBy === undefined ? `v${to} has replaced it` : `${rolledBackBy} rolled back to v${to}`;
}

function ended(attempt: Attempt, state: 'failed' | 'cancelled', problem: string): Attempt {
  return { ...attempt, state, problem };
}
