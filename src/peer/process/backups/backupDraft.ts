import { FileSink, type SavedBackup, type SystemEntry, writeBackup } from '../../../management/backup/writer/index.ts';
import { verifyBackupFile } from '../../backupFiles/index.ts';
import { backupPace } from '../repository/index.ts';

/** The file of a complete backup. */
export interface WrittenBackup {
  readonly file: string;
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
  /** Sentences about missing or unsynced data. */
  readonly warnings: readonly string[];
}

/** A backup of the store that does not have its name yet, and so counts for no retention. A failed step removes it. */
export class BackupDraft {
  readonly #file: string;
  readonly #sink: FileSink;
  readonly #saved: SavedBackup;

  private constructor(file: string, sink: FileSink, saved: SavedBackup) {
    this.#file = file;
    this.#sink = sink;
    this.#saved = saved;
  }

  static async write(file: string, entry: SystemEntry, signal: AbortSignal): Promise<BackupDraft> {
    const sink = await FileSink.open(file);
    const pace = backupPace(signal);
    const write = (bytes: Uint8Array): Promise<void> => sink.write(bytes).then(pace);

    const writing = writeBackup(entry, { write }, () => undefined);
    return new BackupDraft(file, sink, await orAbandon(sink, writing));
  }

  /** Reads it with the checks of `selfman restore`. */
  async verify(signal: AbortSignal): Promise<void> {
    const source = {
      chunks: () => paced(this.#sink.readBack(), signal),
      refusal: (problem: string) => new Error(`${this.#file} ${problem}. Older backups stay. Check the disk.`),
    };

    await orAbandon(this.#sink, verifyBackupFile(source));
  }

  /** Gives it its name. */
  async publish(): Promise<WrittenBackup> {
    const { keys, bytes, warning } = this.#saved;
    const syncWarning = await orAbandon(this.#sink, this.#sink.finish());

    return { file: this.#file, keys, bytes, warnings: [warning, syncWarning].filter((one) => one !== undefined) };
  }
}

async function orAbandon<T>(sink: FileSink, step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (error) {
    await sink.abandon();
    throw error;
  }
}

async function* paced(chunks: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer> {
  const pace = backupPace(signal);
  for await (const chunk of chunks) {
    yield chunk;
    await pace();
  }
}
