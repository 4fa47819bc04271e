import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const commits = join(root, '.cache/commits');

/**
 * Builds a commit of this repository, given as a hash, a tag or `HEAD~3`, and returns the path of the built checkout. The first time takes half a minute
 * and installs packages; later calls find it in `.cache/commits`.
 */
export function builtCommit(commit) {
  const hash = hashOf(commit);
  const folder = join(commits, hash);
  if (existsSync(folder)) return folder;
  mkdirSync(commits, { recursive: true });
  // Renamed when complete, so an interrupted build is never used and concurrent builds do not collide.
  const unfinished = mkdtempSync(join(commits, 'unfinished-'));
  try {
    const archive = join(unfinished, 'commit.tar');
    execFileSync('git', ['archive', `--output=${archive}`, hash], { cwd: root });
    execFileSync('tar', ['-xf', archive, '-C', unfinished]);
    rmSync(archive);
    execFileSync(process.execPath, ['scripts/prepare.mjs', '--quiet'], { cwd: unfinished, stdio: 'inherit' });
    if (!existsSync(folder)) renameSync(unfinished, folder);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
  return folder;
}

function hashOf(commit) {
  try {
    const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${commit}^{commit}`];
    return execFileSync('git', words, { cwd: root, encoding: 'utf8' }).trim();
  } catch {
    const cure = 'Check its name. In a shallow clone, run `git fetch --unshallow` first';
    throw new Error(`This repository has no commit ${commit}. ${cure}.`);
  }
}
