import { expect, test } from 'vitest';
import { duration } from './format.ts';

test('a time gets a unit that can be read at a glance', () => {
  expect([1, 119e3, 5_400e3, 86_400e3, 8_639_976e3].map(duration)).toEqual([
    '1 second',
    '119 seconds',
    '90 minutes',
    '24 hours',
    '100 days',
  ]);
});
