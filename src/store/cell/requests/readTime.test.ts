import { expect, test } from 'vitest';
import { readsPerClockCheck, readTurnMs } from '../limits.ts';
import { ReadTime } from './readTime.ts';

test('reads that take long are spread over turns', () => {
  let nowMs = 0;
  const ends: (() => void)[] = [];
  const readTime = new ReadTime({ monotonicMs: () => nowMs, wallMs: () => 0 }, (run) => ends.push(run));
  const answered = (): number => {
    for (let i = 0; ; i++) {
      if (readTime.isOver()) return i;
      nowMs++;
    }
  };
  const most = readTurnMs + readsPerClockCheck;
  const first = answered();
  expect(first).toBeGreaterThanOrEqual(readTurnMs);
  expect(first).toBeLessThanOrEqual(most);
  for (const end of ends.splice(0)) end();
  expect(answered()).toBeGreaterThanOrEqual(readTurnMs);
});
