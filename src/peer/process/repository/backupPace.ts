import { setTimeout as pause } from 'node:timers/promises';
import { backupRestMs, backupWorkMs } from '../core/limits.ts';

/** Returns a function to await between the steps of a backup. It leaves most of the thread to clients. */
export function backupPace(signal: AbortSignal): () => Promise<void> {
  let restedMs = performance.now();
  let last = Promise.resolve();

  const rest = async (): Promise<void> => {
    if (performance.now() - restedMs > backupWorkMs) {
      await pause(backupRestMs);
      restedMs = performance.now();
    }
    signal.throwIfAborted();
  };

  // Several cells are read at once, and take turns.
  return () => (last = last.then(rest));
}
