import type { Key } from '../../../base/index.ts';
import type { StatusReport } from '../../../httpApi/index.ts';
import { keyOfText } from '../http/keyText.ts';

/** Stands for a bound of a cell that the user may not see. */
const hidden = '(hidden)';

/** The report without the names of keys that the user may not use: a cell begins at a key of some user. */
export function withUsableKeys(report: StatusReport, isUsable: (key: Key) => boolean): StatusReport {
  const shown = (bound: string): string => (bound === '' || isUsable(keyOfText(bound)) ? bound : hidden);
  const cells = report.cells.map((cell) => ({ ...cell, from: shown(cell.from), to: cell.to && shown(cell.to) }));
  return { ...report, cells };
}
