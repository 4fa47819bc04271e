import { expect, test } from 'vitest';
import { LogClock } from './logClock.ts';

const hourMs = 3_600_000;
const startMs = 1_700_000_000_000;

/** The clock of a leader of three members, which is wrong by `aheadMs`. */
function leader(aheadMs: number) {
  const time = { nowMs: 0, aheadMs };
  const clock = { wallMs: () => startMs + time.nowMs + time.aheadMs, monotonicMs: () => time.nowMs };
  const log = new LogClock(clock, 2);
  return { time, log, ahead: () => log.nowMs - startMs - time.nowMs };
}

test('one wrong clock changes nothing, whichever member has it', () => {
  for (const wrong of [hourMs, -hourMs]) {
    const { log, ahead } = leader(wrong);
    log.hear('b', startMs);
    log.hear('c', startMs);
    expect(Math.abs(ahead())).toBeLessThanOrEqual(1_000);
    const sound = leader(0);
    sound.log.hear('b', startMs + wrong);
    sound.log.hear('c', startMs);
    expect(sound.ahead()).toBe(0);
  }
});

test('a clock jump between two heartbeats does not change the estimate of the other clocks', () => {
  const { time, log, ahead } = leader(0);
  log.hear('b', startMs);
  time.nowMs = 50;
  time.aheadMs = hourMs;
  expect(ahead()).toBe(1_000);
});

test.each([0.3, 1, 2.2, 50])(
  'log time ahead of all clocks runs a tenth slower, with an entry every %s ms',
  (everyMs) => {
    const { time, log, ahead } = leader(0);
    log.reached(startMs + hourMs);
    let last = 0;
    while (time.nowMs < 10_000) {
      time.nowMs += everyMs;
      const { nowMs } = log;
      expect(nowMs).toBeGreaterThanOrEqual(last);
      log.reached(nowMs);
      last = nowMs;
    }
    expect(Math.round(ahead() / 100)).toBe((hourMs - 1_000) / 100);
  },
);
