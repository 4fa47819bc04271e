import { amountIn, archiveMagics, type BackupRecord, PieceReader } from '../../management/backup/index.ts';

const magicLength = archiveMagics[0].length;

/** The bytes of a backup file. */
export interface BackupSource {
  chunks(): AsyncIterable<Uint8Array>;
  /** Returns the error to throw. `problem` follows the name of the file. `newer`: a later version can read it. */
  refusal(problem: string, cause?: 'newer'): Error;
}

/** Summary of a backup. */
export interface Contents {
  readonly systemId: string;
  readonly createdMs: number;
  readonly cells: number;
  readonly keys: number;
}

/** Reads a whole backup and returns its summary. Throws if it is damaged, incomplete or not a backup. */
export async function verifyBackupFile(source: BackupSource): Promise<Contents> {
  const records = checkedRecords(source);
  for (;;) {
    const { done, value } = await records.next();
    if (done) return value;
  }
}

/** The records of a backup in order, each after its checksum was checked, and then the summary. Throws like `verifyBackupFile`. */
export async function* checkedRecords(source: BackupSource): AsyncGenerator<BackupRecord, Contents> {
  let system: Extract<BackupRecord, { kind: 'system' }> | undefined;
  let end: Extract<BackupRecord, { kind: 'end' }> | undefined;
  let keys = 0;
  let cells = 0;

  for await (const piece of recordsOf(source)) {
    if (end !== undefined || (system === undefined) !== (piece.kind === 'system'))
      throw source.refusal('is not a backup');

    if (piece.kind === 'system') system = piece;
    if (piece.kind === 'cellEnd') cells++;
    keys += amountIn(piece).keys;
    if (piece.kind === 'end') end = piece;
    yield piece;
  }

  if (system === undefined || end === undefined) throw source.refusal('is incomplete: its end is missing');
  if (end.keys !== keys || end.cells !== cells)
    throw source.refusal('is damaged: the number of its keys or cells is wrong');

  const { systemId, createdMs } = system;
  return { systemId, createdMs, cells, keys };
}

export async function* recordsOf(source: BackupSource): AsyncGenerator<BackupRecord> {
  const reader = new PieceReader();
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of source.chunks()) {
    if (head === undefined) reader.add(chunk);
    else {
      head = Buffer.concat([head, chunk]);
      if (head.length < magicLength) continue;
      checkMagic(source, head);
      reader.add(head.subarray(magicLength));
      head = undefined;
    }
    for (;;) {
      const next = reader.next();
      if (!next.ok) throw source.refusal(`is damaged: ${next.error}`);
      if (next.value === undefined) break;
      yield next.value;
    }
  }

  if (head !== undefined) throw source.refusal('is not a backup');
  if (reader.remaining > 0) throw source.refusal('is incomplete: it ends in the middle of a record');
}

/** Throws unless the file begins like a backup that this version reads. */
export function checkMagic(source: BackupSource, head: Buffer): void {
  const given = head.toString('latin1', 0, magicLength);
  if (archiveMagics.some((magic) => magic === given)) return;

  const words = /^selfman backup (\d+)\n/.exec(head.toString('latin1', 0, 40));
  if (words === null) throw source.refusal('is not a backup');

  throw source.refusal(`has format ${words[1]}, which this version cannot read`, 'newer');
}
