import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { appsMax } from '../../../apps/hosting/index.ts';
import { HistoryFolder } from './historyFolder.ts';
import { pointsMax } from './limits.ts';
import type { Sample } from './sample.ts';

const minuteMs = 60_000;
const dayMs = 86_400_000;
/** Midnight, when the file of a day begins again at its first slot. */
const startMs = Date.UTC(2026, 0, 10);
let parent: string;
let path: string;

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'selfman-history-'));
  path = join(parent, 'history');
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

function sampleOf(value: number, apps: readonly string[] = []): Sample {
  const values = { cpu: value, latencyP99Ms: value } as never;
  return { peer: values, apps: new Map(apps.map((app) => [app, values])) };
}

/** Adds one sample for each value, 10 s apart. */
async function add(history: HistoryFolder, fromMs: number, values: readonly number[]): Promise<void> {
  for (const [i, value] of values.entries()) await history.add(fromMs + 10_000 * i, sampleOf(value));
}

async function read(nowMs: number, rangeMs: number, endMs = nowMs) {
  return new HistoryFolder(path).read(undefined, nowMs, { rangeMs, endMs });
}

test('samples are read back across the end of the file, with gaps where the peer did not run', async () => {
  await add(new HistoryFolder(path), startMs - 20_000, [1, 2, 3]);
  await add(new HistoryFolder(path), startMs + 20_000, [4]);
  const { fromMs, stepMs, series } = await read(startMs + 20_000, minuteMs);
  expect([fromMs, stepMs, series['cpu']]).toEqual([startMs - 30_000, 10_000, [null, 1, 2, 3, null, 4]]);
  expect(series['clients']).toEqual(Array(6).fill(null));
});

test('after a day five minutes remain as the mean or the peak, also of samples before a restart', async () => {
  await add(new HistoryFolder(path), startMs, [1, 9]);
  await add(new HistoryFolder(path), startMs + minuteMs, [2]);
  await add(new HistoryFolder(path), startMs + dayMs, [7]);
  const { stepMs, series } = await read(startMs + dayMs, 10 * minuteMs, startMs);
  expect([stepMs, series['cpu'], series['latencyP99Ms']]).toEqual([300_000, [null, 4], [null, 9]]);
  // The slot after the newest sample still has the sample of the day before.
  expect((await read(startMs + dayMs + 10_000, 20_000)).series['cpu']).toEqual([7, null]);
});

test('files and reports stay bounded', async () => {
  const history = new HistoryFolder(path);
  for (let day = 1; day <= 70; day++) await add(history, startMs + day * dayMs - 10_000, [day]);
  expect(readdirSync(path).map((name) => [name, statSync(join(path, name)).size])).toEqual([
    ['1-peer.10s', 414_720],
    ['1-peer.5min', 428_544],
  ]);
  const values = (await read(startMs + 70 * dayMs - 10_000, 31 * dayMs)).series['cpu']!;
  expect(values.length).toBeLessThanOrEqual(pointsMax);
  expect(values.filter((value) => value !== null)).toEqual(Array.from({ length: 31 }, (_, i) => 40 + i));
});

test('a damaged or cut file loses only its damaged samples, and is written again', async () => {
  const history = new HistoryFolder(path);
  await add(history, startMs, [1, 2, 3]);
  const file = join(path, '1-peer.10s');
  const bytes = readFileSync(file);
  bytes[48 + 6]! ^= 1;
  writeFileSync(file, bytes);
  truncateSync(file, bytes.length - 3);
  await add(history, startMs + 30_000, [4]);
  expect((await read(startMs + 30_000, 40_000)).series['cpu']).toEqual([1, null, null, 4]);
});

test('a data folder that was removed is not created again', async () => {
  rmSync(parent, { recursive: true });
  await expect(add(new HistoryFolder(path), startMs, [1])).rejects.toThrow('ENOENT');
  expect(existsSync(parent)).toBe(false);
});

test('the files of applications are removed after 31 days, and the oldest ones above the limit', async () => {
  const history = new HistoryFolder(path);
  const age = (app: string, ms: number): void => {
    for (const extension of ['10s', '5min'])
      utimesSync(join(path, `1-app-${app}.${extension}`), new Date(), new Date(Date.now() - ms));
  };
  const has = (app: string): boolean => existsSync(join(path, `1-app-${app}.10s`));
  await history.add(Date.now(), sampleOf(1, ['expired', 'old']));
  age('expired', 32 * dayMs);
  age('old', dayMs);
  await history.add(Date.now(), sampleOf(1, ['new']));
  expect(['expired', 'old', 'new'].map(has)).toEqual([false, true, true]);
  await history.add(
    Date.now(),
    sampleOf(
      1,
      Array.from({ length: appsMax - 1 }, (_, i) => `app${i}`),
    ),
  );
  expect(['old', 'new'].map(has)).toEqual([false, true]);
});
