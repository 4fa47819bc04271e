import { appendFile, type FileHandle, mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { basePieceBytes } from '../limits.ts';
import { namesIn } from './backupChains.ts';

const blockBytes = 512;
/** The place of the size, in octal digits, in the header of a member. */
const sizeField = [124, 136] as const;

/**
 * Replaces a tar file by numbered pieces that begin at fixed offsets within its members. restic may cut a file at any run
 * of zeros, which most pages have. So after one table has grown, it would find no chunk again in the rest of the file.
 */
export async function splitTar(path: string, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const buffer = Buffer.alloc(basePieceBytes);
  const file = await open(path, 'r+');

  try {
    // From the end, so that the file shrinks as its pieces are written.
    for (const [i, start] of [...(await startsIn(file)).entries()].reverse()) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, start);
      await writeFile(join(folder, String(i).padStart(8, '0')), buffer.subarray(0, bytesRead));
      await file.truncate(start);
    }
  } finally {
    await file.close();
  }

  await rm(path);
}

/** Replaces the pieces by their tar file. */
export async function joinTar(folder: string, path: string): Promise<void> {
  for (const name of (await namesIn(folder)).toSorted()) {
    await appendFile(path, await readFile(join(folder, name)));
    await rm(join(folder, name));
  }
}

/** Returns the offsets of the pieces. They cover any file, also one that is no valid archive. */
async function startsIn(file: FileHandle): Promise<readonly number[]> {
  const { size } = await file.stat();
  const header = Buffer.alloc(blockBytes);
  const starts: number[] = [];
  let start = 0;

  const cutUpTo = (end: number): void => {
    for (; start < end; start = Math.min(start + basePieceBytes, end)) starts.push(start);
  };

  for (let at = 0; at + blockBytes < size; at += blockBytes) {
    await file.read(header, 0, blockBytes, at);
    const bytes = Number.parseInt(header.toString('latin1', ...sizeField), 8);
    if (!(bytes > 0)) continue;

    cutUpTo(at + blockBytes);
    at += Math.ceil(bytes / blockBytes) * blockBytes;
  }

  cutUpTo(size);
  return starts;
}
