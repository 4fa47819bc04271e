import type { Key } from '../../../foundation/base/index.ts';
import { turnsMax } from '../limits.ts';

interface Entry {
  readonly keys: readonly Key[];
  readonly begin: () => void;
}

interface TurnsHost {
  after(delayMs: number, run: () => void): void;
}

/** Calls of one peer that read a key and then write it would conflict with each other, so they take turns. */
export class Turns {
  readonly #host: TurnsHost;
  #waiting: Entry[] = [];
  readonly #taken = new Set<Key>();
  #running = 0;

  constructor(host: TurnsHost) {
    this.#host = host;
  }

  /** Calls `begin` when no other call has one of the keys. The caller must then `end` its turn. */
  take(keys: readonly Key[], begin: () => void): void {
    if (this.#waiting.some((other) => other.keys[0] === keys[0])) this.#waiting.push({ keys, begin });
    else this.#offer({ keys, begin });
  }

  end(keys: readonly Key[]): void {
    this.#running--;
    for (const key of keys) this.#taken.delete(key);

    // A call may end as it begins, and the stack must not grow with the queue.
    if (this.#waiting.length > 0) this.#host.after(0, () => this.#startWaiting());
  }

  #startWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const entry of waiting) this.#offer(entry);
  }

  #offer(entry: Entry): void {
    if (this.#running >= turnsMax || entry.keys.some((key) => this.#taken.has(key))) {
      this.#waiting.push(entry);
      return;
    }

    this.#running++;
    for (const key of entry.keys) this.#taken.add(key);
    entry.begin();
  }
}
