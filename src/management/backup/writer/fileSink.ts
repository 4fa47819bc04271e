import { randomBytes } from 'node:crypto';
import { type FileHandle, link, lstat, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncPath } from '../../../foundation/disk/index.ts';
import { touchMs } from './limits.ts';
import { SavingError } from './savingError.ts';

/** Takes the data that is saved, in order. */
export interface Sink {
  write(bytes: Uint8Array): Promise<void>;
  /** All data was written. Returns a warning if it is not quite safe. */
  finish(): Promise<string | undefined>;
  /** Removes the partial output. */
  abandon(): Promise<void>;
}

/**
 * A file that gets its name only after it is complete and synced. Until then its name ends in random digits and `.part`,
 * because several programs may write a file with the same name. Only its owner may read it.
 */
export class FileSink implements Sink {
  readonly #path: string;
  readonly #part: string;
  readonly #file: FileHandle;

  private constructor(path: string, part: string, file: FileHandle) {
    this.#path = path;
    this.#part = part;
    this.#file = file;
  }

  static async open(path: string): Promise<FileSink> {
    await refuseExisting(path);
    const part = `${path}.${randomBytes(4).toString('hex')}.part`;
    return new FileSink(path, part, await explained(path, open(part, 'wx', 0o600)));
  }

  async write(bytes: Uint8Array): Promise<void> {
    // Not `write`: on a nearly full disk it writes only a part and reports success.
    await explained(this.#path, this.#file.appendFile(bytes));
  }

  /** Syncs the file and reads it, before it has its name. */
  async *readBack(): AsyncGenerator<Buffer> {
    await explained(this.#path, this.#file.sync());
    const reading = await explained(this.#path, open(this.#part));

    let touchedMs = performance.now();
    for await (const chunk of reading.createReadStream()) {
      yield chunk;
      if (performance.now() - touchedMs < touchMs) continue;

      // Another manager removes an unfinished file whose time stands still. Some network disks refuse this call.
      await this.#file.utimes(new Date(), new Date()).catch(() => undefined);
      touchedMs = performance.now();
    }
  }

  /** Syncs the complete file and gives it its name. */
  async finish(): Promise<string | undefined> {
    await explained(this.#path, this.#file.sync());
    await explained(this.#path, this.#file.close());
    await explained(this.#path, giveName(this.#part, this.#path));
    try {
      await syncPath(dirname(this.#path));
      return undefined;
    } catch (error) {
      // For example because the folder cannot be read.
      return `${this.#path} is complete, but its folder could not be synced, so a power failure now could lose it: ${(error as Error).message}.`;
    }
  }

  async abandon(): Promise<void> {
    await this.#file.close();
    await rm(this.#part, { force: true });
  }
}

/** Uses `link`, because `rename` would replace a file that got the same name meanwhile. */
async function giveName(part: string, path: string): Promise<void> {
  try {
    await link(part, path);
  } catch {
    await refuseExisting(path);
    // Some file systems, such as FAT, have no hard links.
    return rename(part, path);
  }
  await rm(part);
}

async function refuseExisting(path: string): Promise<void> {
  const found = await stat(path)
    .catch(() => lstat(path))
    .catch(() => undefined);
  if (found?.isDirectory()) throw new SavingError(`${path} is a folder. Use a new file in it.`, true);
  if (found !== undefined) throw new SavingError(`${path} already exists. Use another file name.`, true);
}

async function explained<T>(path: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof SavingError) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ENOENT')
      throw new SavingError(`There is no folder ${dirname(path)}. Create it, or choose another path.`, true);
    throw new SavingError(`${path} cannot be written: ${(error as Error).message}.`);
  }
}
