import { levelPollMs, timeoutMs } from '../limits.ts';

interface LevelWaitHost {
  /** The feature level of the system. */
  level(): number;
  /** Whether a peer is known to run a program below that level. */
  hasOlderPeer(level: number): boolean;
  after(delayMs: number, then: () => void): void;
}

/**
 * A new system reaches its feature level a moment after it is ready, and a restarted peer must hear of it first. Calls
 * `done` then, or as soon as waiting is useless.
 */
export function waitForLevel(level: number, host: LevelWaitHost, done: () => void, leftMs = timeoutMs): void {
  host.after(levelPollMs, () => {
    if (host.level() >= level || leftMs <= levelPollMs || host.hasOlderPeer(level)) done();
    else waitForLevel(level, host, done, leftMs - levelPollMs);
  });
}
