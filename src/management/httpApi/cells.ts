import type { CellReport, StatusReport } from './status.ts';

type WithCells = Pick<StatusReport, 'cells' | 'reservedCell'>;

/** The cells of users, and that of the system's own records. */
export function allCells({ cells, reservedCell }: WithCells): readonly CellReport[] {
  return reservedCell === undefined ? cells : [...cells, reservedCell];
}

/** The cells without a majority. */
export function unavailableCells(report: WithCells): readonly CellReport[] {
  return allCells(report).filter(({ survivesFailuresNow }) => survivesFailuresNow < 0);
}
