import { spawnSync } from 'node:child_process';
import { verdictsPath } from './verdicts.ts';

/** Saving verdicts does not outdate them. */
const testedFiles = ['--', '.', `:!${verdictsPath}*`];

/** Returns undefined if git fails, as it does for a commit that this clone lacks. */
function git(...words: string[]): string | undefined {
  const { status, stdout } = spawnSync('git', words, { encoding: 'utf8' });

  return status === 0 ? stdout.trim() : undefined;
}

/** Returns why git cannot read this checkout, for example because another user owns it. */
export function gitRefusal(): string | undefined {
  const { status, stderr, error } = spawnSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' });

  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

/** Returns the last commit up to `revision` that changed more than verdicts. */
export function testedCommit(revision = 'HEAD'): string {
  const commit = git('log', '-1', '--format=%h', '--abbrev=8', '--end-of-options', revision, ...testedFiles);
  if (!commit) throw new Error(`This repository has no commit ${revision}.`);

  return commit;
}

export function headCommit(): string {
  return git('rev-parse', '--short=8', 'HEAD')!;
}

export function hasLocalChanges(): boolean {
  return git('status', '--porcelain', ...testedFiles) !== '';
}

/** Whether `commit` is `first`, or follows it on the way to HEAD. */
export function isSince(commit: string, first: string): boolean {
  const isAncestor = (older: string, newer: string) => git('merge-base', '--is-ancestor', older, newer) !== undefined;

  return isAncestor(first, commit) && isAncestor(commit, 'HEAD');
}

export function commitsAfter(commit: string): number {
  return Number(git('rev-list', '--count', `${commit}..HEAD`) ?? Number.MAX_SAFE_INTEGER);
}

/** Whether a later commit has the line `Fixes: TEST` in its message. */
export function isFixedAfter(commit: string, test: string): boolean {
  // After a rebase only the commit that saved the verdict is known.
  const saving = () => git('log', '--format=%h', `-S${commit}`, '--', verdictsPath)?.split('\n').at(-1);
  const first = isSince(commit, commit) ? commit : saving() || commit;

  // A reworded or rebased copy of the commit that failed is no later fix.
  const lines = git('log', '--format=%B', '--cherry-pick', '--right-only', `${first}...HEAD`)?.split('\n') ?? [];

  return lines.includes(`Fixes: ${test}`);
}
