import { type Bytes, encodeLasting, IntMap, must, retainBytes } from '../../../foundation/base/index.ts';
import { type Address, patientClockOf } from '../../../foundation/world/index.ts';
import { type Batch, batch } from '../../command/index.ts';
import { type AppliedGroup, type CellState, earlyResult, hasScript, lockedResult } from '../../state/index.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { entriesInFlightBytesMax, entriesInFlightMax, entryBytesMax, waitingBytesMax } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { withDeclinedVotes } from './declinedVotes.ts';
import { notLeaderReply } from './redirect.ts';
import { ScriptProposals } from './scriptProposals.ts';

/**
 * Keeps the answer to an operation that met a lock: the place of its group in the entry, its session and number, and
 * the address of its router. False if that is not possible.
 */
type LockWait = (group: number, session: string, sequence: number, to: Address) => boolean;

interface Waiting {
  group: Bytes;
  readonly from: Address;
  readonly sinceMs: number;
  /** The caller has given up by then, on the patient clock. */
  readonly untilMs: number;
  isKept: boolean;
  readonly hasScript: boolean;
}

/**
 * Queues writes for the log. Groups that arrive in one turn become one entry, the number of entries in flight is
 * limited, and the rest waits for the next entry, which becomes larger.
 */
export class ProposalQueue {
  readonly #context: ReplicaContext;
  readonly #cell: string;
  readonly #scripts: ScriptProposals;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
  /** The senders of the groups in each entry in flight. */
  readonly #origins = new IntMap<readonly Address[]>();
  /** When an entry of this leader was last drafted or applied. */
  #progressMs = Number.NEGATIVE_INFINITY;
  entries = 0;
  groups = 0;
  /** Until this time the cell votes for no new transaction over several cells. */
  declinesUntilMs: number | undefined;

  constructor(context: ReplicaContext, cell: string, state: CellState) {
    this.#scripts = new ScriptProposals(state);
    this.#context = context;
    this.#cell = cell;
  }

  /** Queues a group until the end of the turn; false if the queue is full. */
  enqueue(group: Bytes, from: Address, timeoutMs: number): boolean {
    if (this.#waitingBytes + group.length > waitingBytesMax) return false;

    const sinceMs = this.#context.world.clock.monotonicMs();
    this.#waiting.push({
      group,
      from,
      sinceMs,
      untilMs: patientClockOf(this.#context.world).monotonicMs() + timeoutMs,
      isKept: false,
      hasScript: hasScript(group),
    });
    this.#waitingBytes += group.length;
    return true;
  }

  /** Runs at the end of a turn: proposes as much as there is room for, and keeps the rest. */
  flush(leadership: Leadership | undefined, acceptor: Acceptor): void {
    if (leadership?.isLeading) {
      while (this.#waiting.length > 0 && leadership.stopSign === undefined && this.#hasRoom(acceptor)) {
        this.#dropExpired();
        if (this.#waiting.length === 0) break;
        const next = this.#nextBatch();
        if (!next.some((one) => one.hasScript)) this.#propose(leadership, next);
        else if (!this.#proposeScripts(leadership, acceptor, next)) break;
      }
    }
    for (const waiting of this.#waiting) {
      if (waiting.isKept) continue;
      waiting.group = retainBytes(waiting.group);
      waiting.isKept = true;
    }
  }

  /** Proposes a batch without operations, which advances log time. */
  proposeTime(leadership: Leadership): number {
    return this.#propose(leadership, []);
  }

  /** An entry was applied here: if this replica proposed it, answers the senders of its groups. */
  applied(index: number, groups: readonly AppliedGroup[], wait: LockWait): void {
    const origins = this.#origins.get(index);
    if (origins === undefined) return;
    this.#origins.delete(index);
    this.#progressMs = this.#context.nowMs();
    groups.forEach(({ session, results }, i) => {
      const to = must(origins[i], 'a batch gave more results than it has groups');
      const isHeld = ({ sequence, result }: AppliedGroup['results'][number]): boolean =>
        result === lockedResult && wait(i, session, sequence, to);
      const free = results.some(({ result }) => result === lockedResult)
        ? results.filter((one) => !isHeld(one))
        : results;
      // The router sends the followers of a held write again with it. `early` would make it send all of them at once.
      const told = free.length < results.length ? free.filter(({ result }) => result !== earlyResult) : free;
      if (told.length > 0) this.#context.answer(to, { kind: 'results', cell: this.#cell, session, results: told });
    });
  }

  /**
   * This replica does not lead any more. Entries in flight may or may not be chosen; the callers find out when they
   * retry.
   */
  onLeadershipLost(leader: Address): void {
    const callers = new Set([...this.#origins.values()].flat());
    this.#origins.clear();
    for (const to of callers) this.#context.answer(to, { kind: 'leaderChanged', cell: this.#cell, leader });
  }

  /** Redirects callers that have waited since `beforeMs` or longer, unless the queue has moved since then. */
  sendAway(leader: Address, beforeMs: number): void {
    if (this.#progressMs > beforeMs) return;

    const late = this.#waiting.filter(({ sinceMs }) => sinceMs <= beforeMs);
    if (late.length === 0) return;
    this.#waiting = this.#waiting.filter(({ sinceMs }) => sinceMs > beforeMs);
    for (const { group, from } of late) {
      this.#waitingBytes -= group.length;
      this.redirect(group, from, leader);
    }
  }

  /** Answers that the group was not proposed, and which replica may propose it. */
  redirect(group: Bytes, from: Address, leader: Address): void {
    const message = notLeaderReply({ kind: 'forward', cell: this.#cell, timeoutMs: 0, group }, leader);
    if (message !== undefined) this.#context.answer(from, message);
  }

  #hasRoom(acceptor: Acceptor): boolean {
    const underWay = acceptor.log.end - acceptor.chosen;
    if (underWay === 0) return true;
    if (underWay >= entriesInFlightMax) return false;
    const bytes = acceptor.log.bytesFrom(acceptor.chosen + 1, entriesInFlightBytesMax);
    return bytes + Math.min(this.#waitingBytes, this.#nextBytes()) <= entriesInFlightBytesMax;
  }

  /** The maximum size of the next entry. */
  #nextBytes(): number {
    return Math.max(entryBytesMax, this.#waiting[0]?.group.length ?? 0);
  }

  /** Drops groups at the front whose callers have given up, so that they take no space in the log. */
  #dropExpired(): void {
    const now = patientClockOf(this.#context.world).monotonicMs();
    let count = 0;
    for (const { untilMs, group } of this.#waiting) {
      if (untilMs > now) break;
      this.#waitingBytes -= group.length;
      count++;
    }

    if (count === 0) return;
    this.#waiting.splice(0, count);
  }

  #nextBatch(): Waiting[] {
    let count = 0;
    let bytes = 0;
    for (const { group } of this.#waiting) {
      if (count > 0 && bytes + group.length > entryBytesMax) break;
      bytes += group.length;
      count++;
    }

    this.#waitingBytes -= bytes;
    if (count < this.#waiting.length) return this.#waiting.splice(0, count);

    const all = this.#waiting;
    this.#waiting = [];
    return all;
  }

  /** Returns false if operations are left for a later entry. They keep their place, so no script waits for ever. */
  #proposeScripts(leadership: Leadership, acceptor: Acceptor, next: readonly Waiting[]): boolean {
    const timeMs = this.#scripts.nextTimeMs(leadership.clock);
    const drafted = this.#scripts.draft(groupsOf(next), timeMs, acceptor);
    const { groups = [], rest } = drafted ?? {};
    const left = next.slice(groups.length);
    if (rest !== undefined) left.unshift({ ...next[groups.length - 1]!, group: rest });
    for (const { group } of left) this.#waitingBytes += group.length;
    if (left.length > 0) this.#waiting = [...left, ...this.#waiting];

    if (drafted !== undefined && groups.length > 0) {
      this.#progressMs = this.#context.nowMs();
      const index = this.#propose(leadership, next.slice(0, groups.length), { timeMs, groups, change: drafted.change });
      if (index > acceptor.chosen) this.#scripts.onProposed(acceptor.log.get(index), drafted);
    }

    return left.length === 0;
  }

  #propose(
    leadership: Leadership,
    waiting: readonly Waiting[],
    { timeMs, groups, change }: Batch = {
      timeMs: leadership.clock.nowMs,
      groups: groupsOf(waiting),
      change: undefined,
    },
  ): number {
    const isDeclining =
      this.declinesUntilMs !== undefined && this.#context.world.clock.monotonicMs() < this.declinesUntilMs;
    const bytes = encodeLasting(batch, {
      timeMs,
      groups: isDeclining ? groups.map((group) => withDeclinedVotes(group)) : groups,
      change,
    });
    const index = leadership.propose({ kind: 'batch', batch: bytes });
    this.#origins.set(
      index,
      waiting.map(({ from }) => from),
    );
    this.entries++;
    this.groups += waiting.length;
    return index;
  }
}

function groupsOf(waiting: readonly Waiting[]): readonly Bytes[] {
  return waiting.map(({ group }) => group);
}
