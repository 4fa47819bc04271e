import { expect, test } from 'vitest';
import { type Announcement, Timeline } from './index.ts';

const at = (sequence: number, epoch = 1) => ({ sequence, epoch }) as Announcement;
const contentOf = (timeline: Timeline) => timeline.last(99).map(({ sequence, epoch }) => `${sequence}/${epoch}`);

test('the playlist ends with the newest segment, and has no gap', () => {
  const timeline = new Timeline();
  expect([1, 4, 3, 3].map((sequence) => timeline.add(at(sequence)))).toEqual([true, true, true, false]);
  expect(contentOf(timeline)).toEqual(['3/1', '4/1']);
  timeline.add(at(2));
  expect(contentOf(timeline)).toEqual(['1/1', '2/1', '3/1', '4/1']);
});

test('segments outside the window are dropped and refused', () => {
  const timeline = new Timeline(2);
  for (const sequence of [1, 2, 3]) timeline.add(at(sequence));
  expect(timeline.add(at(1))).toBe(false);
  expect(contentOf(timeline)).toEqual(['2/1', '3/1']);
});

test('a new ingest replaces what the old one produced from its first segment on (TV-2)', () => {
  const timeline = new Timeline();
  for (const sequence of [2, 3, 4]) timeline.add(at(sequence));
  expect(timeline.add(at(3, 2))).toBe(true);
  expect([3, 4, 5].map((sequence) => timeline.add(at(sequence)))).toEqual([false, false, false]);
  expect(timeline.add(at(1))).toBe(true);
  expect(contentOf(timeline)).toEqual(['1/1', '2/1', '3/2']);
});
