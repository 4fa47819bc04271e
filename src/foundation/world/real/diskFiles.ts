import { close, constants, fsync, open, write } from 'node:fs';
import { mkdir, readdir, readFile, rename, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Bytes } from '../../base/index.ts';
import { syncPath } from '../../disk/index.ts';
import { privateFileMode, privateFolderMode } from './dataFolder/modes.ts';

/** A file that is open for writing. */
export interface DiskFile {
  /** Resolves when the bytes survive a power loss. */
  write(bytes: Bytes, at: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * The file operations of the journal. They are an interface so that tests can drop what was not synced. They reject
 * with the platform's errors.
 */
export interface DiskFiles {
  list(): Promise<readonly string[]>;
  read(name: string): Promise<Bytes>;
  /**
   * Creates a file of zeros and syncs it. Later writes do not change its size, which makes their syncs cheaper. A
   * failed call leaves no file behind.
   */
  create(name: string, sizeBytes: number): Promise<DiskFile>;
  open(name: string): Promise<DiskFile>;
  /** Renames a file and syncs its new name. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
}

const openFile = promisify(open);
const writeFile = promisify(write) as (
  file: number,
  bytes: Bytes,
  offset: number,
  length: number,
  at: number,
) => Promise<{ bytesWritten: number }>;
const syncAll = promisify(fsync);
const closeFile = promisify(close);

const zeroBytes = 1024 * 1024;
/** Every write is synced by the same call. This takes a third less time and CPU than a separate call to sync. */
const syncedWrites = constants.O_RDWR | constants.O_DSYNC;

class PlatformFile implements DiskFile {
  readonly #file: number;

  constructor(file: number) {
    this.#file = file;
  }

  async write(bytes: Bytes, at: number): Promise<void> {
    let done = 0;
    while (done < bytes.length) {
      const { bytesWritten } = await writeFile(this.#file, bytes, done, bytes.length - done, at + done);
      done += bytesWritten;
    }
  }

  /** Syncs what was written without `syncedWrites`. */
  sync(): Promise<void> {
    return syncAll(this.#file);
  }

  close(): Promise<void> {
    return closeFile(this.#file);
  }
}

/**
 * Closes the file in any case: on a full disk this is retried again and again, and each try would leave a file open.
 */
async function fillWithZeros(file: PlatformFile, sizeBytes: number): Promise<void> {
  try {
    const zeros = new Uint8Array(Math.min(zeroBytes, sizeBytes));
    for (let at = 0; at < sizeBytes; at += zeros.length) {
      await file.write(zeros.subarray(0, Math.min(zeros.length, sizeBytes - at)), at);
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

/** The files of one folder on the platform's disk. Creates the folder if it is missing. */
export async function platformFiles(folder: string): Promise<DiskFiles> {
  await mkdir(folder, { recursive: true, mode: privateFolderMode });
  const openPlatformFile = async (name: string, flags: string | number): Promise<PlatformFile> =>
    new PlatformFile(await openFile(join(folder, name), flags, privateFileMode));
  return {
    list: () => readdir(folder),
    read: async (name) => {
      const { buffer, byteOffset, length } = await readFile(join(folder, name));
      return new Uint8Array(buffer, byteOffset, length);
    },
    create: async (name, sizeBytes) => {
      try {
        await fillWithZeros(await openPlatformFile(name, 'w'), sizeBytes);
        return await openPlatformFile(name, syncedWrites);
      } catch (error) {
        // Frees the space, which others may need. If the disk is too full even to remove the file, the next try
        // overwrites it.
        await unlink(join(folder, name)).catch(() => undefined);
        throw error;
      }
    },
    open: (name) => openPlatformFile(name, syncedWrites),
    rename: async (from, to) => {
      await rename(join(folder, from), join(folder, to));
      await syncPath(folder);
    },
    remove: (name) => unlink(join(folder, name)),
  };
}
