import { backupTurnMsMax } from './limits.ts';

/**
 * Runs the large steps of backups one after the other, which bounds their memory and scratch space. A step that takes
 * longer than its turn goes on beside the next, so that one large or hanging part cannot hold up the others.
 */
export class BackupQueue {
  #lastTurn: Promise<unknown> = Promise.resolve();

  /** Rejects at once if the signal aborts before the step has begun. */
  run<T>(signal: AbortSignal, step: () => Promise<T>): Promise<T> {
    const before = this.#lastTurn;
    const result = untilAborted(before, signal).then(step);
    this.#lastTurn = before.then(() => turnOf(result));

    return result;
  }
}

function untilAborted(turn: Promise<unknown>, signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();

    const onAbort = (): void => reject(signal.reason);
    signal.addEventListener('abort', onAbort);
    void turn.then(resolve).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

function turnOf(step: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, backupTurnMsMax).unref();
    const end = (): void => resolve(clearTimeout(timer));
    step.then(end, end);
  });
}
