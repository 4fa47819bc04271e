import { bool, bytes, key, levelFor, list, varint } from '../../../foundation/base/index.ts';
import { mutation, query } from '../commandRow.ts';
import { element } from './collectionCommand.ts';

const level = levelFor.stagedCopies;

/** With these a large collection goes to another cell: its rows are staged beside the destination, then adopted at once. */
export const stagingRows = {
  /** Like `contents`, but answers `notDone` for a large collection, or one with more than `countMax` elements. */
  smallContents: query(166, { key, countMax: varint }, { key: 'read' }, { level }),
  /** Adds rows of `readStored` to a staging key, or begins it anew with them. Answers `ok`. */
  stageRows: mutation(167, { key, rows: list(element), isFirst: bool }, { key: 'write', rows: 'data' }, { level }),
  /** Replaces the value of `to` by the staged rows. `item` is that of `readStored`. Answers `ok`. */
  adoptRows: mutation(168, { key, to: key, item: bytes }, { key: 'write', to: 'write' }, { level }),
};
