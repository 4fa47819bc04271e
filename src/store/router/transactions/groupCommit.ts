import { enclosingRange, type Key } from '../../../foundation/base/index.ts';
import { footprintOfWork, isBrief, type Work } from '../../command/index.ts';
import { contestedMax, contestedMs, jointBytesMax, jointMax, turnMs, turnPauseMs } from '../limits.ts';
import { Commit, type CommitVerdict } from './commit.ts';
import type { TransactionsHost } from './fanOut.ts';
import type { Outcomes } from './outcomes.ts';
import type { CellPlan, PlacedCommand } from './splitByCell.ts';

/** One attempt of a transaction over several cells, with the callback for its result. */
interface CommitAttempt {
  readonly work: Work;
  readonly cellPlan: CellPlan;
  readonly deadlineMs: number;
  readonly storeEpoch: number | undefined;
  /** The length of its command in bytes. */
  readonly bytes: number;
  readonly told: (verdict: CommitVerdict) => void;
}

/** Attempts that are committed together, and all keys that they touch. */
interface CommitGroup {
  readonly tries: CommitAttempt[];
  readonly keys: Set<Key>;
  bytes: number;
  /** Some of them write the same keys, one after the other. */
  hasSteps: boolean;
  /** Another coordinator had locked some of the keys. */
  wasBusy: boolean;
}

/** A key of a commit group in flight, and the attempts that wait for it. */
interface Hold {
  readonly waiting: CommitAttempt[];
}

/** Several coordinators want a key: its cells are asked in order, and the coordinators take turns. */
interface Contest {
  untilMs: number;
  /** Since when this coordinator has used the key without a pause; undefined while others do. */
  hadSinceMs: number | undefined;
}

/**
 * Group commit. Transactions over the same cells that begin in one turn are committed as one: each cell has one vote,
 * one record and one outcome for all of them, as if they were executed one right after the other. Transactions that
 * want a key of a group in flight wait for it, and form the next group. If another coordinator has locked a key,
 * nothing of the group is executed, and it is tried again.
 */
export class GroupCommit {
  readonly #host: TransactionsHost;
  readonly #outcomes: Outcomes;
  /** In the order in which they begin. */
  #commitGroups: CommitGroup[] = [];
  /** The latest group for each set of cells, store epoch and timeout: earlier ones are full. */
  readonly #open = new Map<string, CommitGroup>();
  readonly #holds = new Map<Key, Hold>();
  /** Keys that other coordinators want as well. */
  readonly #contests = new Map<Key, Contest>();

  constructor(host: TransactionsHost, outcomes: Outcomes) {
    this.#host = host;
    this.#outcomes = outcomes;
  }

  /**
   * Adds an attempt to a group that begins at the end of the turn; false if the transaction must be committed alone.
   */
  take(one: CommitAttempt): boolean {
    const keys = keysOf(one.work);
    if (keys === undefined) return false;
    const hold = this.#holdOf(keys);
    if (hold === undefined) this.#join(one, keys);
    else hold.waiting.push(one);
    return true;
  }

  #join(one: CommitAttempt, keys: readonly Key[]): void {
    const commitGroup = this.#jointFor(one, keys);
    commitGroup.hasSteps ||= keys.some((key) => commitGroup.keys.has(key));
    commitGroup.tries.push(one);
    commitGroup.bytes += one.bytes;
    for (const key of keys) commitGroup.keys.add(key);
  }

  #jointFor(one: CommitAttempt, keys: readonly Key[]): CommitGroup {
    const likeness = this.#likenessOf(one);
    const open = this.#open.get(likeness);
    if (open !== undefined && this.#hasRoom(open, one, keys)) return open;

    if (this.#commitGroups.length === 0) this.#host.atTurnEnd(() => this.#flush());
    const commitGroup: CommitGroup = { tries: [], keys: new Set(), bytes: 0, hasSteps: false, wasBusy: false };
    this.#commitGroups.push(commitGroup);
    this.#open.set(likeness, commitGroup);
    return commitGroup;
  }

  /**
   * A caller identifies its writes by the version of the transaction (TX-25). So two transactions of a group may touch
   * the same key only if the cells give each its own version, from feature level 1 on.
   */
  #hasRoom(commitGroup: CommitGroup, { bytes }: CommitAttempt, keys: readonly Key[]): boolean {
    if (commitGroup.tries.length >= jointMax || commitGroup.bytes + bytes > jointBytesMax) return false;
    return this.#host.level > 0 || !keys.some((key) => commitGroup.keys.has(key));
  }

  /**
   * The participating cells, the store epoch, and the remaining time of the caller in powers of two, so that no transaction loses more
   * than half of its time to another one.
   */
  #likenessOf({ cellPlan, deadlineMs, storeEpoch }: CommitAttempt): string {
    const patience = Math.floor(Math.log2(Math.max(1, deadlineMs - this.#host.nowMs)));
    return cellPlan.participants.reduce(
      (text, one) => `${text} ${this.#host.cellOf(one)}`,
      `${storeEpoch} ${patience}`,
    );
  }

  #holdOf(keys: Iterable<Key>): Hold | undefined {
    if (this.#holds.size === 0) return undefined;
    for (const key of keys) {
      const hold = this.#holds.get(key);
      if (hold !== undefined) return hold;
    }
    return undefined;
  }

  #flush(): void {
    const commitGroups = this.#commitGroups;
    this.#commitGroups = [];
    this.#open.clear();
    for (const commitGroup of commitGroups) this.#beginOrWait(commitGroup);
  }

  /** Another group of this turn may have taken its keys. */
  #beginOrWait(commitGroup: CommitGroup): void {
    const hold = this.#holdOf(commitGroup.keys);
    if (hold !== undefined) hold.waiting.push(...commitGroup.tries);
    else this.#begin(commitGroup);
  }

  #begin(commitGroup: CommitGroup): void {
    const { tries, keys, hasSteps } = commitGroup;
    const hold: Hold = { waiting: [] };
    for (const key of keys) this.#holds.set(key, hold);

    const { work, cellPlan, deadlineMs, storeEpoch } = tries.length === 1 ? tries[0]! : joined(tries);
    const steps = hasSteps ? tries.map((one) => one.work.commands.length) : [];
    const options = {
      work,
      cellPlan,
      deadlineMs,
      storeEpoch,
      isOrdered: this.#mustWait(keys),
      twoPhase: undefined,
      steps,
    };
    new Commit(this.#host, this.#outcomes, options, (verdict) => this.#over(commitGroup, hold, verdict)).begin();
  }

  #over(commitGroup: CommitGroup, hold: Hold, verdict: CommitVerdict): void {
    const { tries, keys, hasSteps } = commitGroup;
    const isBusy = verdict.kind === 'busy';
    if (isBusy) this.contested(keys);

    // The yes votes, or the outcome, lock these keys until the cells are told.
    if (hold.waiting.length > 0 || isBusy) this.#host.atTurnEnd(() => this.#outcomes.hurry());
    const isOver = !isBusy && this.#isTurnOver(keys);
    if (isOver) this.#host.after(turnPauseMs, () => this.#release(keys, hold));
    else this.#release(keys, hold);

    // All of them want the same keys: now they wait in order. Other groups are split, so that a conflict delays only
    // the transaction that has it.
    if (isBusy && !commitGroup.wasBusy && (hasSteps || tries.length === 1)) {
      commitGroup.wasBusy = true;
      this.#host.atTurnEnd(() => this.#beginOrWait(commitGroup));
    } else tell(commitGroup, verdict);
  }

  #release(keys: Iterable<Key>, hold: Hold): void {
    for (const key of keys) if (this.#holds.get(key) === hold) this.#holds.delete(key);
    for (const one of hold.waiting.splice(0)) this.take(one);
  }

  /** A transaction on these keys met a lock of another coordinator. */
  contested(keys: Iterable<Key>): void {
    if (this.#contests.size > contestedMax) this.#contests.clear();
    const now = this.#host.nowMs;
    for (const key of keys) this.#contests.set(key, { untilMs: now + contestedMs, hadSinceMs: undefined });
  }

  /**
   * Whether others may hold the keys: then the cells are asked in order. Right after a transaction of this coordinator
   * they are free.
   */
  #mustWait(keys: Iterable<Key>): boolean {
    if (this.#contests.size === 0) return false;
    const now = this.#host.nowMs;
    for (const key of keys) {
      const contest = this.#contests.get(key);
      if (contest !== undefined && contest.untilMs > now && contest.hadSinceMs === undefined) return true;
    }
    return false;
  }

  /** Whether others should get the keys now, because this coordinator has used them for long enough. */
  #isTurnOver(keys: Iterable<Key>): boolean {
    if (this.#contests.size === 0) return false;

    const now = this.#host.nowMs;
    let isOver = false;
    for (const key of keys) {
      const contest = this.#contests.get(key);
      if (contest === undefined || contest.untilMs <= now) continue;
      contest.hadSinceMs ??= now;
      if (now - contest.hadSinceMs < turnMs) continue;
      contest.hadSinceMs = undefined;
      isOver = true;
    }

    return isOver;
  }
}

/**
 * The keys that a transaction touches. Undefined if it cannot join a group: it touches other data too, it can fail for
 * another reason than a lock, or its answers may be long, while each cell answers the whole group in one message.
 */
function keysOf(work: Work): readonly Key[] | undefined {
  if (work.checks.length > 0 || !work.commands.every(isBrief)) return undefined;
  const { reads, ranges, writes, clears } = footprintOfWork(work);
  if (clears || ranges.length > 0) return undefined;
  return reads.length === 0 ? writes : [...reads, ...writes];
}

function joined(tries: readonly CommitAttempt[]): Omit<CommitAttempt, 'told' | 'bytes'> {
  const commands = tries.flatMap(({ work }) => work.commands);
  const parts = tries[0]!.cellPlan.parts.map((_, index) => {
    const pieces = [tries.map(({ cellPlan }) => cellPlan.participants[index]!).reduce(enclosingRange)];
    return { pieces, checks: [], ranges: [], commands: commandsAt(tries, index) };
  });
  return {
    work: { checks: [], ranges: [], commands },
    cellPlan: { participants: parts.map(({ pieces }) => pieces[0]!), parts },
    deadlineMs: Math.min(...tries.map(({ deadlineMs }) => deadlineMs)),
    storeEpoch: tries[0]!.storeEpoch,
  };
}

/** The commands of all attempts for one of the cells. */
function commandsAt(tries: readonly CommitAttempt[], index: number): PlacedCommand[] {
  const commands: PlacedCommand[] = [];
  let before = 0;
  for (const { work, cellPlan } of tries) {
    for (const { place, command } of cellPlan.parts[index]!.commands) commands.push({ place: before + place, command });
    before += work.commands.length;
  }
  return commands;
}

function tell({ tries, hasSteps }: CommitGroup, verdict: CommitVerdict): void {
  // The group was too large for a cell, or one of its transactions has failed: each is tried alone next.
  const mayPassAlone = verdict.kind === 'failed' || (verdict.kind === 'refused' && verdict.blockedBy === 'apart');
  const said: CommitVerdict = tries.length > 1 && mayPassAlone ? { kind: 'busy' } : verdict;
  let at = 0;
  tries.forEach(({ work, told }, i) => {
    const end = at + work.commands.length;
    if (said.kind !== 'committed') told(said);
    else told({ ...said, version: said.version + (hasSteps ? i : 0), answers: said.answers.slice(at, end) });
    at = end;
  });
}
