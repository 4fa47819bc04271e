import { assert, type Bytes, copyBytes } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { type CellState, lockedResult } from '../../state/index.ts';
import { resendMs, waitingReadsMax } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { AdminResult } from './adminRequests.ts';

/** The peer that asked, and its generation. */
export interface ReadOrigin {
  readonly address: Address;
  readonly reader: string;
}

export interface Read {
  readonly id: number;
  readonly command: Bytes;
  readonly from: ReadOrigin;
  readonly sinceMs: number;
}

/** The services of the replica that waiting reads need. */
interface QuorumReadsHost {
  /** Asks the members whether this replica still leads. */
  confirm(round: number): void;
  /** Called before the answer to a read that has waited. */
  beforeAnswer(command: Bytes, from: ReadOrigin): void;
  /** The log time that an entry would get now. */
  logNowMs(): number;
  /** Advances log time. Returns the index of the entry that does it, or undefined if none can be proposed now. */
  moveTime(): number | undefined;
  /** Carries out an encoded admin request. */
  grant(command: Bytes): AdminResult;
  /** The caller waits for the next change. */
  watch(id: number, command: Bytes, from: ReadOrigin): void;
  /** Returns how long ago the read first met a lock. */
  onLocked(id: number, from: ReadOrigin): number;
  /** The keys are locked: the read waits; false if it cannot. */
  wait(id: number, command: Bytes, from: ReadOrigin): boolean;
  /** A row is damaged: this replica cannot answer any more. */
  damaged(): void;
}

/**
 * Reads that wait at a leader: for a round in which a majority confirms that it leads, or for log time to advance. All
 * waiting reads share a round, and a new read joins the next one, never the one in progress (CELL-5).
 */
export class QuorumReads {
  readonly #context: ReplicaContext;
  readonly #host: QuorumReadsHost;
  readonly #cell: string;
  #next: Read[] = [];
  #inRound: Read[] = [];
  #round = 0;
  #isUnderWay = false;
  #confirmedBy = new Set<PeerId>();
  /** When the round began, and when the members were last asked. */
  #beganMs = 0;
  #requestedMs = 0;
  /** Reads that wait until an index is applied. */
  #late: { readonly index: number; readonly read: Read }[] = [];
  byLease = 0;
  byQuorum = 0;

  constructor(context: ReplicaContext, cell: string, host: QuorumReadsHost) {
    this.#context = context;
    this.#cell = cell;
    this.#host = host;
  }

  get #count(): number {
    return this.#next.length + this.#inRound.length + this.#late.length;
  }

  /** Queues reads for the next round; false if too many wait. */
  take(reads: readonly { readonly id: number; readonly command: Bytes }[], from: ReadOrigin): boolean {
    if (this.#count + reads.length > waitingReadsMax) return false;
    const sinceMs = this.#context.world.clock.monotonicMs();
    for (const { id, command } of reads) this.#next.push({ id, command: copyBytes(command), from, sinceMs });
    return true;
  }

  /** Answers reads without a round. The caller has just checked its lease; `isStillValid` checks it again. */
  readNow(
    reads: readonly { readonly id: number; readonly command: Bytes }[],
    from: ReadOrigin,
    state: CellState,
    isStillValid: () => boolean,
  ): void {
    const nowMs = this.#host.logNowMs();
    const answers: { id: number; result: Bytes }[] = [];
    const postponed: { id: number; command: Bytes }[] = [];
    const waiting: { id: number; command: Bytes }[] = [];
    let done = 0;
    let hasAdminRequest = false;

    for (const read of reads) {
      if (this.#context.readTime.isOver()) break;

      done++;
      const result = this.#read(state, read, from, nowMs);
      if (result === 'damaged') return this.#host.damaged();

      if (result === 'needs leader') {
        // A stop-sign that is proposed for the request gives up the lease, so all of these reads wait again. A caller
        // without an answer repeats its request.
        hasAdminRequest = true;
        const adminResult = this.#host.grant(read.command);
        if (typeof adminResult !== 'string') answers.push({ id: read.id, result: adminResult });
      } else if (result === 'needs change') waiting.push(read);
      else if (result === 'needs time') postponed.push(read);
      else if (result === lockedResult && this.#host.wait(read.id, read.command, from)) continue;
      else answers.push({ id: read.id, result });
    }

    // The state has not changed since the caller's check, so a slow read may outlast the lease (CELL-6).
    if (hasAdminRequest && !isStillValid()) {
      this.take(reads, from);
      return;
    }

    this.byLease += answers.length + waiting.length;
    for (const { id, command } of waiting) this.#host.watch(id, command, from);
    if (answers.length > 0) this.#answer(from, state, answers);

    const sinceMs = this.#context.world.clock.monotonicMs();
    for (const { id, command } of postponed) this.#postpone({ id, command: copyBytes(command), from, sinceMs });
    // If too many wait, callers without an answer repeat their requests.
    if (done < reads.length) this.take(reads.slice(done), from);
  }

  /** Starts a round if reads wait and none is in progress. `others` is the number of members that must confirm. */
  beginRound(others: number, state: CellState): void {
    if (this.#isUnderWay || this.#next.length === 0) return;

    this.#inRound = this.#next;
    this.#next = [];
    this.#round++;
    this.#confirmedBy.clear();
    this.#beganMs = this.#context.world.clock.monotonicMs();
    this.#requestedMs = this.#beganMs;
    this.#isUnderWay = true;
    if (others === 0) this.#finish(state);
    else this.#host.confirm(this.#round);
  }

  onConfirmed(from: PeerId, round: number, others: number, state: CellState): void {
    if (!this.#isUnderWay || round !== this.#round) return;
    this.#confirmedBy.add(from);
    if (this.#confirmedBy.size < others) return;
    this.#finish(state);
    this.beginRound(others, state);
  }

  /** An entry was applied: answers the reads that waited for its log time. */
  applied(index: number, state: CellState): void {
    if (this.#late.length === 0 || this.#late[0]!.index > index) return;
    const due = this.#late.filter((late) => late.index <= index);
    this.#late = this.#late.filter((late) => late.index > index);
    for (const { read } of due) this.#serve(read, state, state.timeMs);
  }

  /** The ballot in which these reads waited is over. If this replica leads again, it starts a new round. */
  restartRound(): void {
    this.#next = [...this.#inRound, ...this.#late.map(({ read }) => read), ...this.#next];
    this.#inRound = [];
    this.#late = [];
    this.#isUnderWay = false;
  }

  /** Repeats the question if confirmations were lost. */
  tick(): void {
    const now = this.#context.world.clock.monotonicMs();
    if (!this.#isUnderWay || now - this.#requestedMs < resendMs) return;
    this.#requestedMs = now;
    this.#host.confirm(this.#round);
  }

  /** Redirects reads that have waited since `beforeMs` or longer: they were not executed. */
  redirectExpired(leader: Address, beforeMs: number): void {
    if (this.#count === 0) return;

    const ids = new Map<Address, number[]>();
    const isEarly = (read: Read): boolean => {
      if (read.sinceMs > beforeMs) return true;
      const { address } = read.from;
      const known = ids.get(address);
      if (known === undefined) ids.set(address, [read.id]);
      else known.push(read.id);
      return false;
    };

    this.#next = this.#next.filter(isEarly);
    this.#inRound = this.#inRound.filter(isEarly);
    this.#late = this.#late.filter(({ read }) => isEarly(read));
    if (this.#inRound.length === 0) this.#isUnderWay = false;

    for (const [from, list] of ids) {
      const { answer } = this.#context;
      answer(from, { kind: 'notLeader', cell: this.#cell, leader, session: '', sequences: [], ids: list });
    }
  }

  #finish(state: CellState): void {
    this.#isUnderWay = false;
    const reads = this.#inRound;
    this.#inRound = [];

    const nowMs = this.#host.logNowMs();
    for (const [i, read] of reads.entries()) {
      if (this.#context.readTime.isOver()) {
        this.#next = [...reads.slice(i), ...this.#next];
        return;
      }
      assert(read.sinceMs <= this.#beganMs, 'CELL-5: a read is answered by a round that began before it came');
      this.#serve(read, state, nowMs);
    }
  }

  #read(
    state: CellState,
    { id, command }: Pick<Read, 'id' | 'command'>,
    from: ReadOrigin,
    nowMs: number,
  ): ReturnType<CellState['read']> {
    const result = state.read(command, nowMs);
    const waitedMs = result === lockedResult ? this.#host.onLocked(id, from) : 0;
    return waitedMs > 0 ? state.read(command, nowMs, waitedMs) : result;
  }

  #serve(read: Read, state: CellState, nowMs: number): void {
    const result = this.#read(state, read, read.from, nowMs);
    if (result === 'damaged') return this.#host.damaged();
    if (result === 'needs time') return this.#postpone(read);
    if (result === 'needs change') return this.#host.watch(read.id, read.command, read.from);

    const answer = result === 'needs leader' ? this.#host.grant(read.command) : result;
    if (answer === 'under way') {
      this.#next.push(read);
      return;
    }

    // A caller without an answer repeats its request.
    if (answer === 'ask again') return;

    this.byQuorum++;
    this.#host.beforeAnswer(read.command, read.from);
    this.#answer(read.from, state, [{ id: read.id, result: answer }]);
  }

  #answer({ address, reader }: ReadOrigin, state: CellState, answers: readonly { id: number; result: Bytes }[]): void {
    const { index } = state.applied;
    this.#context.answer(address, { kind: 'answers', cell: this.#cell, reader, index, answers });
  }

  #postpone(read: Read): void {
    const last = this.#late.at(-1);
    const index = this.#host.moveTime() ?? last?.index;
    if (index === undefined) this.#next.push(read);
    else this.#late.push({ index, read });
  }
}
