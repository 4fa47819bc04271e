import type { PlannerResult } from '../../apps/hosting/index.ts';
import type { Git } from './git.ts';

const prefix = 'refs/heads/';

/** Reads the commits of some branches, and of the default one. */
export async function readHeads(git: Git, url: string, branches: readonly string[]): Promise<PlannerResult> {
  const refs = branches.map((branch) => prefix + branch);
  const listed = await git.run('/', 'ls-remote', '--symref', '--', url, 'HEAD', ...refs);
  const rows = listed.split('\n').map((line) => line.split('\t'));

  const defaultRef = rows.find(([value, name]) => name === 'HEAD' && value!.startsWith(`ref: ${prefix}`))?.[0];
  const defaultBranch = defaultRef?.slice(`ref: ${prefix}`.length);

  // A pattern also matches the end of a longer name, such as that of a tag.
  const heads = rows.flatMap(([hash = '', name = '']) => {
    const branch = name === 'HEAD' ? defaultBranch : refs.includes(name) ? name.slice(prefix.length) : undefined;
    return branch !== undefined && /^[\da-f]+$/.test(hash) ? [[branch, hash] as const] : [];
  });

  return { kind: 'heads', defaultBranch, heads, knownHosts: git.knownHosts };
}
