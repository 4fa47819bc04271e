import { createHash, type Hash } from 'node:crypto';
import { chmodSync, createReadStream, readdirSync, realpathSync, renameSync } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { attempt } from '../../../../../foundation/base/index.ts';
import { type ImageWork, jailHomeOf, startInJail, supervise } from '../images/imageWork.ts';
import { wildcardPattern } from './expansion.ts';

/** Takes a packed release, and returns the folder of the context in it. Every user of the image can read its files. */
export async function unpackContext(work: ImageWork, archive: string, path: string): Promise<string> {
  const taken = join(work.scratch, 'release.tgz');
  renameSync(archive, taken);
  chmodSync(taken, 0o644);

  const commands = [
    'mkdir home/release',
    // All packed files have the same time, so a compiler with a cache mount would miss their changes.
    'tar -xzf release.tgz -C home/release --touch --no-same-owner --no-same-permissions',
    'chmod -R u+w,a+rX home/release',
  ];
  await supervise(work, (print) => startInJail(work, commands.join(' && '), {}, print));

  const release = join(jailHomeOf(work), 'release');
  if (resolveWithin(release, path) === undefined)
    throw new Error(`its context ${path} is not among the deployed files`);

  return join(release, path);
}

/** Returns the hash of the files at a path, or of all files if it leads elsewhere. No build may be running in the context. */
export async function hashInContext(context: string, path: string): Promise<string> {
  const hash = createHash('sha256');
  await addTree(hash, resolveWithin(context, path) ?? realpathSync(context));

  return hash.digest('hex');
}

/** Whether a source of `COPY` with wildcards names any file. */
export function hasMatchInContext(context: string, pattern: string): boolean {
  let paths = ['.'];

  for (const part of join('/', pattern).split('/').filter(Boolean)) {
    const wanted = wildcardPattern(part);
    paths = paths.flatMap((path) =>
      namesIn(context, path).flatMap((name) => (wanted.test(name) ? join(path, name) : [])),
    );
  }

  return paths.length > 0;
}

function namesIn(context: string, path: string): readonly string[] {
  const folder = resolveWithin(context, path);
  return folder === undefined ? [] : (attempt(() => readdirSync(folder)) ?? []);
}

function resolveWithin(folder: string, path: string): string | undefined {
  const real = attempt(() => realpathSync(join(folder, path)));
  return `${real}/`.startsWith(`${realpathSync(folder)}/`) ? real : undefined;
}

async function addTree(hash: Hash, path: string): Promise<void> {
  const stats = await lstat(path);
  const names = stats.isDirectory() ? (await readdir(path)).sort() : [];
  hash.update(JSON.stringify([stats.mode, stats.isDirectory() ? names : stats.size]));

  if (stats.isSymbolicLink()) hash.update(await readlink(path));
  if (stats.isFile()) for await (const chunk of createReadStream(path)) hash.update(chunk);
  for (const name of names) await addTree(hash, join(path, name));
}
