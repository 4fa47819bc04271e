import {
  chmodSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create, Header, list, WriteEntry } from 'tar';
import { expect, onTestFinished, test } from 'vitest';
import { pack, unpack } from './archive.ts';

test('unpacked files are private and lose special mode bits, and packed ones are readable for older peers', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-archive-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'files.tgz');
  const release = join(folder, 'release');
  mkdirSync(join(folder, 'bin'));
  for (const name of ['bin/id', 'text']) writeFileSync(join(folder, name), 'content');
  chmodSync(join(folder, 'bin/id'), 0o6777);
  await create({ file, cwd: folder, gzip: true }, ['bin/id', 'text']);
  await unpack(file, release);
  const modes = ['.', 'bin', 'bin/id', 'text'].map((name) => statSync(join(release, name)).mode & 0o7777);
  expect(modes).toEqual([0o700, 0o700, 0o700, 0o600]);
  writeFileSync(file, await pack(release, 2 ** 20));
  const packed: Record<string, number | undefined> = {};
  await list({ file, onEntry: ({ path, mode }) => void (packed[path] = mode) });
  expect(packed).toEqual({ './': 0o755, './bin/': 0o755, './bin/id': 0o755, './text': 0o644 });
  await expect(unpack(Buffer.from('no archive'.repeat(200)), release)).rejects.toThrow();
});

test('links keep their targets, and nothing is written through one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-archive-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const links = ['a', 'a/link', '../link', 'b'].map(
    (path) => new Header({ path, type: 'SymbolicLink', linkpath: folder, size: 0 }),
  );
  const headers = [...links, new Header({ path: 'b/file', type: 'File', size: 0 })];
  for (const header of headers) header.encode();
  await unpack(Buffer.concat([...headers.map(({ block }) => block!), Buffer.alloc(1024)]), join(folder, 'release'));

  expect(readlinkSync(join(folder, 'release/a'))).toBe(folder);
  expect(readdirSync(folder)).toEqual(['release']);
});

test('a file that cannot be written fails the unpacking', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'selfman-archive-'));
  const archive = create({}, [new WriteEntry({ path: 'x'.repeat(300) }, 'content')]);

  await expect(unpack(await new Response(archive).bytes(), folder.path)).rejects.toThrow('ENAMETOOLONG');
});
