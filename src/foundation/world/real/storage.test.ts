import { mkdtempSync, readdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { UnsyncedFiles } from '../../../../test/fixtures/unsyncedFiles.ts';
import { type Bytes, bytesOfText, textOfBytes } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import type { DiskReport } from '../index.ts';
import { platformFiles } from './diskFiles.ts';
import { segmentBytes } from './limits.ts';
import { RealStorage } from './storage.ts';

const folders: string[] = [];

afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-storage-'));
  folders.push(folder);
  return folder;
}

/** Opens a storage on files that hold back what was not synced, and records its reports. */
async function open(folder: string, files: UnsyncedFiles) {
  const opened = await RealStorage.open(folder, 42, files);
  if (!opened.ok) throw new Error(opened.error);
  const reports: DiskReport[] = [];
  const hear: Ref<DiskReport> = { tell: (report) => void reports.push(report), tellIf: () => undefined };
  opened.value.listen(hear);
  return { storage: opened.value, reports };
}

function durableOf(reports: readonly DiskReport[]): number {
  return reports.reduce((most, report) => (report.kind === 'durable' ? Math.max(most, report.upTo) : most), 0);
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Appends numbered records in bursts, cuts the power at some moment, and returns what is left after reopening. */
async function losePower(files: UnsyncedFiles, isKept: 'nothing' | 'some') {
  const folder = newFolder();
  const { storage, reports } = await open(folder, files);
  const positions: number[] = [];
  for (let burst = 0; burst < 10; burst++) {
    for (let i = 0; i < 20; i++) positions.push(storage.append(bytesOfText(`record ${positions.length} `.repeat(50))));
    await pause(1);
  }
  const durable = durableOf(reports);
  files.cutPower(isKept);
  await storage.close();
  const again = await open(folder, files);
  const { records, damagedUpTo } = again.storage.recover();
  await again.storage.close();
  const numbers = records.map(({ bytes }) => Number(textOfBytes(bytes).split(' ')[1]));
  return { damagedUpTo, numbers, durableRecords: positions.filter((position) => position <= durable).length };
}

test('after a power loss, nothing that was reported as durable is missing', async () => {
  for (let round = 0; round < 20; round++) {
    const { damagedUpTo, numbers, durableRecords } = await losePower(
      new UnsyncedFiles(round),
      round % 2 === 0 ? 'nothing' : 'some',
    );
    expect(damagedUpTo).toBe(0);
    expect(numbers).toEqual(numbers.map((_, i) => i));
    expect(numbers.length).toBeGreaterThanOrEqual(durableRecords);
  }
});

test('without syncs, the same power loss loses durable records: the test detects it', async () => {
  let lost = 0;
  for (let round = 0; round < 5; round++) {
    const { numbers, durableRecords } = await losePower(new UnsyncedFiles(round, { doesSync: false }), 'nothing');
    lost += Math.max(0, durableRecords - numbers.length);
  }
  expect(lost).toBeGreaterThan(0);
});

test('a folder that has lost only the file of its engine is refused', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(1);
  const { storage } = await open(folder, files);
  storage.append(bytesOfText('a promise'));
  await storage.close();
  rmSync(join(folder, 'state/data.mdb'));
  const again = await RealStorage.open(folder, 42, files);
  expect(again).toMatchObject({ ok: false, error: expect.stringContaining('has lost its data') });
});

test('records continue over segments, restarts and trims', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(1);
  const record = new Uint8Array(segmentBytes / 5).fill(7);
  let { storage } = await open(folder, files);
  const ends: number[] = [];
  for (let i = 0; i < 23; i++) {
    ends.push(storage.append(record));
    await pause(5);
  }
  ends.push(storage.append(new Uint8Array(segmentBytes + 5).fill(8)));
  await storage.close();
  ({ storage } = await open(folder, files));
  expect(storage.end).toBe(ends.at(-1));
  expect(storage.recover().records.map(({ position }) => position)).toEqual(ends);
  expect(storage.recover().records).toEqual([]);
  storage.trim(ends[17]!);
  await pause(20);
  await storage.close();
  ({ storage } = await open(folder, files));
  const rest = storage.recover().records.map(({ position }) => position);
  expect(rest.at(-1)).toBe(ends.at(-1));
  expect(rest[0]).toBeLessThanOrEqual(ends[18]!);
  expect(rest.length).toBeLessThan(ends.length);
  await storage.close();
});

test('segments that are no longer needed are overwritten, and their old content is not read as records', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(5);
  const record = (i: number): Bytes => bytesOfText(`record ${i} `.repeat(70_000));
  let { storage } = await open(folder, files);
  let last = -1;
  for (let round = 0; round < 5; round++) {
    const ends: number[] = [];
    for (let i = 0; i < 24; i++) {
      ends.push(storage.append(record(++last)));
      await pause(2);
    }
    // In half of the rounds the power fails before everything is synced.
    if (round % 2 === 1) files.cutPower('some');
    await storage.close();
    ({ storage } = await open(folder, files));
    const { records, damagedUpTo } = storage.recover();
    expect(damagedUpTo).toBe(0);
    const numbers = records.map(({ bytes }) => Number(textOfBytes(bytes).split(' ')[1]));
    expect(numbers).toEqual(numbers.map((_, i) => numbers[0]! + i));
    last = numbers.at(-1)!;
    storage.trim(ends[18]!);
    await pause(10);
    expect((await files.list()).some((name) => name.startsWith('spare-'))).toBe(true);
  }
  await storage.close();
});

test('a flipped bit in a synced record is damage, and the valid records after it are found', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(2);
  let { storage } = await open(folder, files);
  const ends: number[] = [];
  for (let i = 0; i < 10; i++) {
    ends.push(storage.append(bytesOfText(`record ${i}`)));
    await pause(5);
  }
  await storage.close();
  files.turnBit('0000000000000000.journal', ends[3]! + 20);
  ({ storage } = await open(folder, files));
  const { records, damagedUpTo } = storage.recover();
  expect(damagedUpTo).toBeGreaterThan(0);
  expect(records.map(({ bytes }) => textOfBytes(bytes))).toEqual([0, 1, 2, 3, 5, 6, 7, 8, 9].map((i) => `record ${i}`));
  expect(storage.end).toBe(ends.at(-1));
  await storage.close();
});

test.each(['ENOSPC', 'EMFILE'] as const)('writes wait for a full disk (%s), a failed sync is final', async (full) => {
  const folder = newFolder();
  const files = new UnsyncedFiles(3);
  const { storage, reports } = await open(folder, files);
  files.failure = full;
  const end = storage.append(bytesOfText('waits'));
  const kinds = () => reports.map(({ kind }) => kind);
  await expect.poll(kinds).toEqual(['full']);
  expect(storage.waitingBytes).toBe(end);
  files.failure = undefined;
  await expect.poll(kinds).toEqual(['full', 'resumed', 'durable']);
  expect(durableOf(reports)).toBe(end);
  files.failure = 'EIO';
  storage.append(bytesOfText('fails'));
  await expect.poll(kinds).toContain('failed');
  files.failure = undefined;
  storage.append(bytesOfText('never'));
  await pause(20);
  expect(kinds()).toEqual(['full', 'resumed', 'durable', 'failed']);
  await storage.close();
});

test('a file that does not fit on a full disk is neither left behind nor left open', async () => {
  const folder = newFolder();
  const files = await platformFiles(folder);
  for (let i = 0; i < 3; i++) {
    symlinkSync('/dev/full', join(folder, 'spare'));
    await expect(files.create('spare', 1000)).rejects.toThrow('ENOSPC');
    expect(readdirSync(folder)).toEqual([]);
  }
  const open = readdirSync('/proc/self/fd').map((file) => {
    try {
      return readlinkSync(`/proc/self/fd/${file}`);
    } catch {
      return 'closed meanwhile';
    }
  });
  expect(open).not.toContain('/dev/full');
});

test('trimming waits if the disk is too full to remove a file', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(6);
  const { storage, reports } = await open(folder, files);
  let end = 0;
  for (let i = 0; i < 12; i++) {
    end = storage.append(new Uint8Array(segmentBytes / 3));
    await pause(5);
  }
  while (durableOf(reports) < end) await pause(5);
  const segments = async () => (await files.list()).filter((name) => name.endsWith('.journal'));
  const before = (await segments()).length;
  files.failure = 'ENOSPC';
  storage.trim(end);
  await pause(20);
  expect(await segments()).toHaveLength(before);
  files.failure = undefined;
  await expect.poll(segments).toHaveLength(1);
  expect(reports.filter(({ kind }) => kind !== 'durable')).toEqual([]);
  await storage.close();
});

test('a large batch is applied completely, and in order with the others', async () => {
  const folder = newFolder();
  const files = new UnsyncedFiles(4);
  const { storage, reports } = await open(folder, files);
  const rows = Array.from({ length: 50_000 }, (_, i) => ({ key: `row ${i}`, value: new Uint8Array(100) as Bytes }));
  storage.commit({ clear: [], rows });
  storage.commit({ clear: [{ from: 'row 2', to: 'row 3' }], rows: [{ key: 'row 25', value: bytesOfText('new') }] });
  for (let told = 0; told < 2;) {
    await pause(1);
    const tickets = reports.filter((report) => report.kind === 'committed').length;
    if (tickets === told) continue;
    told = tickets;
    storage.reveal();
  }
  expect(storage.get('row 2')).toBeUndefined();
  expect(textOfBytes(storage.get('row 25') as Bytes)).toBe('new');
  expect(storage.get('row 49999')).toHaveLength(100);
  await storage.close();
});
