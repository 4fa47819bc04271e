import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { bytesOfText } from '../../base/index.ts';
import type { DiskReport } from '../index.ts';
import { Committer } from './committer.ts';
import { EngineView, openDatabase } from './engine.ts';
import { freeSpaceIn } from './freeSpace.ts';
import type { Database } from './rowTree.ts';

let folder: string;
let writer: Database;
let reader: Database;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-committer-'));
  writer = openDatabase(folder);
  reader = openDatabase(folder);
});

afterEach(async () => {
  await reader.close();
  await writer.close();
  rmSync(folder, { recursive: true });
});

const { EDQUOT, EIO } = constants.errno;
const batch = { clear: [], rows: [{ key: 'a', value: bytesOfText('1') }] };
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * The engine of this folder on a disk with an exhausted quota: commits fail with an error number, and new files get no
 * space.
 */
function underQuota(number: number) {
  const quota = { isUsedUp: true, tries: 0 };
  const limited = new Proxy(writer, {
    get: (engine, name) => {
      if (name !== 'childTransaction' || !quota.isUsedUp) return Reflect.get(engine, name).bind(engine);
      return async () => {
        quota.tries++;
        const commitError = Promise.reject(Object.assign(new Error('no room'), { code: number }));
        throw Object.assign(new Error('Commit failed'), { commitError });
      };
    },
  });
  const space = { isFree: async () => true, isGiven: async () => !quota.isUsedUp };
  const reports: DiskReport[] = [];
  return { quota, reports, committer: new Committer(limited, reader, space, (report) => reports.push(report)) };
}

// If a write is cut short, the engine reports a broken disk.
test.each([
  ['no room', EDQUOT],
  ['a broken disk', EIO],
])('waits while a quota is exhausted, though the disk has space and the engine reports %s', async (_, number) => {
  const { quota, reports, committer } = underQuota(number);
  committer.commit(batch);
  await expect.poll(() => reports).not.toEqual([]);
  await pause(300);
  expect(reports.map(({ kind }) => kind)).toEqual(['full']);
  expect(quota.tries).toBe(1);
  quota.isUsedUp = false;
  while (reports.length < 3) await pause(10);
  expect(reports.map(({ kind }) => kind)).toEqual(['full', 'resumed', 'committed']);
  const view = EngineView.latest(reader);
  expect(view.get('a')).toEqual(batch.rows[0]!.value);
  view.close();
  await committer.close();
});

test('checking the space for new files leaves no file behind', async () => {
  const before = readdirSync(folder);
  expect(await freeSpaceIn(folder).isGiven(3_000_000)).toBe(true);
  expect(readdirSync(folder)).toEqual(before);
});
