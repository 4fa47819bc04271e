import type { StatusReport } from '../../../management/httpApi/index.ts';

/**
 * Why load balancers should not send clients to this peer; undefined if they should. One reachable leader is enough: if
 * a cell has no leader, another peer could not serve it either. Cells with a single member count only if there are no
 * others, because a peer that is cut off from all others may lead them.
 */
export function reasonNotReady({
  systemId,
  troubles,
  cells,
}: Pick<StatusReport, 'systemId' | 'troubles' | 'cells'>): string | undefined {
  if (systemId === '') return troubles[0] ?? 'it has not joined a system yet';
  if (cells.length === 0) return 'it does not know any cell yet';

  const shared = cells.filter(({ members }) => members.length > 1);
  const telling = shared.length > 0 ? shared : cells;
  // A peer that is cut off still reports the last known leader, or itself.
  const serves = telling.some(({ leader, survivesFailuresNow }) => leader !== '' && survivesFailuresNow >= 0);
  return serves ? undefined : 'it cannot reach the leader of any cell. /status shows which peers are away';
}
