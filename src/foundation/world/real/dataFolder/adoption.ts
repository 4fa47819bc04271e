import { resolve } from 'node:path';
import { failure, type Result, success } from '../../../base/index.ts';
import { identityIn, sentenceOf, writeIdentity } from './folder.ts';
import { FolderLock } from './folderLock.ts';

/**
 * Accepts a folder that counts as a copy as the original of its peer, and returns the peer's name. This is for files
 * that got new inodes since the peer stopped: after a move to another disk, or on a file system that assigns new inodes
 * at each mount. An older copy lacks writes that its peer has acknowledged, and a second folder of the same peer breaks
 * the majority of its cells. This function can detect neither.
 */
export function adoptFolder(path: string): Result<string, string> {
  const folder = resolve(path);
  try {
    const found = identityIn(folder);
    if (!found.ok) return found;

    const { record, isCopy } = found.value;
    if (!isCopy) return failure(`${folder} is the original folder of peer ${record.name}: start the peer with it`);

    const lock = FolderLock.take(folder);
    if (!lock.ok) return lock;

    try {
      writeIdentity(folder, record);
    } finally {
      lock.value.release();
    }

    return success(record.name);
  } catch (error) {
    return failure(sentenceOf(error as NodeJS.ErrnoException, folder));
  }
}
