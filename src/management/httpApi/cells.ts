import type { CellReport, StatusReport } from './status.ts';

type WithCells = Pick<StatusReport, 'cells' | 'reservedCell'>;

/** The cells of users, and that of the system's own records. */
export function allCells({ cells, reservedCell }: WithCells): readonly CellReport[] {
  return reservedCell === undefined ? cells : [...cells, reservedCell];
}

/**
 * For the second of two peers: a sentence with the command that continues without the first. Undefined unless this peer
 * has a copy without a vote of each unavailable cell.
 */
export function takeoverAdvice(report: WithCells & Pick<StatusReport, 'self'>): string | undefined {
  const cells = unavailableCells(report);
  const hasCopies = cells.every(({ members, copy }) => members.length === 1 && copy?.role === 'learner');
  if (cells.length === 0 || !hasCopies) return undefined;

  const lost = [...new Set(cells.flatMap(({ members }) => members))];
  const names = lost.join(' and ');
  return (
    `The store is unavailable until ${names} is back: start it. If it is lost for good and never starts again, ` +
    `${report.self.name} can continue without the newest writes: ` +
    `selfman cells recover --unsafe --lost ${lost.join(',')} --http ${report.self.http || 'ADDRESS'}`
  );
}

/** The cells without a majority. */
export function unavailableCells(report: WithCells): readonly CellReport[] {
  return allCells(report).filter(({ survivesFailuresNow }) => survivesFailuresNow < 0);
}
