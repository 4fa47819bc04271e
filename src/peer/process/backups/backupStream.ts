import { type Key, userEnd } from '../../../foundation/base/index.ts';
import { type BackupRecord, PieceWriter, pieceBytesGoal } from '../../../management/backup/index.ts';
import type { PinnedRow, PinnedSnapshot } from '../../../store/cell/index.ts';
import { type Field, headOf } from '../../../store/command/index.ts';
import { keyOfRecord, systemRecords } from '../../../store/records/index.ts';
import { backupElementsMax, backupRowsMax } from '../core/limits.ts';
import { collectionRecords } from './collectionPieces.ts';

/** Without passwords every application can request this stream, and these keys would let it run code as the peer. */
const withheldKeys = [systemRecords.deployKey, systemRecords.peerKey].map(({ name }) => keyOfRecord(name));

/**
 * The backup of one pinned cell as a stream of records. The next page is read after the previous one was sent, so only
 * one is in memory. A stream that ends without `cellEnd` is incomplete. `isBase`: it also has what the change log needs to
 * continue it.
 */
export function backupStream(pinnedSnapshot: PinnedSnapshot, isBase: boolean): ReadableStream<Uint8Array> {
  const writer = new PieceWriter();
  const pieces = piecesOf(pinnedSnapshot, isBase);
  return new ReadableStream<Uint8Array>({
    pull(controller) {
      const { done, value } = pieces.next();
      if (done) controller.close();
      else controller.enqueue(writer.write(value));
    },
    cancel: () => pinnedSnapshot.close(),
  });
}

function* elementsOf(pinnedSnapshot: PinnedSnapshot, row: PinnedRow): Generator<BackupRecord, void> {
  const { key, kind, expiresAtMs } = row;
  if (kind !== 'plain')
    yield* collectionRecords({ key, of: kind, expiresAtMs }, pagesOf(pinnedSnapshot, 'readElements', row));
}

/** A copy that ends after the snapshot adopts these rows, and the change log does not repeat them. */
function* stagedRowsOf(pinnedSnapshot: PinnedSnapshot, key: Key): Generator<BackupRecord, void> {
  for (const rows of pagesOf(pinnedSnapshot, 'readRows', { key, kind: 'list', hasExpiryRows: false }))
    yield { kind: 'stagedRows', key, rows };
}

function* pagesOf(
  pinnedSnapshot: PinnedSnapshot,
  read: 'readElements' | 'readRows',
  row: Pick<PinnedRow, 'key' | 'kind' | 'hasExpiryRows'>,
): Generator<readonly Field[], void> {
  for (let last: string | undefined, more = true; more;) {
    const page = pinnedSnapshot[read](row, last, { rowsMax: backupElementsMax, bytesMax: pieceBytesGoal });
    if (typeof page === 'string')
      throw new Error(`cell ${pinnedSnapshot.at.cell} cannot be read to its end: it is ${page}`);
    ({ last, more } = page);
    yield page.elements;
  }
}

function* piecesOf(pinnedSnapshot: PinnedSnapshot, isBase: boolean): Generator<BackupRecord, void> {
  const { at } = pinnedSnapshot;
  const { cell } = at;
  yield { kind: 'cell', cell: { ...at, to: userEnd(at.to) } };

  const place = isBase ? pinnedSnapshot.logPlace : undefined;
  if (place !== undefined) yield { kind: 'logPlace', place };

  let keys = 0;
  for (let last: string | undefined, more = true; more;) {
    const page = pinnedSnapshot.read(last, { rowsMax: backupRowsMax, bytesMax: pieceBytesGoal });
    // The error aborts the stream. If the cell is damaged, the log of this peer says so.
    if (typeof page === 'string') throw new Error(`cell ${cell} cannot be read to its end: it is ${page}`);

    const rows = page.rows.filter(({ key }) => !withheldKeys.includes(key));
    keys += rows.length;
    ({ last, more } = page);

    const plain = rows.filter(({ kind }) => kind === 'plain');
    if (plain.length > 0) yield { kind: 'rows', rows: plain };

    const lists = isBase ? rows.filter(({ kind }) => kind === 'list') : [];
    if (lists.length > 0)
      yield { kind: 'listStarts', lists: lists.map(({ key, value }) => ({ key, first: headOf(value).first })) };

    for (const row of rows) yield* elementsOf(pinnedSnapshot, row);
    for (const key of isBase ? page.stagingKeys : []) yield* stagedRowsOf(pinnedSnapshot, key);
  }

  pinnedSnapshot.close();
  yield { kind: 'cellEnd', cell, keys };
}
