import { hasStreams } from '../../../management/httpApi/index.ts';
import { parseMachineReport } from '../../health/index.ts';
import type { PeerState } from '../../index.ts';
import { sendersMax } from './limits.ts';

/**
 * The sender is the live peer with the lowest id, which needs no majority. Older peers know few conditions, so they do
 * not count. While its calls of a receiver fail, as behind a firewall, the next peer calls that receiver too.
 */
export function isSenderFor(receiver: string, { view, withoutData, versions, health }: PeerState): boolean {
  if (view === undefined) return false;

  const { self, peers } = withoutData.leaveOut(view);
  const before = peers.filter(
    (peer) => peer.status === 'alive' && peer.id < self && hasStreams(versions.of(peer).program),
  );

  return (
    before.length < sendersMax &&
    before.every(({ id }) => parseMachineReport(health.of(id))?.undelivered.includes(receiver))
  );
}
