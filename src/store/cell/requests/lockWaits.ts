import { type Bytes, copyBytes } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { type CellState, lockedResult } from '../../state/index.ts';
import { lockWaitMs, lockWaitsMax } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Votes } from './declinedVotes.ts';
import type { Read, ReadOrigin } from './quorumReads.ts';
import { Starvation } from './starvation.ts';

interface LockedWrite {
  readonly session: string;
  readonly sequence: number;
  readonly command: Bytes;
  readonly to: Address;
  readonly sinceMs: number;
}

/**
 * Commands whose keys are locked by an undecided transaction wait briefly at the leader until it is decided. Otherwise
 * their callers would have to poll, and would hardly ever find a busy key free.
 */
export class LockWaits {
  readonly #context: ReplicaContext;
  readonly #cell: string;
  readonly #state: CellState;
  readonly #starvation = new Starvation();
  #reads: Read[] = [];
  #writes: LockedWrite[] = [];

  constructor(context: ReplicaContext, cell: string, state: CellState) {
    this.#context = context;
    this.#cell = cell;
    this.#state = state;
  }

  /** The votes that must give way to a command that has waited long. */
  get declinedVotes(): Votes | undefined {
    return this.#starvation.declinedVotes(this.#context.nowMs());
  }

  /** Notes that a read has met a lock. Returns how long ago it first did. */
  onLockedRead(id: number, { reader }: ReadOrigin): number {
    const nowMs = this.#context.nowMs();
    this.#starvation.onLock(reader, id, nowMs);
    return this.#starvation.waitedMs(reader, id, nowMs);
  }

  /** Keeps a read that met a lock; false if too many wait. */
  addRead(id: number, command: Bytes, from: ReadOrigin): boolean {
    if (this.#reads.length >= lockWaitsMax) return false;
    this.#reads.push({ id, command: copyBytes(command), from, sinceMs: this.#context.nowMs() });
    return true;
  }

  /**
   * Keeps the answer to a write that met a lock. The write was not executed, and its router sends it again after the
   * answer.
   */
  addWrite(session: string, sequence: number, command: Bytes, to: Address): boolean {
    this.#starvation.onLock(session, sequence, this.#context.nowMs());
    if (this.#writes.length >= lockWaitsMax) return false;
    this.#writes.push({ session, sequence, command: copyBytes(command), to, sinceMs: this.#context.nowMs() });
    return true;
  }

  /**
   * A lock has ended, in the middle of an entry. The rest of the entry may lock the same keys again, so the
   * reads are answered now. `mayRead` is called after the state was read (CELL-6).
   */
  settled(logNowMs: () => number, mayRead: () => boolean): void {
    if (this.#reads.length === 0) return;

    const nowMs = logNowMs();
    const found = this.#reads.map((read) => {
      const waitedMs = this.#starvation.waitedMs(read.from.reader, read.id, this.#context.nowMs());
      return { read, result: this.#state.read(read.command, nowMs, waitedMs) };
    });
    if (!mayRead()) return;

    this.#reads = [];
    for (const { read, result } of found) {
      if (result === lockedResult) this.#reads.push(read);
      // If the result needs more than a plain read, the router sends the read again.
      else this.#answerRead(read, typeof result === 'string' ? lockedResult : result);
    }
  }

  /** An entry was applied: answers writes whose keys are free now. */
  applied(): void {
    if (this.#writes.length > 0) this.#release(({ command }) => !this.#state.isLocked(command));
  }

  tick(): void {
    const beforeMs = this.#context.nowMs() - lockWaitMs;
    if (this.#writes.length > 0) this.#release(({ sinceMs }) => sinceMs <= beforeMs);
    const late = this.#reads.filter(({ sinceMs }) => sinceMs <= beforeMs);
    if (late.length === 0) return;
    this.#reads = this.#reads.filter(({ sinceMs }) => sinceMs > beforeMs);
    for (const read of late) this.#answerRead(read, lockedResult);
  }

  /** This replica does not lead any more. */
  end(): void {
    this.#release(() => true);
    for (const read of this.#reads.splice(0)) this.#answerRead(read, lockedResult);
  }

  #release(isDue: (write: LockedWrite) => boolean): void {
    const due = this.#writes.filter(isDue);
    if (due.length === 0) return;
    this.#writes = this.#writes.filter((write) => !due.includes(write));
    for (const { session, sequence, to } of due) {
      const results = [{ sequence, result: lockedResult }];
      this.#context.answer(to, { kind: 'results', cell: this.#cell, session, results });
    }
  }

  #answerRead({ id, from }: Read, result: Bytes): void {
    const { index } = this.#state.applied;
    const answers = [{ id, result }];
    this.#context.answer(from.address, { kind: 'answers', cell: this.#cell, reader: from.reader, index, answers });
  }
}
