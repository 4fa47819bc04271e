import { expect, test } from 'vitest';
import { disabledLines, progressOfRestore } from './appData.ts';

test('a restore names only the kinds of access that it has disabled', () => {
  expect(disabledLines('staging.db', { subscriptions: 1, cronJobs: 2, userMappings: 0 })).toEqual([
    'Disabled in staging.db, so that it cannot act for its original: 1 subscription, 2 pg_cron jobs.',
  ]);
  expect(disabledLines('staging.db', { subscriptions: 0, cronJobs: 0, userMappings: 0 })).toEqual([]);
  expect(disabledLines('staging.db', undefined)).toEqual([]);
});

test('a restore has its own outcome, although the next one has begun before its command looked', () => {
  const restore = { id: 'second', state: 'running' };
  const reportWith = (state) => ({
    state: 'ok',
    problem: '',
    restore,
    previousRestore: { id: 'first', state, problem: 'a gap' },
  });

  expect(progressOfRestore(reportWith('done'), 'first').value).toBe('done');
  expect(progressOfRestore(reportWith('failed'), 'first').error).toBe('Nothing was restored: a gap.');
  expect(progressOfRestore(reportWith('done'), 'older').error).toContain('unknown');
});
