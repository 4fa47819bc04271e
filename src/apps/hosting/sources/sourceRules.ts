/** The rules of the loop that compares a branch, and the open pull requests, with what was deployed. */
import { isDeploying, lastRealOf, shortHashOf } from '../../../management/httpApi/index.ts';
import { type App, releaseOf } from '../app.ts';
import { removalOf } from '../removal.ts';
import { settledAttempt, type TurnState } from './attemptOutcome.ts';
import { branchAttemptsKept, previewAttemptsKept } from './limits.ts';
import {
  type Attempt,
  environmentOfPull,
  isPull,
  type PullTarget,
  type Source,
  type Target,
  withTargets,
} from './source.ts';

/** The records of the application of a target. */
export interface TargetState {
  readonly app: App | undefined;
  /** The state of the pending change of its last attempt. */
  readonly turn: TurnState;
  /** The data of a former preview of its name is being deleted. */
  readonly isEnding: boolean;
  /** Its last attempt has begun within the life of a preview. */
  readonly isRecent: boolean;
}

/** By the names of the applications. */
export type TargetStates = ReadonlyMap<string, TargetState>;

export type OpenPull = Pick<PullTarget, 'number' | 'title' | 'branch'>;

/** The result of a check of the repository. */
export interface BranchState {
  readonly heads: ReadonlyMap<string, string>;
  /** Undefined if they could not be read: a preview never goes for lack of an answer. */
  readonly pulls: readonly OpenPull[] | undefined;
}

/** Brings the attempts up to date. Only the last one of a target that was not skipped can still change. */
export function settledSource(source: Source, states: TargetStates): Source {
  const settled = withTargets(source, (target) => {
    const { app, turn } = states.get(target.app)!;
    const last = lastRealOf(target.attempts);

    return { ...target, attempts: target.attempts.map((one) => (one === last ? settledAttempt(one, app, turn) : one)) };
  });

  // A request means that the options may be newer than those of the release.
  const hasNewRelease = settled.main.attempts.at(-1)?.release !== source.main.attempts.at(-1)?.release;
  const areOptionsApplied = hasNewRelease && !source.main.isRequested;
  const options = areOptionsApplied
    ? { ...source.options, domains: undefined, dropsVariables: undefined }
    : source.options;

  // Only an application that exists can be stopped or removed, also if no pass has seen it.
  const isNewlyPostponed = settled.main.attempts.at(-1)?.isPostponed && !source.main.attempts.at(-1)?.isPostponed;
  const noted: Source = {
    ...settled,
    ...(hasReleases(source, states) && { hasReleased: true }),
    ...((exists(source, states) || isNewlyPostponed) && { hasExisted: true }),
  };

  const wantsPreviews = Boolean(source.previewsMax) && !source.isEnding && !isRemoved(noted, states);
  const pulls = wantsPreviews ? settled.pulls : settled.pulls.map(closed);

  return { ...noted, options, pulls };
}

function exists({ main }: Source, states: TargetStates): boolean {
  const { app } = states.get(main.app)!;

  return app !== undefined && removalOf(app) === undefined;
}

function hasReleases({ main }: Source, states: TargetStates): boolean {
  return Boolean(states.get(main.app)!.app?.releases.length);
}

function withLast<T extends Target>(target: T, attempt: Attempt): T {
  return { ...target, attempts: [...target.attempts.slice(0, -1), attempt] };
}

function closed(pull: PullTarget): PullTarget {
  return { ...pull, isClosed: true };
}

/** SOURCE-3: a push never brings a removed application back. */
export function isRemoved(source: Source, states: TargetStates): boolean {
  if (source.hasReleased) return !hasReleases(source, states);

  return source.hasExisted === true && !exists(source, states);
}

/**
 * Stores the heads and the open pull requests. SOURCE-4: a pull request counts only with a branch of the repository
 * itself, and that branch gives its commit.
 */
export function withCheck(source: Source, { heads, pulls }: BranchState): Source {
  const main = { ...source.main, head: heads.get(source.main.branch) };
  if (pulls === undefined) return { ...source, main };

  const open = pulls.filter(({ branch }) => heads.has(branch));
  const isOpen = ({ number }: PullTarget): boolean => open.some((pull) => pull.number === number);
  const present = open.map((pull): PullTarget => {
    const known = source.pulls.find(({ number }) => number === pull.number);
    const fresh = { app: `${main.app}-${environmentOfPull(pull.number)}`, attempts: [] };

    // One that was opened again begins anew when its former preview is gone.
    return known?.isClosed ? known : { ...(known ?? fresh), ...pull, head: heads.get(pull.branch) };
  });

  const gone = source.pulls.filter((pull) => !isOpen(pull)).map(closed);
  return { ...source, main, pulls: [...present, ...gone].sort((a, b) => b.number - a.number) };
}

/** Returns the targets that need a try now: the branch first, then the newest pull requests that have room. */
export function dueTargetsOf(source: Source, states: TargetStates): readonly Target[] {
  if (source.isEnding || source.isPaused || isRemoved(source, states)) return [];

  const isDue = (target: Target): boolean => needsTry(target, states.get(target.app)!);
  const hasPlace = (pull: PullTarget): boolean => holdsPlace(pull, states.get(pull.app)!);

  const open = source.pulls.filter(({ isClosed }) => !isClosed);
  const room = Math.max(0, (source.previewsMax ?? 0) - source.pulls.filter(hasPlace).length);
  const newcomers = open.filter((pull) => !hasPlace(pull) && isDue(pull)).slice(0, room);

  return [source.main, ...open.filter(hasPlace), ...newcomers].filter(isDue);
}

/** A failed one keeps its place too. Otherwise all old pull requests of a repository could be tried in a row. */
export function holdsPlace({ attempts }: PullTarget, { app, isRecent }: TargetState): boolean {
  const state = attempts.at(-1)?.state;

  return app?.expiresMs !== undefined || state === 'building' || (state === 'failed' && isRecent);
}

/** SOURCE-1, SOURCE-2: each new head is deployed once. So a rollback stays until the branch moves. */
function needsTry({ head, attempts, isRequested }: Target, { app, turn, isEnding }: TargetState): boolean {
  const last = attempts.at(-1);
  if (head === undefined || isEnding || app?.isStopped) return false;
  if (last === undefined) return true;
  if (isDeploying(last)) return last.state === 'building' && turn.kind === 'lost';

  return isRequested === true || last.isPostponed === true || last.commit.hash !== head;
}

/** Adds an attempt for the head of a target, or repeats the interrupted one. */
export function withNextTry(
  source: Source,
  { app: name }: Target,
  { app, turn, nowMs }: { readonly app: App | undefined; readonly turn: string; readonly nowMs: number },
): Source {
  const releases = app?.releases ?? [];
  const start = {
    turn,
    afterRelease: Math.max(0, ...releases.map(({ number }) => number)),
    afterReleaseMs: Math.max(0, ...releases.map(({ atMs }) => atMs)),
    afterRolloutMs: app?.rollout?.beganMs,
  };
  let { count } = source;

  const next = withTargets(source, (target) => {
    if (target.app !== name) return target;

    const last = target.attempts.at(-1);
    const isInterrupted = last?.state === 'building';
    if (isInterrupted && last.commit.hash === target.head && !target.isRequested)
      return withLast(target, { ...last, ...start, tries: last.tries + 1 });

    const replaced = { state: 'cancelled', problem: 'a later deployment has replaced it' } as const;
    const earlier = isInterrupted ? withLast(target, { ...last, ...replaced }).attempts : target.attempts;
    const commit = { hash: target.head! };
    const attempt = { ...start, number: ++count, commit, state: 'building', beganMs: nowMs, tries: 1 } as const;
    const unchangedTree = target.isRequested || !app?.live ? undefined : deployedTreeOf(lastRealOf(target.attempts));
    const kept = isPull(target) ? previewAttemptsKept : branchAttemptsKept;
    const attempts = [...keptOf(earlier, kept - 1), { ...attempt, unchangedTree, consent: target.consent }];

    return { ...target, isRequested: undefined, consent: undefined, attempts };
  });

  return { ...next, count };
}

/** Skipped commits never displace the last real deployment. */
function keptOf(attempts: readonly Attempt[], count: number): readonly Attempt[] {
  const real = lastRealOf(attempts);
  const newest = attempts.slice(-count);

  return real === undefined || newest.includes(real) ? newest : [real, ...newest.slice(1)];
}

/** It also counts after a rollback: a commit in another folder must not bring the rejected files back. */
function deployedTreeOf(attempt: Attempt | undefined): string | undefined {
  return attempt?.state === 'live' ? attempt.tree : undefined;
}

/** Returns why the head of the branch does not run, if no deployment says that. */
export function holdOf(source: Source, states: TargetStates): string | undefined {
  const { app: name, attempts, head } = source.main;
  const { app } = states.get(name)!;
  if (source.isEnding) return 'it is no longer followed';
  if (isRemoved(source, states)) return `${name} is removed`;
  if (source.isPaused) return `it comes from a backup. To go on, run: selfman git follow ${name}`;
  if (app?.isStopped) return `${name} is stopped`;

  const last = attempts.at(-1);
  const deployed = lastRealOf(attempts);
  if (app === undefined || last?.commit.hash !== head || deployed?.state !== 'live') return undefined;

  const live = releaseOf(app, app.live)?.commit;
  return live?.hash === deployed.commit.hash && !live.hasChanges
    ? undefined
    : `v${app.live} serves in place of ${shortHashOf(deployed.commit.hash)}, so it waits for a new commit`;
}
