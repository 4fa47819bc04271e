import { setTimeout as pause } from 'node:timers/promises';
import { commitMsMax, stepMs } from './limits.ts';

/** Polls as long as a client waits for a connection or a commit. Resolves with undefined if it gives up. */
export async function waitFor<T>(find: () => T | undefined, mayWait: () => boolean): Promise<T | undefined> {
  for (const endMs = performance.now() + commitMsMax; performance.now() < endMs && mayWait(); await pause(stepMs / 2)) {
    const found = find();
    if (found !== undefined) return found;
  }

  return undefined;
}
