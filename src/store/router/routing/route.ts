import { type Bytes, encode, IntMap } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { CellHint } from '../../cell/index.ts';
import { groupBytesMax, type Operation, operationGroup, type RequestMessage } from '../../command/index.ts';
import { busyUnknownKeepMs, groupOperationsMax, keptResultsMax, unknownKeepMs, unknownsMax } from '../limits.ts';
import { CallOrders } from '../ordering/callOrders.ts';
import { type Pending, silenceMs } from '../pending.ts';

/**
 * The route to one cell: the peer to ask, and the calls that wait for an answer. Writes are numbered within a session,
 * which is opened before any of them is sent. So a cell that does not know the session has forgotten it, and never sees
 * it for the first time with a write. Results of writes below the lowest open number may be forgotten.
 */
export class Route {
  hint: CellHint;
  version: number;
  /** The peer that is asked now: the leader as last heard, or a member to try. */
  target: Address;
  session: string;
  /** The name under which reads are sent, for the lifetime of this route. */
  readonly reader: string;
  isOpen = false;
  /** An opening is in progress. There is only one at a time, because a failed one ends the session. */
  isOpening = false;
  lastUsedMs = 0;
  /** When a leader of the cell last sent results. */
  answeredMs = Number.NEGATIVE_INFINITY;
  /** The cell has too many sessions: it is not asked for another one before this time. */
  refusedUntilMs = 0;
  /** How far log time is ahead of the clock here, if the cell has reported it. */
  aheadMs = 0;
  /** Writes that wait for the session to be open. */
  unopened: Pending[] = [];
  readonly writes = new IntMap<Pending>();
  readonly reads = new IntMap<Pending>();
  /** The numbers of the gets that wait for the leader's index, by the number of that request. */
  readonly indexBatches = new IntMap<readonly number[]>();
  /** No such request is sent before this time. */
  readIndexFromMs = 0;
  readonly orders = new CallOrders();
  #unknown: { readonly sequence: number; readonly sinceMs: number }[] = [];
  #nextMember = 0;
  /** Whether the current target has answered since it became the target. */
  hasAnswered = false;
  /** The last target that did not answer: it is avoided while other members may know more. */
  #silent: Address = '';
  #next = 1;
  /** All writes with lower numbers are finished. */
  #openFrom = 1;

  constructor(hint: CellHint, version: number, session: string) {
    this.hint = hint;
    this.version = version;
    this.target = hint.leaderAddress;
    this.session = session;
    this.reader = session;
  }

  get isIdle(): boolean {
    return this.reads.size + this.writes.size + this.unopened.length === 0;
  }

  /** Adds a call under the next number of the session. */
  assignSequence(pending: Pending): number {
    const sequence = this.#next++;
    pending.after = this.orders.begin(pending.call.connectionOrder, sequence, pending.isRead);
    (pending.isRead ? this.reads : this.writes).set(sequence, pending);
    return sequence;
  }

  /** Gives a read a new number, which is returned, because an answer to the old one would be too old. */
  renumber(id: number, pending: Pending): number {
    const next = this.#next++;
    this.orders.renumber(pending.call.connectionOrder, id, next);
    this.reads.delete(id);
    this.reads.set(next, pending);
    return next;
  }

  /** Removes the unanswered reads of an order, and returns them in that order. */
  takeReads(order: number): Pending[] {
    return this.orders.takeReads(order).map((id) => {
      const pending = this.reads.get(id)!;
      this.reads.delete(id);
      return pending;
    });
  }

  /** Lets gets wait for a request for the leader's index. Returns the number of that request. */
  holdForIndex(ids: readonly number[], nowMs: number): number {
    for (const id of ids) this.#markSent(this.reads.get(id)!, nowMs);
    this.indexBatches.set(this.#next, ids);
    return this.#next++;
  }

  /** Removes a request for the leader's index, and returns its gets; undefined for the number of another read. */
  takeIndexBatch(id: number): readonly number[] | undefined {
    const ids = this.indexBatches.get(id);
    this.indexBatches.delete(id);
    return ids;
  }

  /** Removes requests for the leader's index that were lost, once their gets have ended in another way. */
  dropEndedIndexBatches(): void {
    for (const [id, gets] of this.indexBatches)
      if (!gets.some((get) => this.reads.has(get))) this.indexBatches.delete(id);
  }

  /** Switches to another session. Returns the calls that were in flight in the old one, with their numbers. */
  resetSession(session: string): [number, Pending][] {
    const underWay = [...this.writes];
    for (const [sequence, { call }] of underWay) this.orders.end(call.connectionOrder, sequence, false);
    this.writes.clear();
    this.#unknown = [];
    this.session = session;
    this.isOpen = false;
    return underWay;
  }

  /**
   * The cell was merged into another one, which knows the outcomes of the writes that are open here, by their names.
   */
  redirect(hint: CellHint, version: number): void {
    this.learn(hint, version);
    this.isOpen = false;
    for (const pending of this.writes.values()) pending.sentMs = Number.NEGATIVE_INFINITY;
  }

  learn(hint: CellHint, version: number): void {
    this.hint = hint;
    this.version = version;
    this.target = hint.leaderAddress;
    this.#silent = '';
    this.hasAnswered = false;
  }

  /**
   * The leader does not answer: another member may lead by now, or know the leader. The old one is tried again if there
   * is no other.
   */
  tryNextMember(): void {
    if (!this.hasAnswered) this.#silent = this.target;
    const known = new Set([...this.hint.members.map(({ address }) => address), this.hint.leaderAddress]);
    known.delete(this.#silent);
    if (known.size === 0) return;

    this.#nextMember = (this.#nextMember + 1) % known.size;
    this.target = [...known][this.#nextMember]!;
    this.hasAnswered = false;
  }

  /** A write and the open writes that it must follow. */
  *dependencies(sequence: number): Iterable<number> {
    for (let at = sequence; at > 0;) {
      const pending = this.writes.get(at);
      if (pending === undefined) return;
      yield at;
      at = pending.after;
    }
  }

  /** Whether the write, or one that it must follow, waits for another cell or for a transaction. */
  isKept(sequence: number): boolean {
    for (const one of this.dependencies(sequence)) {
      const { isMoved, isWaitingForLock: isHeld } = this.writes.get(one)!;
      if (isMoved || isHeld) return true;
    }
    return false;
  }

  /** Removes calls whose timeout passed before the session was open. */
  takeUnopened(nowMs: number): readonly Pending[] {
    const late = this.unopened.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.unopened = this.unopened.filter(({ deadlineMs }) => deadlineMs > nowMs);
    return late;
  }

  /** The numbers of calls whose answer takes longer than a living leader needs. */
  overdue(nowMs: number): { readonly writes: readonly number[]; readonly reads: readonly number[] } {
    const isOverdue = ([, pending]: [number, Pending]): boolean =>
      !pending.isMoved && !pending.isWaitingForLock && nowMs - pending.sentMs >= silenceMs(pending);
    const of = (calls: IntMap<Pending>): number[] => [...calls].filter(isOverdue).map(([id]) => id);
    return { writes: of(this.writes), reads: of(this.reads) };
  }

  /** The client may still ask for the outcome of this operation, so the cell must keep its result. */
  keepUnknown(sequence: number, nowMs: number): void {
    this.#unknown.push({ sequence, sinceMs: nowMs });
    if (this.#unknown.length > unknownsMax) this.#unknown.shift();
  }

  /** Packs writes into groups that fit a message. A group has one store epoch. */
  writeMessages(sequences: Iterable<number>, nowMs: number): RequestMessage[] {
    const byEpoch = new Map<number | undefined, number[]>();
    for (const sequence of sequences) {
      const storeEpoch = this.writes.get(sequence)?.call.storeEpoch;
      const alike = byEpoch.get(storeEpoch);
      if (alike === undefined) byEpoch.set(storeEpoch, [sequence]);
      else alike.push(sequence);
    }

    const messages: RequestMessage[] = [];
    for (const [storeEpoch, alike] of byEpoch) messages.push(...this.#messagesOfEpoch(alike, storeEpoch, nowMs));

    return messages;
  }

  #messagesOfEpoch(sequences: readonly number[], storeEpoch: number | undefined, nowMs: number): RequestMessage[] {
    const acknowledgedBelow = this.#acknowledgedBelow(nowMs);
    const messages: RequestMessage[] = [];
    let operations: Operation[] = [];
    let size = 0;
    let untilMs = 0;

    const flush = (): void => {
      if (operations.length === 0) return;

      const group = encode(operationGroup, { session: this.session, acknowledgedBelow, operations, storeEpoch });
      const timeoutMs = Math.max(0, Math.ceil(untilMs - nowMs));
      messages.push({ kind: 'forward', cell: this.hint.cell, timeoutMs, group });
      operations = [];
      size = 0;
      untilMs = 0;
    };

    for (const sequence of sequences) {
      const pending = this.writes.get(sequence);
      if (pending === undefined || pending.isMoved) continue;

      if (size + pending.command.length > groupBytesMax || operations.length >= groupOperationsMax) flush();
      // The write that it followed was given up. That one may still be executed, but is not waited for any more: this
      // write follows the one before it instead.
      if (pending.after > 0 && !this.writes.has(pending.after))
        pending.after = this.orders.before(pending.call.connectionOrder, sequence);
      operations.push({ sequence, after: pending.after, command: pending.command });
      size += pending.command.length;
      untilMs = Math.max(untilMs, pending.deadlineMs);
      this.#markSent(pending, nowMs);
    }

    flush();
    return messages;
  }

  readMessage(ids: Iterable<number>, nowMs: number): RequestMessage | undefined {
    const reads: { id: number; command: Bytes }[] = [];
    for (const id of ids) {
      const pending = this.reads.get(id);
      if (pending === undefined || pending.isMoved) continue;
      reads.push({ id, command: pending.command });
      this.#markSent(pending, nowMs);
    }
    return reads.length === 0 ? undefined : { kind: 'read', cell: this.hint.cell, reader: this.reader, reads };
  }

  #markSent(pending: Pending, nowMs: number): void {
    pending.sends++;
    pending.sentMs = nowMs;
    pending.sentTo = this.target;
    pending.version = this.version;
  }

  #acknowledgedBelow(nowMs: number): number {
    // Numbers only grow, so the search continues where it last ended.
    while (this.#openFrom < this.#next && !this.writes.has(this.#openFrom)) this.#openFrom++;
    // With each unknown outcome the cell keeps all later results, so it is kept for a shorter time if these are many.
    this.#unknown = this.#unknown.filter(({ sequence, sinceMs }) => {
      const keepMs = this.#openFrom - sequence > keptResultsMax ? busyUnknownKeepMs : unknownKeepMs;
      return nowMs - sinceMs < keepMs;
    });

    let lowest = this.#openFrom;
    for (const { sequence } of this.#unknown) lowest = Math.min(lowest, sequence);
    return lowest;
  }
}
