import { expect, test } from 'vitest';
import { UnsyncedFiles } from '../../../../../test/fixtures/unsyncedFiles.ts';
import type { DiskReport } from '../../index.ts';
import type { DiskFile } from '../diskFiles.ts';
import { segmentBytes } from '../limits.ts';
import { Journal } from './journal.ts';

/** A disk with limited space for new files. Existing files can be overwritten. */
class SmallDisk extends UnsyncedFiles {
  roomBytes = 0;

  override async create(name: string, sizeBytes: number): Promise<DiskFile> {
    if (sizeBytes > this.roomBytes) throw Object.assign(new Error('no room'), { code: 'ENOSPC' });
    this.roomBytes -= sizeBytes;
    return super.create(name, sizeBytes);
  }
}

async function open(disk: SmallDisk) {
  const reports: DiskReport['kind'][] = [];
  const journal = await Journal.open(disk, 42, ({ kind }) => void (kind !== 'durable' && reports.push(kind)));
  return { journal, reports };
}

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 2));
}

test('records from the time of a full disk are written piece by piece as space becomes free', async () => {
  const disk = new SmallDisk(1);
  const { journal, reports } = await open(disk);
  const sizes = [0.4, 0.4, 0.4, 0.4, 1.2, 0.4, 0.4].map((part) => Math.floor(part * segmentBytes));
  const ends = sizes.map((size, i) => journal.append(new Uint8Array(size).fill(i)));
  await until(() => reports.includes('full'));
  let pieces = 0;
  for (; journal.waitingBytes > 0; pieces++) {
    const before = journal.waitingBytes;
    disk.roomBytes = 1.3 * segmentBytes;
    await until(() => journal.waitingBytes < before);
  }
  expect(pieces).toBe(4);
  await journal.close();
  const { records, damagedUpTo } = (await open(disk)).journal.recover();
  expect(damagedUpTo).toBe(0);
  expect(records.map(({ position }) => position)).toEqual(ends);
  expect(records.map(({ bytes }) => [bytes[0], bytes.length])).toEqual(sizes.map((size, i) => [i, size]));
});

test.each([
  ['before', []],
  ['after', ['full', 'resumed']],
] as const)('a full disk accepts writes to segments that were freed %s they were needed', async (when, expected) => {
  const disk = new SmallDisk(2);
  disk.roomBytes = 3 * segmentBytes;
  const { journal, reports } = await open(disk);
  const append = (): number => journal.append(new Uint8Array(0.3 * segmentBytes));
  for (let i = 0; i < 9; i++) {
    append();
    await until(() => journal.waitingBytes === 0);
  }
  const { end } = journal;
  if (when === 'before') journal.trim(end);
  append();
  if (when === 'after') {
    await until(() => reports.includes('full'));
    journal.trim(end);
  }
  for (let i = 0; i < 5; i++) {
    await until(() => journal.waitingBytes === 0);
    append();
  }
  await until(() => journal.waitingBytes === 0);
  expect(disk.roomBytes).toBe(0);
  expect(reports).toEqual(expected);
  await journal.close();
});
