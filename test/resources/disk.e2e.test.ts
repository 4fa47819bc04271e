import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Launcher } from '../../src/apps/runner/machine/isolation/launcher.ts';
import { outcomeOf, Processes } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const wait = { timeout: 60_000, interval: 500 };
let processes: Processes;
let disk: string;

/** The disk has far more bytes than the test writes, and few inodes. */
beforeAll(async () => {
  processes = await Processes.start(0, ['--ingress', '127.0.0.1:0']);
  disk = join(processes.folder, 'a');
  mkdirSync(disk);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16g,nr_inodes=4000,mode=755', 'tmpfs', disk]);
  await processes.startPeer('a');
});

afterAll(async () => {
  await processes?.peers[0]?.stop();
  execFileSync('umount', ['--lazy', disk]);
  await processes?.stop();
});

const selfman = (...words: string[]) => outcomeOf(process.execPath, [program, ...words, '--data', disk]);

test('disk shows an application, and its caches go when the inodes run short', async () => {
  const folder = join(processes.folder, 'shop');
  mkdirSync(folder);
  writeFileSync(join(folder, 'index.html'), 'shop');
  expect(await selfman('deploy', folder)).toMatchObject({ code: 0 });

  const cached = join(disk, 'apps/npm/package');
  writeFileSync(cached, Buffer.alloc(3 * 2 ** 20));
  expect((await selfman('disk')).out).toMatch(/^caches +3\.0 MiB$[\s\S]*^shop +\d/m);
  expect((await selfman('disk', 'shop')).out).toMatch(/^KIND +a\nreleases /);
  expect(await selfman('disk', 'nothing')).toMatchObject({
    code: 1,
    errors: expect.stringContaining('No peer has files'),
  });

  mkdirSync(join(disk, 'many'));
  for (let left = statfsSync(disk).ffree; left > 280; left--) writeFileSync(join(disk, 'many', String(left)), '');

  await expect.poll(() => existsSync(cached), wait).toBe(false);
  await expect.poll(async () => (await selfman('status')).out, wait).toMatch(/The disk of peer a is 9\d % full/);
  expect((await selfman('disk')).out).toMatch(/^a +16\.0 GiB .* [01] % +9\d %$/m);
});

test('a runner that starts without a free inode finds its isolation all the same', () => {
  expect(() => {
    for (;;) writeFileSync(join(disk, 'many', randomUUID()), '');
  }).toThrow('ENOSPC');

  expect(new Launcher(disk, join(disk, 'apps')).isolation).toBe('jail');
});
