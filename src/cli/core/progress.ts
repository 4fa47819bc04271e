import { size } from './format.ts';
import { showEveryMs } from './limits.ts';

/**
 * Progress of a long command: one line that is rewritten on a terminal. Prints nothing if standard error is not a
 * terminal.
 */
export class Progress {
  readonly #verb: string;
  readonly #beganMs = performance.now();
  readonly #expectedKeys: number;
  #shownMs = 0;
  keys = 0;
  bytes = 0;

  /** `expectedKeys` is 0 if the total is not known. */
  constructor(verb: string, expectedKeys = 0) {
    this.#expectedKeys = expectedKeys;
    this.#verb = verb;
  }

  add(keys: number, bytes: number): void {
    this.keys += keys;
    this.bytes += bytes;

    const now = performance.now();
    if (!process.stderr.isTTY || now - this.#shownMs < showEveryMs) return;

    this.#shownMs = now;
    const share =
      this.#expectedKeys > 0 ? ` (${Math.min(100, Math.floor((100 * this.keys) / this.#expectedKeys))} %)` : '';
    process.stderr.write(`\r\x1b[K${this.#verb} ${this.amount}${share}, ${size(this.#perSecond())}/s`);
  }

  /** Clears the line. */
  end(): void {
    if (process.stderr.isTTY) process.stderr.write('\r\x1b[K');
  }

  get amount(): string {
    return `${this.keys} ${this.keys === 1 ? 'key' : 'keys'}, ${size(this.bytes)}`;
  }

  get seconds(): string {
    return `${((performance.now() - this.#beganMs) / 1000).toFixed(1)} s`;
  }

  #perSecond(): number {
    return (this.bytes * 1000) / Math.max(1, performance.now() - this.#beganMs);
  }
}
