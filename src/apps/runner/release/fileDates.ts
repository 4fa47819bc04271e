import { lstat, lutimes, readdir } from 'node:fs/promises';
import { join } from 'node:path';

const secondMs = 1_000;

/** The times that `dateFiles` gives end in this part of a second. Those from an archive are whole seconds. */
const markMs = 500;

/** These are large, and only an installation fills them. */
const packageFolders = ['node_modules', '.venv'];

/**
 * Gives the deployed files of a release a modification time, unless they have a later one. They have the time 0, or one
 * from an earlier call. Files that a build or an installation has written keep their times, on which caches rely.
 */
export async function dateFiles(folder: string, atMs: number): Promise<void> {
  const markedMs = Math.floor(atMs / secondMs) * secondMs + markMs;
  const entries = await readdir(folder, { withFileTypes: true });

  // Links are not followed, because they may lead out of the release.
  const files = entries.filter((entry) => entry.isFile());
  await Promise.all(files.map(({ name }) => dateFile(join(folder, name), markedMs)));

  for (const entry of entries)
    if (entry.isDirectory() && !packageFolders.includes(entry.name)) await dateFiles(join(folder, entry.name), atMs);
}

async function dateFile(path: string, markedMs: number): Promise<void> {
  const { mtimeMs } = await lstat(path);
  const isDeployed = mtimeMs === 0 || mtimeMs % secondMs === markMs;

  if (isDeployed && mtimeMs < markedMs) await lutimes(path, markedMs / secondMs, markedMs / secondMs);
}
