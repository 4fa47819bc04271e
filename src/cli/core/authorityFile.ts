import { chmodSync, readFileSync, statSync } from 'node:fs';
import { attempt, shellWord } from '../../foundation/base/index.ts';
import { Exit } from './exit.ts';

const ofOthers = 0o007;
const readByOthers = 0o004;

/**
 * Returns the text of the file in `--ca`, and closes that file to other users. If it cannot, only a peer that
 * restarts goes on, because a refusal would take its applications down.
 */
export function readAuthorityFile(path: string, isRestart = false): string {
  const text = readFileSync(path, 'utf8');
  if (!isReadableByAll(path)) return text;

  attempt(() => chmodSync(path, statSync(path).mode & ~ofOthers));
  const problem = `every user of this machine can read ${path}, and can join the system with it. Run: chmod 600 ${shellWord(path)}`;

  if (!isReadableByAll(path)) console.error(`Every user of this machine could read ${path}. It is private now.`);
  else if (isRestart) console.error(`Warning: ${problem}`);
  else throw new Exit(2, `Nothing was changed, because ${problem}`);

  return text;
}

function isReadableByAll(path: string): boolean {
  const found = statSync(path);

  return found.isFile() && (found.mode & readByOthers) !== 0;
}
