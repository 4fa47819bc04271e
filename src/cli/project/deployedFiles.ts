import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { type Commit, commitTextOf } from '../../management/httpApi/index.ts';
import { gitBytesMax } from '../core/limits.ts';

/** `.selfman` is the default folder of a peer. */
const leftOut = /(^|\/)(\.env[^/]*|node_modules|\.git|\.selfman)(\/|$)/;

/** Returns the files of a folder without packages, secrets and what git ignores, and its links that lead nowhere. */
export function filesIn(folder: string): { readonly files: readonly string[]; readonly deadLinks: readonly string[] } {
  const kept = (listedByGit(folder) ?? walk(folder)).filter((file) => !leftOut.test(file));
  const missing = new Set(kept.filter((file) => !existsSync(join(folder, file))));
  // Git also lists files that were deleted.
  const isLink = (file: string): boolean => linkStatsOf(join(folder, file))?.isSymbolicLink() ?? false;
  return { files: kept.filter((file) => !missing.has(file)), deadLinks: [...missing].filter(isLink) };
}

export function uncommittedIn(folder: string): number {
  return gitIn(folder, 'status', '--porcelain', '-z', '.')?.length ?? 0;
}

/** Undefined outside of a repository, and before its first commit. */
export function commitIn(folder: string): Commit | undefined {
  const format = '--format=%H%n%an%n%s';
  const shown = gitIn(folder, 'log', '-1', '--no-show-signature', '--encoding=UTF-8', format, 'HEAD', '--')?.[0];
  if (shown === undefined) return undefined;

  const [hash = '', author = '', subject = ''] = shown.split('\n');
  const changes = uncommittedIn(folder) > 0 && ({ hasChanges: true } as const);

  return { hash, author: commitTextOf(author), subject: commitTextOf(subject), ...changes };
}

function linkStatsOf(path: string): ReturnType<typeof lstatSync> {
  return lstatSync(path, { throwIfNoEntry: false });
}

/** Git lists a submodule or a nested repository as one entry. Undefined outside of a repository. */
export function listedByGit(folder: string): readonly string[] | undefined {
  return gitIn(folder, 'ls-files', '-co', '--exclude-standard', '-z')?.flatMap((name) => {
    const path = join(folder, name);
    // A folder without a repository has taken the place of a file, and its own files are listed.
    if (linkStatsOf(path)?.isDirectory()) return isRepository(path) ? filesBelow(folder, name) : [];
    return [name];
  });
}

function isRepository(folder: string): boolean {
  return existsSync(join(folder, '.git'));
}

function filesBelow(folder: string, name: string): readonly string[] {
  const path = join(folder, name);
  const files = (isRepository(path) ? listedByGit(path) : undefined) ?? walk(path);
  return files.map((file) => join(name, file));
}

/** The names that a git command prints; undefined outside of a repository. */
function gitIn(folder: string, ...words: string[]): readonly string[] | undefined {
  try {
    const output = execFileSync('git', words, {
      cwd: folder,
      maxBuffer: gitBytesMax,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return String(output)
      .split('\0')
      .filter((file) => file !== '');
  } catch {
    return undefined;
  }
}

/** Links to folders are followed, but not to one that they are in. */
function walk(folder: string): readonly string[] {
  const isAround = (path: string): boolean => `${realpathSync(folder)}${sep}`.startsWith(`${realpathSync(path)}${sep}`);
  return readdirSync(folder).flatMap((name) => {
    if (leftOut.test(name)) return [];
    const path = join(folder, name);
    const isFolder = existsSync(path) && statSync(path).isDirectory() && !isAround(path);
    return isFolder ? filesBelow(folder, name) : [name];
  });
}
