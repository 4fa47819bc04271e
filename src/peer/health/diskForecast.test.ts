import { expect, test } from 'vitest';
import { forecastOf } from './diskForecast.ts';

const gigabyte = 2 ** 30;
const samples = (hours: number, freeAt: (hour: number) => number) =>
  Array.from({ length: hours }, (_, hour) => freeAt(hour) * gigabyte);
const sawtooth = (hour: number) => (hour % 24) / 2;

test('a steady loss is found after three days, also below a sawtooth', () => {
  const steady = (hour: number) => 26 - hour / 12;

  expect(forecastOf(samples(71, steady))).toBeUndefined();
  expect(forecastOf(samples(72, steady))).toEqual({ dailyLossBytes: 2 * gigabyte, daysLeft: 9.875 });
  expect(forecastOf(samples(96, (hour) => steady(hour) - sawtooth(hour))).dailyLossBytes).toBe(2 * gigabyte);
});

test.each<[string, (hour: number) => number]>([
  ['a daily sawtooth', (hour) => 13 - sawtooth(hour)],
  ['one large import', (hour) => (hour < 60 ? 100 : 5)],
  ['a disk that gets emptier', (hour) => 5 + hour],
])('%s has no forecast at any hour', (_, freeAt) => {
  const all = samples(192, freeAt);

  expect(all.flatMap((_, hour) => forecastOf(all.slice(0, hour + 1)) ?? [])).toEqual([]);
});

test('space that was freed counts from the next sample on', () => {
  const filling = samples(192, (hour) => 10 - hour / 24);

  expect(forecastOf(filling).daysLeft).toBeLessThan(2);
  expect(forecastOf([...filling, 100 * gigabyte]).daysLeft).toBeGreaterThan(90);
});
