import { expect, test } from 'vitest';
import { restoreProblemIn } from './extensionGrants.ts';

const failed = (message, command) =>
  `pg_restore: error: could not execute query: ERROR:  ${message}\nCommand was: ${command}\n\n\n`;
const stale = failed('function public.reset(oid) does not exist', 'GRANT ALL ON FUNCTION public.reset(a oid) TO shop;');
const ignored = (count) => `pg_restore: warning: errors ignored on restore: ${count}\n`;

test('grants on functions that are gone do not fail a restore', () => {
  expect(restoreProblemIn(stale + stale + ignored(2))).toBeUndefined();
});

test.each([
  [stale + failed('type "x" does not exist', 'CREATE TABLE t (a x);') + ignored(2), 'ERROR: type "x" does not exist'],
  [failed('role "ann" does not exist', 'GRANT ALL ON FUNCTION f() TO ann;') + ignored(1), 'role "ann"'],
  [`pg_restore: error: COPY failed for table "t"\n${ignored(1)}`, 'COPY failed'],
  [stale + ignored(2), 'has ended early'],
  [stale, 'has ended early'],
  ['', 'has ended early'],
])('PG-20: any other error, and an early end, is a problem: %#', (report, problem) => {
  expect(restoreProblemIn(report)).toContain(problem);
});
