import { expect, test } from 'vitest';
import { disabledLines } from './appData.ts';

test('a restore names only the kinds of access that it has disabled', () => {
  expect(disabledLines('staging.db', { subscriptions: 1, cronJobs: 2, userMappings: 0 })).toEqual([
    'Disabled in staging.db, so that it cannot act for its original: 1 subscription, 2 pg_cron jobs.',
  ]);
  expect(disabledLines('staging.db', { subscriptions: 0, cronJobs: 0, userMappings: 0 })).toEqual([]);
  expect(disabledLines('staging.db', undefined)).toEqual([]);
});
