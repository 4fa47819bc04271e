import { IntMap } from '../../foundation/base/index.ts';
import { type Command, isRead, unnamedOperation } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';

interface OpenCall {
  readonly isWrite: boolean;
  readonly done: (reply: Reply) => void;
}

/**
 * Calls and pauses of a program that are not finished yet. When the peer stops, all of them settle, and later ones
 * settle at once.
 */
export class OpenCalls {
  readonly #calls = new IntMap<OpenCall>();
  readonly #pauses = new Set<() => void>();
  #lastTag = 0;
  #writes = 0;
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Number of open calls that may change data. */
  get writes(): number {
    return this.#writes;
  }

  /**
   * The tag for the answer of a new call. Undefined if the peer has stopped: then `done` has already been called with a
   * refusal.
   */
  begin(command: Command, done: (reply: Reply) => void): number | undefined {
    const tag = ++this.#lastTag;
    if (this.#isOver) {
      done({ kind: 'refused', tag, reason: 'this peer has stopped' });
      return undefined;
    }

    const isWrite = !isRead(command);
    if (isWrite) this.#writes++;
    this.#calls.set(tag, { isWrite, done });
    return tag;
  }

  end(reply: Reply): void {
    const call = this.#calls.get(reply.tag);
    if (call === undefined) return;
    this.#calls.delete(reply.tag);
    if (call.isWrite) this.#writes--;
    call.done(reply);
  }

  /** Returns false if the peer has stopped. Then `done` has already been called. */
  pause(done: () => void): boolean {
    if (this.#isOver) done();
    else this.#pauses.add(done);
    return !this.#isOver;
  }

  wake(done: () => void): void {
    this.#pauses.delete(done);
    done();
  }

  /**
   * A write in progress may still be executed. Its operation id is not known here, so its outcome cannot be queried.
   */
  stop(): void {
    this.#isOver = true;
    for (const [tag, { isWrite }] of this.#calls) {
      if (isWrite) this.end({ kind: 'unknown', tag, operation: unnamedOperation });
      else this.end({ kind: 'refused', tag, reason: 'this peer is stopping' });
    }
    for (const done of this.#pauses) this.wake(done);
  }
}
