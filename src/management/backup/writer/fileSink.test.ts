import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FileSink } from './fileSink.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-sink-'));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

test('if two commands write a file with the same name, the first to finish gets it and the other fails', async () => {
  const path = join(folder, 'monday');
  const first = await FileSink.open(path);
  const second = await FileSink.open(path);
  await first.write(Buffer.from('first'));
  await second.write(Buffer.from('second, and longer'));
  await first.finish();
  await expect(second.finish()).rejects.toThrow(`${path} already exists. Use another file name.`);
  await second.abandon();
  expect(readFileSync(path, 'utf8')).toBe('first');
  expect(readdirSync(folder)).toEqual(['monday']);
});

test('a folder is not replaced', async () => {
  await expect(FileSink.open(folder)).rejects.toThrow(`${folder} is a folder. Use a new file in it.`);
});

test('the error for a missing folder has the path', async () => {
  const path = join(folder, 'none', 'monday');
  await expect(FileSink.open(path)).rejects.toThrow(
    `There is no folder ${join(folder, 'none')}. Create it, or choose another path.`,
  );
});

test('a file in a folder that can be written but not read is finished with a warning', () => {
  const path = join(folder, 'monday');
  const built = join(import.meta.dirname, '../../../../dist/management/backup/writer/fileSink.js');
  // Root can read every folder, so the process changes its user after loading.
  const script = `
    const { FileSink } = await import('${built}');
    if (process.getuid() === 0) process.setuid(65534);
    const sink = await FileSink.open('${path}');
    await sink.write(Buffer.from('whole'));
    console.error(await sink.finish());`;
  chmodSync(folder, 0o333);
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  chmodSync(folder, 0o700);
  expect(stderr).toContain(
    `${path} is complete, but its folder could not be synced, so a power failure now could lose it: EACCES`,
  );
  expect(status).toBe(0);
  expect(readFileSync(path, 'utf8')).toBe('whole');
});

test('a file that does not fit on the disk is not finished', () => {
  const path = join(folder, 'monday');
  const built = join(import.meta.dirname, '../../../../dist/management/backup/writer/fileSink.js');
  const script = `
    const { FileSink } = await import('${built}');
    const sink = await FileSink.open('${path}');
    await sink.write(Buffer.alloc(100_000));
    await sink.finish();`;
  // The limit of one block makes the process write only a part of the data.
  const cramped = 'ulimit -f 1 && exec node --input-type=module -e "$0"';
  const { status, stderr } = spawnSync('sh', ['-c', cramped, script], { encoding: 'utf8' });
  expect(stderr).toContain(`${path} cannot be written: EFBIG`);
  expect(status).toBe(1);
  expect(readdirSync(folder)).not.toContain('monday');
});
