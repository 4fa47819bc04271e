import { copyFileSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWord } from '../../../foundation/base/index.ts';
import { type BuildInput, buildFolder, inputFile, programFolder } from '../build/index.ts';
import { remove } from '../machine/index.ts';

const compiled = fileURLToPath(new URL('../../../../dist/apps/runner/build', import.meta.url));

/**
 * Copies the build program into an unpacked release, and returns the command that runs it. It runs with the isolation of
 * the application, so no link that a script leaves can lead it to a file of the peer.
 */
export async function buildCommand(folder: string, input: BuildInput): Promise<string> {
  await remove(join(folder, buildFolder));
  const program = join(folder, programFolder);
  mkdirSync(program, { recursive: true });
  for (const name of readdirSync(compiled))
    if (name.endsWith('.js')) copyFileSync(join(compiled, name), join(program, name));
  writeFileSync(join(program, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, inputFile), JSON.stringify(input));
  return `exec ${shellWord(process.execPath)} ${programFolder}/main.js`;
}
