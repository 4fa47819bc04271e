import { onceStopMs } from '../hosting/index.ts';
import { suspensionPollMs } from './limits.ts';
import { isStopped } from './machine/index.ts';

/**
 * OPS-3: a peer that a signal has suspended cannot end its runs, and the others give them up. Calls `onSuspended` once
 * for each suspension that lasts as long as a peer keeps its runs without the store.
 */
export function watchPeer(onSuspended: () => void): void {
  const pollsMax = onceStopMs / suspensionPollMs;
  let polls = 0;

  setInterval(() => {
    polls = isStopped(process.ppid) ? polls + 1 : 0;
    if (polls === pollsMax) onSuspended();
  }, suspensionPollMs).unref();
}
