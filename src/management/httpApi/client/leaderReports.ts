import { allCells, type CellReport, type StatusReport } from '../index.ts';
import { type PeerFetch, runningPeer } from './peerFetch.ts';

/**
 * Returns all cells as their leaders see them, because only a leader knows which members lag. `silent`: the leaders that
 * did not answer in time. Their cells are those of `report`.
 */
export async function cellsAtLeaders(
  report: StatusReport,
  fetch: PeerFetch,
  limitMs: number,
): Promise<{ readonly cells: readonly CellReport[]; readonly silent: readonly string[] }> {
  const reportOf = async (name: string): Promise<StatusReport | undefined> => {
    const leader = runningPeer(report, name);
    if (leader?.status !== 'alive' || leader.http === '' || name === report.self.name) return report;

    return fetch(leader, '/status', { signal: AbortSignal.timeout(limitMs) })
      .then((response) => response.json() as Promise<StatusReport>)
      .catch(() => undefined);
  };

  const leaders = [...new Set(allCells(report).map(({ leader }) => leader))];
  const reports = await Promise.all(leaders.map(reportOf));

  const led = reports.flatMap((one) => (one ? allCells(one).filter(({ leader }) => leader === one.self.name) : []));
  const byName = new Map(led.map((cell) => [cell.cell, cell]));

  return {
    cells: allCells(report).map((cell) => byName.get(cell.cell) ?? cell),
    silent: leaders.filter((_, i) => reports[i] === undefined),
  };
}
