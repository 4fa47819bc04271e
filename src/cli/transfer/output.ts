import { appendFile, fstatSync } from 'node:fs';
import {
  FileSink,
  SavingError,
  type Sink,
  type Source,
  type SystemEntry,
} from '../../management/backup/writer/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { SystemClient } from '../connection/systemClient.ts';
import { Exit, ignoreBrokenPipe } from '../core/exit.ts';
import { makeOutputPrivate } from '../core/privateOutput.ts';
import { Progress } from '../core/progress.ts';

/** File descriptor of standard output. */
const outputNumber = 1;

/** The cells that were saved, and what is missing beside them. */
interface Saved {
  readonly source: Source;
  readonly warning?: string | undefined;
}

/**
 * Saves data of a system to a file; `-` is standard output. `write` writes the data and counts it. If it fails, no file
 * is left.
 */
export async function save(
  path: string,
  flags: PeerFlags,
  verb: string,
  write: (entry: SystemEntry, sink: Sink, progress: Progress) => Promise<Saved>,
): Promise<void> {
  const sink = path === '-' ? standardOutput() : await FileSink.open(path).catch(exit);
  const progress = new Progress(verb);
  try {
    const { source, warning } = await write(entryOf(flags), sink, progress);
    const doubt = await sink.finish();
    progress.end();
    const lines = [doubt, summary(verb, path, source, progress), warning];
    for (const line of lines) if (line !== undefined) console.error(line);
  } catch (thrown) {
    progress.end();
    await sink.abandon();
    exit(thrown);
  }
}

/** Summary of a backup or an export: its size, and how consistent it is. */
function summary(
  verb: string,
  path: string,
  { cells, spreadMs, hasWholeTransactions }: Source,
  progress: Progress,
): string {
  const where = path === '-' ? 'standard output' : path;
  const transactions = hasWholeTransactions
    ? 'It has each transaction wholly or not at all'
    : 'Until all peers are upgraded, it may have a part of a transaction';
  const moment =
    cells.length === 1
      ? 'It is a snapshot of the whole store at one moment.'
      : `Each of the ${cells.length} cells is a snapshot at one moment. These moments lie within ${Math.ceil(spreadMs)} ms. ${transactions}.`;
  return `${verb} ${progress.amount} to ${where} in ${progress.seconds}. ${moment}`;
}

function exit(thrown: unknown): never {
  if (thrown instanceof SavingError) throw new Exit(thrown.isUsage ? 2 : 1, thrown.message);
  throw thrown;
}

function entryOf(flags: PeerFlags): SystemEntry {
  const { status, fetch } = new SystemClient(flags);
  return {
    status,
    fetch,
    onWait: (reason) => console.error(`Waiting for all cells: ${reason}.`),
  };
}

function standardOutput(): Sink {
  // A partial backup is useless, so the error of each write is reported.
  ignoreBrokenPipe();
  makeOutputPrivate();
  return { write: writeOut, finish: () => Promise.resolve(undefined), abandon: () => Promise.resolve() };
}

function writeOut(bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const done = (error?: Error | null): void => {
      if (error) reject(new Exit(1, `Standard output cannot be written: ${error.message}.`));
      else resolve();
    };
    // If standard output is a file on a nearly full disk, the stream writes only a part and reports success.
    if (fstatSync(outputNumber).isFile()) appendFile(outputNumber, bytes, done);
    else process.stdout.write(bytes, done);
  });
}
