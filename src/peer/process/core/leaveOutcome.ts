import { processOf, type View } from '../../../foundation/membership/index.ts';

/** Outcome of a request to leave. `alone`: there is no other peer to take over the data, so nothing was started. `only copy`: the same for a database or a kept folder. */
export type LeaveOutcome = 'left' | 'not yet' | 'alone' | 'only copy';

/**
 * Whether no other peer can take over from `self`. When the first peer of a process leaves, the other peers of that
 * process leave too, so they do not count.
 */
export function isLastPeer({ self, peers }: Pick<View, 'self' | 'peers'>): boolean {
  const program = processOf(self);
  const isFirst = self.startsWith(`${program}#`);
  const others = peers.filter(({ id }) => (isFirst ? processOf(id) !== program : id !== self));
  return !others.some(({ status }) => status === 'alive' || status === 'suspected');
}
