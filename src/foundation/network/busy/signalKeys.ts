import { replacedKeyMs } from '../limits.ts';
import type { Secrets } from './busySignal.ts';

/**
 * The keys of the system that seal and open busy signals. A peer learns of a rotation only after its long turn, so the
 * replaced key stays valid for as long as a turn can last.
 */
export class SignalKeys {
  #current: string | undefined;
  #replaced: { readonly key: string; readonly untilMs: number } | undefined;

  /** `key`: the current key. Call this regularly, because the time of a replaced key begins at the next call. */
  update(key: string, nowMs: number): Secrets {
    if (this.#current !== undefined && key !== this.#current)
      this.#replaced = { key: this.#current, untilMs: nowMs + replacedKeyMs };
    this.#current = key;

    const replaced = this.#replaced;
    return [key, replaced !== undefined && nowMs < replaced.untilMs ? replaced.key : key];
  }
}
