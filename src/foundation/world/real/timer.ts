import { performance } from 'node:perf_hooks';
import type { Ref } from '../../component/index.ts';
import type { Timeout, Timer } from '../index.ts';
import { coarseDelayMs, platformDelayMaxMs } from './limits.ts';

/** Reliable timers. Those of the platform fire up to a millisecond early, and even after a cancel in the same turn. */
export class RealTimer implements Timer {
  readonly #open = new Set<() => void>();

  after(delayMs: number, notify: Ref<void>): Timeout {
    const dueMs = performance.now() + delayMs;
    let isWanted = true;
    let handle: NodeJS.Timeout | undefined;
    const wake = (): void => {
      const earlyMs = dueMs - performance.now();
      if (earlyMs > 0) {
        handle = setTimeout(wake, Math.min(Math.ceil(earlyMs), platformDelayMaxMs));
        return;
      }
      this.#open.delete(cancel);
      notify.tellIf(undefined, () => isWanted);
    };

    const cancel = (): void => {
      isWanted = false;
      clearTimeout(handle);
      this.#open.delete(cancel);
    };

    this.#open.add(cancel);
    handle = setTimeout(wake, Math.min(delayMs < coarseDelayMs ? delayMs : delayMs + 1, platformDelayMaxMs));
    return { cancel };
  }

  /** Cancels all open timers. */
  close(): void {
    for (const cancel of [...this.#open]) cancel();
  }
}
