import { amountIn, archiveMagics, type BackupRecord, PieceReader } from '../../backup/index.ts';
import { Exit } from '../exit.ts';
import type { FileSource } from './fileSource.ts';

const magicLength = archiveMagics[0].length;

/** Summary of a backup. */
export interface Contents {
  readonly systemId: string;
  readonly createdMs: number;
  readonly cells: number;
  readonly keys: number;
}

/** Reads a whole backup and returns its summary. Throws an `Exit` if it is damaged, incomplete or not a backup. */
export async function verify(source: FileSource): Promise<Contents> {
  const records = checkedRecords(source, false);
  for (;;) {
    const { done, value } = await records.next();
    if (done) return value;
  }
}

/** The records of a backup in order, each after its checksum was checked, and then the summary. Throws like `verify`. */
export async function* checkedRecords(source: FileSource, isLast: boolean): AsyncGenerator<BackupRecord, Contents> {
  let system: Extract<BackupRecord, { kind: 'system' }> | undefined;
  let end: Extract<BackupRecord, { kind: 'end' }> | undefined;
  let keys = 0;
  let cells = 0;

  for await (const piece of recordsOf(source, isLast)) {
    if (end !== undefined || (system === undefined) !== (piece.kind === 'system'))
      throw refusal(source, 'is not a backup');

    if (piece.kind === 'system') system = piece;
    if (piece.kind === 'cellEnd') cells++;
    keys += amountIn(piece).keys;
    if (piece.kind === 'end') end = piece;
    yield piece;
  }

  if (system === undefined || end === undefined) throw refusal(source, 'is incomplete: its end is missing');
  if (end.keys !== keys || end.cells !== cells)
    throw refusal(source, 'is damaged: the number of its keys or cells is wrong');

  const { systemId, createdMs } = system;
  return { systemId, createdMs, cells, keys };
}

/** Throws an `Exit` unless the file begins like a backup that this version reads. */
export async function checkHead(source: FileSource): Promise<void> {
  checkMagic(source, await source.head());
}

export async function* recordsOf(source: FileSource, isLast = false): AsyncGenerator<BackupRecord> {
  const reader = new PieceReader();
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of source.chunks(isLast)) {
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
      if (!next.ok) throw refusal(source, `is damaged: ${next.error}`);
      if (next.value === undefined) break;
      yield next.value;
    }
  }

  if (head !== undefined) throw refusal(source, 'is not a backup');
  if (reader.remaining > 0) throw refusal(source, 'is incomplete: it ends in the middle of a record');
}

function checkMagic(source: FileSource, head: Buffer): void {
  const given = head.toString('latin1', 0, magicLength);
  if (archiveMagics.some((magic) => magic === given)) return;

  const words = /^selfman backup (\d+)\n/.exec(head.toString('latin1', 0, 40));
  if (words === null) throw refusal(source, 'is not a backup');

  throw new Exit(
    1,
    `${source.name} has format ${words[1]}, which this version cannot read. Restore it with a later version.`,
  );
}

/** A backup that cannot be restored. `problem` is the sentence that says why. */
export class InvalidBackup extends Exit {
  readonly problem: string;

  constructor(problem: string) {
    super(1, `${problem} Nothing was written. Use another backup.`);
    this.problem = problem;
  }
}

function refusal(source: FileSource, what: string): Exit {
  return new InvalidBackup(`${source.name} ${what}.`);
}
