import { expect, test } from 'vitest';
import { auditedLoginsMax, auditedRefusalsMax } from '../core/limits.ts';
import { FrequentEvents } from './frequentEvents.ts';

test('failed logins from many addresses get few entries, and all are counted', () => {
  const events = new FrequentEvents();
  const logins = Array.from({ length: 2_000 }, (_, i) => ({
    kind: 'failedLogin' as const,
    user: '',
    host: `203.0.113.${i % 200}`,
    what: 'wrong password',
  }));

  expect(logins.filter((login) => events.admit(login))).toHaveLength(auditedLoginsMax);
  expect(events.withheld).toHaveLength(auditedLoginsMax + 1);
  expect(events.withheld.reduce((sum, { times }) => sum + times, 0)).toBe(2_000 - auditedLoginsMax);
});

test('the first connection of each user gets an entry, and so does each change', () => {
  const events = new FrequentEvents();
  const change = { user: 'ops', host: '203.0.113.1', what: 'POST /hold' };
  const connection = { ...change, kind: 'connection' as const, what: 'POST /apps/shop/connect' };
  const all = [connection, connection, { ...connection, user: 'ci' }, change, change];

  expect(all.map((event) => events.admit(event))).toEqual([true, false, true, true, true]);
  expect(events.withheld).toEqual([{ event: connection, times: 1 }]);
});

test('the refusals of one user get few entries, and do not hide those of another', () => {
  const events = new FrequentEvents();
  const refusalOf = (user: string, app: number) => ({
    user,
    host: '203.0.113.1',
    what: `DELETE /apps/a${app}`,
    problem: 'permission' as const,
  });
  const many = Array.from({ length: 2_000 }, (_, i) => refusalOf('reader', i));

  expect(many.filter((refusal) => events.admit(refusal))).toHaveLength(auditedRefusalsMax);
  expect(events.admit(refusalOf('ann', 1))).toBe(true);
  expect(events.withheld).toMatchObject([{ event: { user: 'reader' }, times: 2_000 - auditedRefusalsMax }]);
});
