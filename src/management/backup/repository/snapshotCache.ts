import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const idPattern = /^[0-9a-f]{64}$/;

/** Returns the paths of the snapshots in a cache of restic, which are `REPOSITORY/snapshots/XX/ID`. */
export async function cachedSnapshots(cache: string): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const repository of await pathsIn(cache))
    for (const folder of await pathsIn(join(repository, 'snapshots'))) paths.push(...(await pathsIn(folder)));

  return paths.filter((path) => idPattern.test(basename(path)));
}

/** Removes the snapshots that the repository no longer has. restic 0.14 does that only on the machine that prunes. */
export async function trimCache(cache: string, present: ReadonlySet<string>): Promise<void> {
  for (const path of await cachedSnapshots(cache)) if (!present.has(basename(path))) await rm(path, { force: true });
}

/** Runs `use` with an empty cache, and removes that afterwards. Its files are encrypted. Undefined if it cannot be made. */
export async function withTemporaryCache<T>(use: (cache: string) => Promise<T>): Promise<T | undefined> {
  const cache = await mkdtemp(join(tmpdir(), 'selfman-cache-')).catch(() => undefined);
  if (cache === undefined) return undefined;

  return use(cache).finally(() => rm(cache, { recursive: true, force: true }));
}

/** A cache may lack any folder. */
async function pathsIn(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.map((name) => join(folder, name));
}
