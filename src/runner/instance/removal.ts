import { randomBytes } from 'node:crypto';
import { renameSync } from 'node:fs';
import { chmod, lchown, lstat, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** What is being deleted has a name that begins so. It is left if its process ends meanwhile. */
export const removedName = '.removed-';

/**
 * Removes a folder or a file: its name is free at once, and its data is deleted after that. Never rejects: what cannot be
 * deleted is left too.
 */
export async function remove(path: string): Promise<void> {
  const removed = join(dirname(path), removedName + randomBytes(8).toString('hex'));
  try {
    renameSync(path, removed);
  } catch {
    // There is none.
    return;
  }
  await claimFolders(removed)
    .catch(() => undefined)
    .then(() => rm(removed, { recursive: true, force: true }))
    .catch(() => undefined);
}

/**
 * Gives the folders of a tree to the peer, from the top down. Programs make folders read-only, such as Go's module
 * cache, and one that still runs could swap a folder for a link to other files.
 */
async function claimFolders(path: string): Promise<void> {
  const stats = await lstat(path);
  if (!stats.isDirectory()) return;
  if (process.geteuid?.() === 0 && stats.uid !== 0) await lchown(path, 0, 0);
  await chmod(path, 0o700);
  for (const entry of await readdir(path, { withFileTypes: true }))
    if (entry.isDirectory()) await claimFolders(join(path, entry.name));
}
