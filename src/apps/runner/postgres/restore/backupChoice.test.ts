import { expect, test } from 'vitest';
import { chooseBackups, chooseBackupsOfPoint } from './backupChoice.ts';

test('a restore to the end passes over a base backup without a mark only for one that is about as recent', () => {
  const source = { name: 'shop.db', owners: ['x'], ancestors: [] };
  const marked = { id: 'marked', owner: 'x', fromMs: 0, toMs: 1_000 };
  const choose = (fromMs) =>
    chooseBackups({ backups: [marked, { id: 'new', owner: 'x', fromMs }] }, source, 'end')[0].id;

  expect([2_000, 3_600_000].map(choose)).toEqual(['marked', 'new']);
});

test.each([
  ['ahead', 9_000_000, 2_000],
  ['behind', 2_000, 1_000],
])('a restore to the end takes the newest backup after a clock was %s (BACKUP-6)', (_, olderMs, newerMs) => {
  const backups = [olderMs, newerMs].map((ms, sequence) => ({
    id: `${sequence}`,
    owner: 'x',
    fromMs: ms,
    toMs: ms,
    sequence,
  }));

  const chosen = chooseBackups({ backups }, { name: 'shop.db', owners: ['x'], ancestors: [] }, 'end');

  expect(chosen.map(({ id }) => id)).toEqual(['1']);
});

test.each([
  ['older', 31],
  ['newer', 29],
])('of two series, a restore to the end takes the %s one if that was written last (BACKUP-6)', (id, sequence) => {
  const backups = [
    { id: 'older', owner: 'x', fromMs: 0, toMs: 9_000, seriesSequence: 10, sequence },
    { id: 'newer', owner: 'x', fromMs: 1_000, toMs: 2_000, seriesSequence: 20, sequence: 30 },
  ];

  const chosen = chooseBackups({ backups }, { name: 'shop.db', owners: ['x'], ancestors: [] }, 'end');

  expect(chosen.map((one) => one.id)).toEqual([id]);
});

test('a restore point that a late clock has dated before its base backup is looked for there too', () => {
  const backups = [
    { id: 'old', owner: 'x', fromMs: 0, toMs: 10_000 },
    { id: 'replaced', owner: 'x', fromMs: 20_000, toMs: 60_000 },
    { id: 'own', owner: 'x', fromMs: 61_000, toMs: 90_000 },
    { id: 'foreign', owner: 'y', fromMs: 0, toMs: 90_000 },
  ];

  const chosen = chooseBackupsOfPoint({ backups }, { name: 'shop.db', owners: ['x'], ancestors: [] }, 58_000);

  expect(chosen.map(({ id }) => id)).toEqual(['replaced', 'own', 'old']);
});
