import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Guard } from './guard.ts';
import { isAlive } from './processTable.ts';

const built = join(import.meta.dirname, '../../../../dist/apps/runner/machine/guard.js');

/** A runner with an instance that needs a moment to end. */
const runner = (folder: string): string => `
import { spawn } from 'node:child_process';
import { Guard } from ${JSON.stringify(built)};
const guard = new Guard(${JSON.stringify(folder)});
const words = ['-c', 'trap "sleep 1; exit" TERM; echo; while :; do sleep 0.1; done'];
const instance = spawn('sh', words, { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
instance.stdout.once('data', () => {
  guard.add(instance.pid);
  console.log(instance.pid);
});`;

test('a runner that is started again knows when the instances of the one that crashed have ended', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-guard-'));
  const crashing = spawn(process.execPath, ['--input-type=module', '-e', runner(folder)]);
  const instance = Number(String((await once(crashing.stdout, 'data'))[0]));
  crashing.kill('SIGKILL');
  const { isAlone } = new Guard(folder);
  expect(isAlive(instance)).toBe(true);
  await isAlone;
  expect(isAlive(instance)).toBe(false);
  rmSync(folder, { recursive: true });
});
