import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { forecastOf } from '../../health/diskForecast.ts';
import { DiskSamples } from './diskSamples.ts';

let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-samples-'));
  file = join(folder, 'free-space.json');
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

function opened(): DiskSamples {
  const samples = new DiskSamples(folder);
  samples.stop();
  return samples;
}

test('a sample is due after each hour of uptime, whatever the clock does', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
  const samples = new DiskSamples(folder);
  const take = vi.spyOn(samples, 'take').mockResolvedValue();

  vi.setSystemTime(Date.now() + 1e10);
  vi.advanceTimersByTime(2.5 * 3_600_000);
  samples.stop();
  expect(take).toHaveBeenCalledTimes(2);
});

test('the last eight days survive a restart', async () => {
  writeFileSync(file, JSON.stringify(Array.from({ length: 192 }, (_, i) => i)));
  await opened().take();

  const { values } = opened();
  expect([values.length, values[0]]).toEqual([192, 1]);
  expect(values.at(-1)).toBeGreaterThan(2 ** 20);
});

test('a sample that cannot be written is kept for the next write', async () => {
  mkdirSync(file);
  const samples = opened();
  await samples.take();

  rmSync(file, { recursive: true });
  await samples.take();
  expect(opened().values).toHaveLength(2);
});

test('a damaged or oversized file gives no forecast', async () => {
  const tooLarge = JSON.stringify(Array.from({ length: 5_000 }, (_, i) => 5_000 - i));
  const property = fc.property(fc.oneof(fc.json(), fc.string()), (text) => {
    writeFileSync(file, text);
    const { values } = opened();

    expect([values.filter((one) => !(Number.isInteger(one) && one >= 0)), forecastOf(values)]).toEqual([[], undefined]);
  });

  await fc.assert(property, { seed: 106, examples: [[tooLarge], ['[1,null]'], ['[-1]'], ['[1,2']] });
});
