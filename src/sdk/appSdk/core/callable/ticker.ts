import type { AppHost } from '../appHost.ts';
import { failurePauseMs, failurePauseMsMax, tickMs } from './limits.ts';

/** Returns a function that starts calling `tick` periodically, until that returns false. An idle instance has no timer. */
export function ticker(host: AppHost, tick: () => boolean): () => void {
  let isTicking = false;

  const start = (): void => {
    if (isTicking) return;

    isTicking = true;
    host.after(tickMs, () => {
      isTicking = false;
      if (tick()) start();
    });
  };

  return start;
}

/** Returns the pause before a timer or a message is tried again, in milliseconds. */
export function pauseAfter(failures: number): number {
  return Math.min(failurePauseMsMax, failurePauseMs * 2 ** (failures - 1));
}
