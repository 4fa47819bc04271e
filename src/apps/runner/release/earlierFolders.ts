import { existsSync, readdirSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

/** Returns the folder of a release for this Node. Compiled packages load only in a Node with the same module version. */
export function folderForNode(base: string): string {
  return `${base}.node${process.versions.modules}`;
}

/** Returns a folder that another Node or an earlier version of Selfman has installed; undefined if there is none. */
export function findEarlierFolder(base: string): string | undefined {
  const prefix = `${basename(base)}.node`;
  const names = readdirSync(dirname(base)).filter((name) => name.startsWith(prefix));
  const complete = names.filter((name) => /^\d+$/.test(name.slice(prefix.length)));

  return [...complete.map((name) => join(dirname(base), name)), base].find((path) => existsSync(path));
}

/**
 * Whether a folder of an earlier version needs no new installation. That version neither synced it nor recorded its
 * Node. So an empty file may be the result of a power loss, and a compiled package may be for another Node.
 */
export async function isBeyondDoubt(folder: string): Promise<boolean> {
  const entries = await readdir(folder, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ name }) => join(folder, name));
  if (files.some((path) => path.endsWith('.node'))) return false;

  const stats = await Promise.all(files.map((path) => lstat(path)));
  if (stats.some(({ size }) => size === 0)) return false;

  for (const entry of entries) {
    if (entry.isDirectory() && !(await isBeyondDoubt(join(folder, entry.name)))) return false;
  }

  return true;
}
