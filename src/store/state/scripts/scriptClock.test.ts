import { expect, test } from 'vitest';
import { ScriptClock } from './scriptClock.ts';

test('microseconds rise across leaders while the clocks stand still (SCRIPT-6)', () => {
  const micros: number[] = [];
  let logMs = 5_000;

  for (const scripts of [3, 2_500, 1, 1]) {
    const clock = new ScriptClock();
    clock.onLeading(logMs, logMs);
    for (let i = 0; i < scripts; i++) {
      logMs = Math.max(logMs, clock.entryMsMin);
      micros.push(clock.take(logMs));
    }
  }

  expect(micros).toEqual([...new Set(micros)].sort((a, b) => a - b));
  expect(logMs).toBeLessThan(5_010);
});

test('a read at a follower whose clock was ahead changes neither later reads nor log time', () => {
  const clock = new ScriptClock();
  clock.take(9_000_000);
  expect(clock.take(5_000)).toBe(5_000_000);

  clock.onLeading(4_000, 5_000);
  expect(clock.entryMsMin).toBe(5_001);
});
