import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FileFolder } from './fileFolder.ts';
import { readIndex } from './fileIndex.ts';

/** Throws unless a folder has the index with this hash, and all files that it names. */
export async function checkVideoFolder(path: string, index: string): Promise<void> {
  const folder = new FileFolder(path);
  const content = await folder.read(index);
  const hashes = content && readIndex(content)?.hashes;
  if (hashes === undefined) throw new Error('the index of the video is missing or damaged');

  for (const hash of hashes)
    if ((await folder.read(hash)) === undefined) throw new Error(`the segment ${hash} is missing or damaged`);
}

/** Copies the files of a video durably, after `checkVideoFolder`. Each is removed at its source. */
export async function moveVideoFolder(from: string, to: string): Promise<void> {
  const source = new FileFolder(from);
  const target = new FileFolder(to);
  for (const name of await readdir(from)) {
    const content = await source.read(name);
    if (content !== undefined) await target.write(name, content);
    await rm(join(from, name));
  }

  await target.markComplete();
}
