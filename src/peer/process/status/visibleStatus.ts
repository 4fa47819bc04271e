import type { Key } from '../../../foundation/base/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import { keyOfText, textOfKey } from '../core/keyText.ts';
import { databaseRangeText } from './databaseRange.ts';

/** Stands for a bound of a cell that the user may not see. */
const hidden = '(hidden)';

/** The report without the names of keys that the user may not use: a cell begins at a key of some user. */
export function withUsableKeys(report: StatusReport, isUsable: (key: Key) => boolean): StatusReport {
  const shown = (bound: string): string => (bound === '' || isUsable(keyOfText(bound)) ? bound : hidden);
  const cells = report.cells.map(({ from, to, ...cell }) => ({
    ...cell,
    databaseRange: databaseRangeText(keyOfText(from), to && keyOfText(to), (key) => shown(textOfKey(key))),
    from: shown(from),
    to: to && shown(to),
  }));
  return { ...report, cells };
}

/** The report for a token. Cells and sentences about problems may name other applications. */
export function withPeersOnly(report: StatusReport): StatusReport {
  return { ...report, cells: [], reservedCell: undefined, troubles: [], warnings: [], backups: undefined };
}
