import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { interimPauseMs } from './interim.ts';
import { expiredSnapshots } from './retention.ts';
import type { Snapshot } from './snapshot.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const volume = { kind: 'folder', name: 'shop.web', data: 'f1' } as const;

test('interim backups take a tenth of a core at most (BACKUP-19)', () => {
  expect([2_000, 80_000, 6 * minuteMs].map(interimPauseMs)).toEqual([10 * minuteMs, 800_000, hourMs]);
});

test.each([1, 7])('interim backups are thinned, and push none of %i regular ones out (BACKUP-20)', (keep) => {
  const endMs = 10 * dayMs + 18 * hourMs;
  let kept: Snapshot[] = [];

  for (let ms = 0; ms <= endMs; ms += 10 * minuteMs) {
    const round = ms - (ms % dayMs);
    kept.push(snapshot(ms, { ...volume, sequence: ms + 1, runMs: ms, ...(ms === round ? { round } : { interim: 1 }) }));
    if (ms % (6 * hourMs) !== 0) continue;

    const parts = [{ ...volume, check: { atMs: 0, series: String(round) } }];
    const gone = expiredSnapshots(kept, parts, { system: 'old', keep, everyMs: dayMs });
    kept = kept.filter((one) => !gone.includes(one));
  }

  const ages = kept.filter(({ interim }) => interim).map(({ toMs }) => endMs - toMs);
  expect(kept.length - ages.length).toBe(keep);
  expect(ages.filter((ms) => ms < 3 * hourMs)).toHaveLength(18);
  expect(ages.filter((ms) => ms >= 3 * hourMs)).toHaveLength(22);
  expect(Math.max(...ages)).toBe(dayMs);
});
