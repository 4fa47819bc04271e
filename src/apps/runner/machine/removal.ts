import { randomBytes } from 'node:crypto';
import { renameSync } from 'node:fs';
import { chmod, lchown, lstat, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** The name prefix of files that are being deleted. They remain if the process exits meanwhile. */
export const removedName = '.removed-';

/**
 * Removes a folder or a file. Its name is free at once, and its data is deleted afterwards. Never rejects: files that
 * cannot be deleted remain.
 */
export async function remove(path: string): Promise<void> {
  const removed = join(dirname(path), removedName + randomBytes(8).toString('hex'));
  try {
    renameSync(path, removed);
  } catch {
    // The path does not exist.
    return;
  }
  await claimFolders(removed)
    .catch(() => undefined)
    .then(() => rm(removed, { recursive: true, force: true }))
    .catch(() => undefined);
}

/**
 * Makes the peer the owner of all folders of a tree, from the top down. Programs make folders read-only, such as Go's
 * module cache, and a running one could replace a folder by a link to other files.
 */
async function claimFolders(path: string): Promise<void> {
  const stats = await lstat(path);
  if (!stats.isDirectory()) return;
  if (process.geteuid?.() === 0 && stats.uid !== 0) await lchown(path, 0, 0);
  await chmod(path, 0o700);
  for (const entry of await readdir(path, { withFileTypes: true }))
    if (entry.isDirectory()) await claimFolders(join(path, entry.name));
}
