import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { resolveIn, userIn } from './imageFiles.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'selfman-image-')));
const links = { etc: '/real', up: '../../..', host: '/', loop: 'loop' };
mkdirSync(join(root, 'real'));
for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, name));
writeFileSync(join(root, 'real/passwd'), 'app:x:999:998::/home/app:/bin/sh\n');
writeFileSync(join(root, 'real/group'), 'app:x:998:\nmail:x:8:other,app\n');
afterAll(() => rmSync(root, { recursive: true }));

test('no path leads out of the image', async () => {
  expect(resolveIn(root, '/up/host/etc/passwd')).toBe(join(root, 'real/passwd'));

  const names = fc.array(fc.constantFrom(...Object.keys(links), '..', '.', '', 'real', 'usr', 'passwd'));
  const staysWithin = (parts) => realpathSync(resolveIn(root, parts.join('/')) ?? root).startsWith(root);
  await fc.assert(fc.property(names, staysWithin), { seed: 61, numRuns: 1_000 });
});

test.each([
  ['', { uid: 0, gid: 0 }],
  ['app', { uid: 999, gid: 998, additionalGids: [998, 8], home: '/home/app' }],
  ['999:mail', { uid: 999, gid: 8, additionalGids: [8] }],
  ['1001', { uid: 1001, gid: 0, home: '/' }],
])('finds the user %j', (text, expected) => {
  expect(userIn(root, text)).toMatchObject(expected);
});

test('names a user or a group that the image lacks', () => {
  expect(() => userIn(root, 'nobody')).toThrow('no user nobody');
  expect(() => userIn(root, 'app:staff')).toThrow('no group staff');
});
