import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { sized } from '../../fixtures/size.ts';
import { FolderSystem, shellApp } from './shellApp.ts';

const program = join(import.meta.dirname, 'randomCalls.py');
const seeds = sized({ small: 100, large: 500 });
const seedsPerMove = 100;

test(`a kept folder behaves like a plain one, also after a planned move (${seeds} seeds)`, async () => {
  const apps = await FolderSystem.of(3);
  await apps.deployFiles({ ...shellApp, 'calls.py': readFileSync(program) });

  for (let first = 0; first < seeds; first += seedsPerMove) {
    const compare = async (action: 'run' | 'read') => {
      const line = (folder: string) => `/usr/bin/python3 calls.py ${action} ${folder} ${first} ${seedsPerMove}`;
      const options = { cwd: join(apps.folder, 'shop'), maxBuffer: 1e8 };
      const plain = await promisify(execFile)('sh', ['-c', `umask 077; ${line('../plain')}`], options);

      // The pauses let the copier see the states in between.
      expect(JSON.parse(await apps.inside(`PAUSE=0.1 ${line('data')}`))).toEqual(JSON.parse(plain.stdout));
    };

    await apps.untilWhole();
    await compare('run');
    await apps.move();
    await compare('read');
    await apps.inside('rm -r data/*');
  }

  expect(await apps.selfman(['why', 'shop'])).not.toContain('may be lost');
  expect(await apps.selfman(['logs', 'shop'])).not.toContain('cannot be copied');
}, 1_200_000);
