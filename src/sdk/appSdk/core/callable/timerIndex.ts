import { type Key, keyAfter, prefixRange, type Range, text } from '../../../../foundation/base/index.ts';
import type { RowAnswer } from '../../../../store/command/index.ts';
import type { AppHost } from '../appHost.ts';
import { type RangeKeys, readPage } from './keys.ts';
import { storeRetryMs, tickMs, timerRecheckMs, timerWaitMsMax } from './limits.ts';
import { decoded } from './storedValues.ts';

export interface TimerIndexHost {
  /** Whether further components may be woken now. */
  hasRoom(): boolean;
  onDue(name: string, key: Key): void;
}

/** Wakes the components of a range whose timers are due. It keeps only the earliest time in memory. */
export class TimerIndex {
  readonly #host: AppHost;
  readonly #keys: RangeKeys;
  readonly #owner: TimerIndexHost;
  #nextMs = Number.POSITIVE_INFINITY;
  #state: 'waiting' | 'reading' | 'closed' = 'waiting';
  #cancel: () => void = () => {};

  constructor(host: AppHost, keys: RangeKeys, owner: TimerIndexHost) {
    this.#host = host;
    this.#keys = keys;
    this.#owner = owner;
    this.add(host.nowMs());
  }

  /** Notes the time of a timer that is committed. */
  add(atMs: number): void {
    if (atMs >= this.#nextMs) return;

    this.#nextMs = atMs;
    if (this.#state === 'waiting') this.#wait();
  }

  close(): void {
    this.#state = 'closed';
    this.#cancel();
  }

  #wait(): void {
    this.#state = 'waiting';
    this.#cancel();
    if (this.#nextMs === Number.POSITIVE_INFINITY) return;

    const leftMs = Math.max(0, this.#nextMs - this.#host.nowMs());
    this.#cancel = this.#host.after(Math.min(timerWaitMsMax, leftMs), () => this.#readIfDue(), leftMs);
  }

  #readIfDue(): void {
    if (this.#host.nowMs() < this.#nextMs) return this.#wait();

    this.#state = 'reading';
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.#read(prefixRange(this.#keys.dueTimers));
  }

  #read(rest: Range): void {
    if (!this.#owner.hasRoom()) return this.#readAfter(tickMs, rest);

    this.#host.call(readPage(rest), (answer) => {
      if (this.#state === 'closed') return;
      if (answer?.kind !== 'rows') return this.#readAfter(storeRetryMs, rest);

      const areAllDue = answer.rows.every((row) => this.#wakeIfDue(row));
      const last = answer.rows.at(-1);
      if (areAllDue && answer.more && last !== undefined) this.#read({ from: keyAfter(last.key), to: rest.to });
      else this.#wait();
    });
  }

  #readAfter(delayMs: number, rest: Range): void {
    this.#cancel = this.#host.after(delayMs, () => this.#read(rest));
  }

  /** Returns false for a row whose time has not come. */
  #wakeIfDue({ key, value }: RowAnswer): boolean {
    const nowMs = this.#host.nowMs();
    const atMs = this.#keys.timeOfDue(key);
    if (atMs > nowMs) {
      this.add(atMs);
      return false;
    }

    const name = decoded(text, value);
    if (name !== undefined) this.#owner.onDue(name, key);

    // The row stays until the timer has taken effect.
    this.add(nowMs + timerRecheckMs);
    return true;
  }
}
