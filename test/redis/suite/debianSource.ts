import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** Returns the folder of Redis' source. It is fetched once from Debian, with lists of its own, so apt stays unchanged. */
export function redisSource(): string {
  const folder = resolve('.cache/redis-source');
  const tree = join(folder, 'tree');
  if (existsSync(tree)) return tree;
  rmSync(folder, { recursive: true, force: true });
  for (const name of ['lists/partial', 'cache', 'unpacked']) mkdirSync(join(folder, name), { recursive: true });
  const source =
    'deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main';
  writeFileSync(join(folder, 'sources.list'), `${source}\n`);
  const options = [
    `Dir::Etc::sourcelist=${folder}/sources.list`,
    'Dir::Etc::sourceparts=-',
    `Dir::State::lists=${folder}/lists`,
    `Dir::Cache=${folder}/cache`,
  ].flatMap((option) => ['-o', option]);
  const run = (program: string, ...words: string[]) => execFileSync(program, words, { cwd: folder, stdio: 'pipe' });
  run('apt-get', ...options, 'update');
  run('apt-get', ...options, 'source', '--download-only', 'redis');
  run(
    'tar',
    'xf',
    readdirSync(folder).find((name) => name.includes('.orig.tar'))!,
    '-C',
    'unpacked',
    '--strip-components=1',
  );
  // The file runs its tests twice under the same names: with EVAL, and with FUNCTION and FCALL.
  const scripting = join(folder, 'unpacked/tests/unit/scripting.tcl');
  writeFileSync(scripting, readFileSync(scripting, 'latin1').replace('is_eval {0 1}', 'is_eval {1}'), 'latin1');
  renameSync(join(folder, 'unpacked'), tree);
  return tree;
}
