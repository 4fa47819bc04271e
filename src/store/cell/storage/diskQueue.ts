import type { JournalPosition } from '../../../foundation/world/index.ts';

interface Waiting {
  readonly upTo: number;
  readonly then: () => void;
}

/** Callbacks that wait for the disk, in the order of the writes: appends and commits both finish in order. */
export class DiskQueue {
  #appends: Waiting[] = [];
  #commits: Waiting[] = [];

  whenDurable(position: JournalPosition, then: () => void): void {
    this.#appends.push({ upTo: position, then });
  }

  whenCommitted(ticket: number, then: () => void): void {
    this.#commits.push({ upTo: ticket, then });
  }

  durable(upTo: JournalPosition): void {
    this.#appends = release(this.#appends, upTo);
  }

  committed(ticket: number): void {
    this.#commits = release(this.#commits, ticket);
  }
}

/** Runs the callbacks that are due. They may add new ones at the end, which are kept. */
function release(waiting: Waiting[], upTo: number): Waiting[] {
  let count = 0;
  while (count < waiting.length && waiting[count]!.upTo <= upTo) waiting[count++]!.then();
  return count === 0 ? waiting : waiting.slice(count);
}
