import { hasOlderPeer, type PeerInfo, type PeerVersions } from '../../../foundation/membership/index.ts';
import { levelPollMs, timeoutMs } from '../limits.ts';

interface LevelWaitHost {
  readonly versions: Pick<PeerVersions, 'level' | 'of'>;
  readonly peers: readonly PeerInfo[];
  after(delayMs: number, then: () => void): void;
}

/**
 * A new system reaches its feature level a moment after it is ready, and a restarted peer must hear of it first. Calls
 * `done` then, or as soon as waiting is useless.
 */
export function waitForLevel(level: number, host: LevelWaitHost, done: () => void, leftMs = timeoutMs): void {
  host.after(levelPollMs, () => {
    if (host.versions.level >= level || leftMs <= levelPollMs || hasOlderPeer(level, host.peers, host.versions)) done();
    else waitForLevel(level, host, done, leftMs - levelPollMs);
  });
}
