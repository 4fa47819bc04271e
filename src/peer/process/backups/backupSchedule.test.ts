import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { orThrow } from '../../../foundation/base/index.ts';
import type { BackupSettings } from '../../../management/autopilot/index.ts';
import { Peer } from '../index.ts';
import { BackupFolder } from './backupFolder.ts';
import { type BackupHost, BackupSchedule } from './backupSchedule.ts';

let data: string;
let folder: string;
let peer: Peer;
const schedules: BackupSchedule[] = [];

beforeAll(async () => {
  data = mkdtempSync(join(tmpdir(), 'selfman-schedule-'));
  peer = await Peer.start({ name: 'a', data: join(data, 'a'), http: '127.0.0.1:0', new: true });
  for (const key of ['apple', 'kiwi']) orThrow(await peer.store.put(key, 'fruit'));
});

afterAll(async () => {
  await peer.stop();
  rmSync(data, { recursive: true });
});

beforeEach(() => {
  folder = mkdtempSync(join(data, 'backups-'));
});

afterEach(() => Promise.all(schedules.splice(0).map((schedule) => schedule.stop())));

const backupsIn = (path: string) => readdirSync(path).filter((name) => name.endsWith('.backup'));

/** Starts a schedule as on the manager, and collects its outcomes. */
function begin(settings: Partial<BackupSettings>, status: BackupHost['status'] = () => peer.status()): unknown[] {
  const told: unknown[] = [];
  const tell = async (one: unknown): Promise<void> => void told.push(one);
  const known = { folder, everyMs: 86_400_000, keep: 2, ...settings };
  schedules.push(
    new BackupSchedule(
      {
        settings: async () => known,
        status,
        fetch: (other, path, request) => fetch(`http://${other.http}${path}`, request),
        onSaved: tell,
        onFailure: tell,
      },
      50,
    ),
  );
  return told;
}

test('the last backups are kept', async () => {
  const told = begin({ everyMs: 1_000 });
  await expect.poll(() => told.length).toBeGreaterThan(2);
  await schedules[0]!.stop();
  const names = backupsIn(folder).sort();
  expect(names).toHaveLength(2);
  expect(told.at(-1)).toMatchObject({ file: join(folder, names[1]!), keys: 2, bytes: 23, warnings: [] });
});

test('a new manager continues the schedule', async () => {
  const first = begin({});
  await expect.poll(() => first).toHaveLength(1);
  const second = begin({});
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect([first, second]).toEqual([[expect.anything()], []]);
});

test('a backup with a date in the future delays none, and the next one follows it', async () => {
  writeFileSync(join(folder, 'selfman-2096-12-04T11-00-00Z.backup'), '');
  const told = begin({});
  await expect.poll(() => told).toHaveLength(1);

  const { backups } = orThrow(await new BackupFolder(folder).read(0));
  expect(backups.map(({ atMs }) => atMs < Date.now())).toEqual([true, false]);
});

test('a missing folder is reported once, and used as soon as it is there', async () => {
  const later = join(folder, 'later');
  const told = begin({ folder: later });
  await expect.poll(() => told).not.toEqual([]);
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect(told).toEqual([expect.stringMatching(/^There is no folder/)]);
  mkdirSync(later);
  await expect.poll(() => told).toHaveLength(2);
  expect(backupsIn(later)).toHaveLength(1);
});

test('a backup that fails leaves no file, and is tried again at the next time', async () => {
  const told = begin({ everyMs: 1_000 }, () => Promise.reject(new Error('The disk is full.')));
  await expect.poll(() => told.slice(0, 2)).toEqual(['The disk is full.', 'The disk is full.']);
  await schedules[0]!.stop();
  expect(readdirSync(folder)).toEqual([]);
});

test('BACKUP-11, BACKUP-12: a damaged backup replaces none, and the next attempt does not wait a day', async () => {
  const old = 'selfman-2020-01-01T00-00-00Z.backup';
  writeFileSync(join(folder, old), '');

  // The writer overwrites only the beginning of these bytes.
  const damage = () => {
    const part = readdirSync(folder).find((name) => name.endsWith('.part'))!;
    if (told.length === 0) writeFileSync(join(folder, part), Buffer.alloc(100_000, 255));
    return peer.status();
  };
  const told = begin({ keep: 1 }, damage);

  await expect.poll(() => told).toEqual([expect.stringMatching(/is damaged: .* Older backups stay/)]);
  expect(readdirSync(folder)).toEqual([old]);

  await expect.poll(() => told).toHaveLength(2);
  expect(backupsIn(folder).map((name) => join(folder, name))).toEqual([told[1].file]);
});

test('a failed removal of older backups is repeated without another backup', async () => {
  const obstacle = join(folder, 'selfman-order.txt.new');
  mkdirSync(obstacle);
  writeFileSync(join(folder, 'selfman-2020-01-01T00-00-00Z.backup'), '');

  const told = begin({ keep: 1 });
  await expect.poll(() => told).toEqual([expect.stringContaining('EISDIR')]);
  const [, written] = backupsIn(folder).sort();

  rmSync(obstacle, { recursive: true });
  await expect.poll(() => told).toHaveLength(2);
  expect(backupsIn(folder)).toEqual([written]);
});

test('a peer that stops removes what it has written', async () => {
  let resume = (): void => undefined;
  const paused = new Promise<void>((resolve) => (resume = resolve));
  const told = begin({}, () => paused.then(() => peer.status()));
  await expect.poll(() => readdirSync(folder)).toHaveLength(1);
  const stopped = schedules[0]!.stop();
  resume();
  await stopped;
  expect([readdirSync(folder), told]).toEqual([[], []]);
});
