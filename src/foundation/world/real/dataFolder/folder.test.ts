import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { EngineView, openDatabase } from '../engine.ts';
import { Folder, folderFormat } from './folder.ts';
import { earlierLockName, lockName } from './folderLock.ts';
import { OfflineFolder } from './offlineFolder.ts';

const folders: string[] = [];

afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

function newPath(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-folder-'));
  folders.push(folder);
  return join(folder, 'data');
}

function open(path: string, name = 'a'): Folder {
  const folder = Folder.open(path, name);
  if (!folder.ok) throw new Error(folder.error);
  return folder.value;
}

/** The error with which a folder is refused. */
function refusal(path: string): string {
  const folder = Folder.open(path, 'a');
  if (folder.ok) throw new Error('it was opened');
  return folder.error;
}

test('an empty folder becomes a new peer and remains that peer', () => {
  const path = newPath();
  const first = open(path);
  expect(first.name).toBe('a');
  expect(first.incarnation).toMatch(/^[0-9a-f]{16}$/);
  first.close();
  const again = open(path, 'another name');
  expect([again.name, again.incarnation]).toEqual(['a', first.incarnation]);
  again.close();
  rmSync(path, { recursive: true });
  const wiped = open(path);
  expect(wiped.incarnation).not.toBe(first.incarnation);
  wiped.close();
});

test('a folder in use is refused until it is closed', () => {
  const path = newPath();
  const folder = open(path);
  expect(refusal(path)).toContain(`is in use by process ${process.pid}, `);
  expect(OfflineFolder.holder(path)).toBe(process.pid);
  expect(refusal(path)).toContain('stop that peer or choose another folder');
  folder.close();
  expect(OfflineFolder.holder(path)).toBeUndefined();
  open(path).close();
});

test('the lock of an earlier version keeps others out while its process reads from the engine', async () => {
  const path = newPath();
  open(path).close();
  const database = openDatabase(join(path, 'state'));
  const view = EngineView.latest(database);
  writeFileSync(join(path, earlierLockName), `${process.pid} 1`);
  expect(refusal(path)).toContain(`is in use by process ${process.pid}, `);
  expect(await OfflineFolder.open(path)).toMatchObject({ error: expect.stringContaining('is in use by process') });
  view.close();
  void database.close();
  open(path).close();
  expect(existsSync(join(path, earlierLockName))).toBe(false);
});

test('a damaged lock is refused with advice, and a folder without a lock opens as the same peer', () => {
  const path = newPath();
  open(path).close();
  const content = join(path, lockName, 'data.mdb');
  for (const bytes of [new Uint8Array(8192), readFileSync(content).subarray(0, 100)]) {
    writeFileSync(content, bytes);
    expect(refusal(path)).toContain(`if no peer uses the folder, here or in another container, remove ${path}/holder`);
  }
  rmSync(join(path, lockName), { recursive: true });
  open(path).close();
});

test('a folder whose identity cannot be written is not locked', () => {
  const path = newPath();
  mkdirSync(join(path, 'identity.json.new'), { recursive: true });
  expect(refusal(path)).toContain(path);
  expect(OfflineFolder.holder(path)).toBeUndefined();
  rmSync(join(path, 'identity.json.new'), { recursive: true });
  open(path).close();
});

test('a copied folder is refused and a moved one is accepted', () => {
  const path = newPath();
  open(path).close();
  cpSync(path, `${path}-copy`, { recursive: true });
  expect(refusal(`${path}-copy`)).toContain('is a copy of another peer');
  renameSync(path, `${path}-moved`);
  open(`${path}-moved`).close();
});

test('a folder with other files, a damaged identity or a newer format is refused with advice', () => {
  const path = newPath();
  mkdirSync(path);
  writeFileSync(join(path, 'letter.txt'), 'dear reader');
  expect(refusal(path)).toContain('choose an empty folder');
  rmSync(join(path, 'letter.txt'));
  open(path).close();
  const identity = join(path, 'identity.json');
  const good = readFileSync(identity, 'utf8');
  writeFileSync(identity, good.slice(0, 20));
  expect(refusal(path)).toContain('identity.json is damaged');
  writeFileSync(identity, good.replace('"format": 1', `"format": ${folderFormat + 1}`));
  expect(refusal(path)).toContain(`newer version (format ${folderFormat + 1})`);
  writeFileSync(identity, good);
  open(path).close();
});

test('a raised format is kept and never lowered', () => {
  const path = newPath();
  const folder = open(path);
  const formatNow = () => JSON.parse(readFileSync(join(path, 'identity.json'), 'utf8')).format;
  expect(formatNow()).toBe(1);
  expect(folder.raiseFormat(2)).toBe(true);
  expect(folder.raiseFormat(1)).toBe(true);
  folder.close();
  open(path).close();
  expect(formatNow()).toBe(2);
});

test('a path that is no folder or is not writable is refused with an error', () => {
  const path = newPath();
  writeFileSync(path, 'a file');
  expect(refusal(path)).toContain('is not a folder');
  expect(refusal(join(path, 'below'))).toContain('is not a folder');

  rmSync(path);
  mkdirSync(path);
  chmodSync(path, 0o555);
  chmodSync(dirname(path), 0o755);

  // Root may write everywhere.
  if (process.getuid!() === 0) process.seteuid!(65_534);
  try {
    expect(refusal(path)).toContain('cannot be written');
  } finally {
    process.seteuid!(process.getuid!());
  }
});

test('a folder that cannot be created is refused without endless retries', () => {
  expect(refusal('/proc/selfman/data')).toMatch(/^\/proc\/selfman\/data cannot be (created|written)/);
});

test('a folder is created with all its missing parents', () => {
  const path = join(newPath(), 'peers', 'a');
  open(path).close();
  expect(existsSync(path)).toBe(true);
});

test('the removal of a folder in use is reported with an error', async () => {
  const path = newPath();
  const folder = open(path);
  const lost = new Promise<string>((resolve) => folder.guard(resolve));
  rmSync(path, { recursive: true });
  expect(await lost).toContain(`${path} was removed while in use`);
  folder.close();
});
