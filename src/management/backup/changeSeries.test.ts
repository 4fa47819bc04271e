import { expect, test } from 'vitest';
import { endOfStore, expiredChanges } from './changeSeries.ts';
import { changesPart, storePart } from './snapshot.ts';

const hourMs = 3_600_000;

function snapshot(part, id: string, chain: number, fromHour: number, toHour = fromHour) {
  const times = {
    fromMs: fromHour * hourMs,
    toMs: toHour * hourMs,
    sequence: toHour * hourMs,
    seriesSequence: fromHour * hourMs,
  };
  return { ...part, ...times, id, system: 's', series: String(fromHour), bytes: 0, chain };
}

const base = snapshot(storePart, 'base', 1, 24);
const all = [
  base,
  snapshot(changesPart, 'before the base', 1, 12, 18),
  snapshot(changesPart, 'superseded', 1, 18, 25),
  snapshot(changesPart, 'around the base', 1, 18, 26),
  snapshot(changesPart, 'after the base', 1, 26, 30),
  snapshot(changesPart, 'next chain', 2, 31, 32),
];

test('a backup of the store reaches to the end of its chain', () => {
  expect(endOfStore(all, base)).toBe(30 * hourMs);
});

test('changes stay once for each series, while a backup needs them or is on its way', () => {
  const expired = (chain: number) => expiredChanges(all, 's', chain).map(({ id }) => id);

  expect(expired(2)).toEqual(['before the base', 'superseded']);
  expect(expired(3)).toEqual(['before the base', 'superseded', 'next chain']);
  expect(expiredChanges(all, 'another system', 2)).toEqual([]);
});

test('a backup that has outlived its changes has only its own time, unless it is the newest', () => {
  const weekly = snapshot(storePart, 'weekly', 1, 5);
  const changes = all.filter((one) => one !== base);

  expect(endOfStore([...all, weekly], weekly)).toBe(5 * hourMs);
  expect(endOfStore([...changes, weekly], weekly)).toBe(30 * hourMs);
});
