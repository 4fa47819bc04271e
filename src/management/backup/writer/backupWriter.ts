import { bytesOfText, levelFor } from '../../../foundation/base/index.ts';
import { version } from '../../httpApi/index.ts';
import {
  type Amount,
  amountIn,
  archiveMagic,
  archiveMagicWithFieldExpiries,
  archiveMagicWithRecords,
  archiveMagicWithStreams,
  type BackupRecord,
  PieceWriter,
  savedRecordsIn,
} from '../index.ts';
import type { CellStream } from './cellStream.ts';
import type { Sink } from './fileSink.ts';
import { drain, openRecords, openSource, type Source, type SystemEntry } from './systemSource.ts';

export interface SavedBackup extends Amount {
  readonly source: Source;
  /** A sentence if the system's own records could not be read. */
  readonly warning: string | undefined;
}

type Put = (piece: BackupRecord) => Promise<void>;

/**
 * Writes all data of a system while it serves clients. All cells are pinned before the first byte is written.
 * `onAmount` is called with each part of the keys of users.
 */
export async function writeBackup(
  entry: SystemEntry,
  sink: Pick<Sink, 'write'>,
  onAmount: (amount: Amount) => void,
): Promise<SavedBackup> {
  const { systemId } = await entry.status();
  const opened = await openRecords(entry);
  const isMissing = typeof opened === 'string';
  const streams: CellStream[] = isMissing ? [] : [opened];

  try {
    const source = await openSource(entry);
    streams.push(...source.cells);

    // The level is read after the cells are pinned, so they have nothing of a higher one.
    const { featureLevel } = await entry.status();
    const writer = new PieceWriter();
    const put: Put = (piece) => sink.write(writer.write(piece));
    const begin = async (magic: string): Promise<void> => {
      await sink.write(bytesOfText(magicOfLevel(featureLevel) ?? magic));
      await put({ kind: 'system', systemId, createdMs: Date.now(), version });
    };

    await writeRecords(isMissing ? [] : opened.pieces, begin, put);
    const total = await writeCells(source, put, onAmount);
    const warning = isMissing ? `It has no records of the system, such as the policy: ${opened}.` : undefined;
    return { source, warning, ...total };
  } finally {
    for (const { close } of streams) close();
  }
}

/** Writes the beginning, whose format depends on whether there are records of the system, and these records. */
async function writeRecords(
  pieces: AsyncIterable<BackupRecord> | readonly BackupRecord[],
  begin: (magic: string) => Promise<void>,
  put: Put,
): Promise<void> {
  let hasBegun = false;
  for await (const piece of pieces) {
    const records = savedRecordsIn(piece);
    if (records.length === 0) continue;
    if (!hasBegun) await begin(archiveMagicWithRecords);
    hasBegun = true;
    await put({ kind: 'records', records });
  }
  if (!hasBegun) await begin(archiveMagic);
}

async function writeCells(source: Source, put: Put, onAmount: (amount: Amount) => void): Promise<Amount> {
  for (const { cell } of source.cells) await put({ kind: 'cell', cell });
  let keys = 0;
  let bytes = 0;
  let before: Promise<void> = Promise.resolve();

  await drain(source, (piece) => {
    const amount = amountIn(piece);
    keys += amount.keys;
    bytes += amount.bytes;
    onAmount(amount);

    // Strictly in order: the checksum of each record continues that of the previous one.
    before = before.then(() => put(piece));
    return before;
  });

  await put({ kind: 'end', cells: source.cells.length, keys, bytes });
  return { keys, bytes };
}

/** Returns undefined if the format depends on the records alone. */
function magicOfLevel(level: number): string | undefined {
  if (level >= levelFor.fieldExpiries) return archiveMagicWithFieldExpiries;
  return level >= levelFor.scripts ? archiveMagicWithStreams : undefined;
}
