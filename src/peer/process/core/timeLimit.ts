import { setTimeout as pause } from 'node:timers/promises';
import { conditionPollMs } from './limits.ts';

/** Resolves with undefined if the promise has not settled in time. */
export function withTimeLimit<T>(promise: Promise<T>, limitMs: number): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), limitMs);
  });
  return Promise.race([promise, limit]).finally(() => clearTimeout(timer));
}

/** Returns the first result that is defined; undefined after the limit. `keepsAlive`: the program may not exit meanwhile. */
export async function poll<T>(
  check: () => T | undefined | Promise<T | undefined>,
  limitMs: number,
  keepsAlive = false,
): Promise<T | undefined> {
  const endMs = performance.now() + limitMs;
  for (;;) {
    const found = await check();
    if (found !== undefined || performance.now() > endMs) return found;
    await pause(conditionPollMs, undefined, { ref: keepsAlive });
  }
}
