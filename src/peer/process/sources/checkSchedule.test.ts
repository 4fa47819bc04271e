import { expect, test } from 'vitest';
import { CheckSchedule } from './checkSchedule.ts';
import { checkPauseMs, sourcePollMs } from './limits.ts';

test('a webhook during a check causes another, and a failure is repeated less and less often', () => {
  const schedule = new CheckSchedule();
  const check = (problem?: string) => {
    schedule.onCheckBegun();
    schedule.onCheckEnded(problem, 0);
  };

  schedule.onRecords('r', undefined);
  schedule.onCheckBegun();
  schedule.onRecords('r', 1);
  schedule.onCheckEnded(undefined, 0);
  expect([schedule.isDue(checkPauseMs - 1), schedule.isDue(checkPauseMs)]).toEqual([false, true]);

  check();
  expect([schedule.isDue(sourcePollMs - 1), schedule.isDue(sourcePollMs)]).toEqual([false, true]);

  check('down');
  expect(schedule.isDue(2 * checkPauseMs)).toBe(true);

  for (let i = 0; i < 2_000; i++) check('down');
  expect([schedule.isDue(sourcePollMs - 1, 0), schedule.isDue(sourcePollMs)]).toEqual([false, true]);
});
