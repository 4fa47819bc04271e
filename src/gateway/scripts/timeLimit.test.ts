import { expect, test } from 'vitest';
import { TimeLimit } from './timeLimit.ts';

test.each([
  ['steady work', [40, 100, 200, 250], 251],
  ['a short run that was stopped for a second', [2, 1_002, 1_005, 1_050], 1_060],
  ['a second long gap', [2, 400], 800],
  ['a long gap after much work', [100], 400],
])('%s is late at its last check', (_, inTime, late) => {
  let nowMs = 0;
  const limit = new TimeLimit(() => nowMs);
  for (nowMs of inTime) expect(limit.isLate()).toBe(false);
  nowMs = late;
  expect(limit.isLate()).toBe(true);
});
