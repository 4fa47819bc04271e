import { randomBytes } from 'node:crypto';
import { statfsSync } from 'node:fs';
import { type FileHandle, open, rm, statfs } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { type DiskSpace, usableSpaceIn } from '../../base/index.ts';
import { draftOf, publish } from '../../disk/index.ts';

const probeName = 'room';
const probeBytes = 1024 * 1024;
const { ENOSPC, EDQUOT } = constants.errno;

/** The free space of a disk for files in a folder. */
export interface FreeSpace {
  /** Whether the file system reports more free bytes than this. A quota may allow less. */
  isFree(bytes: number): Promise<boolean>;
  /** Whether this number of bytes can really be written: writes them to a temporary file. */
  isGiven(bytes: number): Promise<boolean>;
}

/** Throws the platform's errors. */
export function diskSpaceOf(folder: string): DiskSpace {
  return usableSpaceIn(statfsSync(folder));
}

/** Creates a file that takes this much space, whole or not at all. False if there is no room; throws other errors. */
export async function writeFiller(path: string, bytes: number): Promise<boolean> {
  const partial = draftOf(path);
  try {
    const file = await open(partial, 'w', 0o600);
    await fill(file, bytes).finally(() => file.close());
    await publish(partial, path);
    return true;
  } catch (error) {
    await rm(partial, { force: true });
    if (isDiskFullError(error)) return false;
    throw error;
  }
}

/** `reusable`: bytes within existing files that can be written again. They count for all but the last MiB. */
export function freeSpaceIn(folder: string, reusable: () => number = () => 0): FreeSpace {
  const beyond = (bytes: number): number => Math.max(Math.min(bytes, probeBytes), bytes - reusable());
  return {
    isFree: async (bytes) => {
      const { bavail, bsize } = await statfs(folder);
      return bavail * bsize > bytes || bavail * bsize > beyond(bytes);
    },
    isGiven: async (bytes) => {
      try {
        await tryOut(join(folder, probeName), beyond(bytes));
        return true;
      } catch (error) {
        return !isDiskFullError(error);
      }
    },
  };
}

/**
 * Whether an error means that there is no space. The platform's errors have a name, those of the engine only a number.
 */
export function isDiskFullError(error: unknown): boolean {
  const { errno, code } = error as { readonly errno?: number; readonly code?: number | string };
  const number = Math.abs(errno ?? Number(code));
  return number === ENOSPC || number === EDQUOT;
}

/** The file is removed from its folder at once, so that nothing remains after a crash. */
async function tryOut(path: string, bytes: number): Promise<void> {
  const file = await open(path, 'w');
  try {
    await rm(path);
    await fill(file, bytes);
  } finally {
    await file.close();
  }
}

/** The content is random, because zeros need no space on disks that compress. */
async function fill(file: FileHandle, bytes: number): Promise<void> {
  const piece = randomBytes(probeBytes);
  for (let written = 0; written < bytes; written += piece.length) await file.appendFile(piece);
  await file.sync();
}
