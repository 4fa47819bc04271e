import { expect, test } from 'vitest';
import { kindIdleMs, kindsMax } from './limits.ts';
import { RequestKinds } from './requestKinds.ts';

test('IDs and queries make no new kind', () => {
  const kinds = new RequestKinds();
  const users = kinds.detectorOf('GET', '/api/v1/users/17', 0);

  expect(kinds.detectorOf('GET', '/api/v1/users?page=2', 0)).toBe(users);
  expect(kinds.detectorOf('GET', '/api/v1/poll', 0)).not.toBe(users);
});

test('the kinds are bounded, and unused ones make room (LOAD-3)', () => {
  const kinds = new RequestKinds();
  const all = new Set(Array.from({ length: 2 * kindsMax }, (_, i) => kinds.detectorOf(`M${i}`, '/', 0)));

  expect(all.size).toBe(kindsMax + 1);
  expect(all.has(kinds.detectorOf('GET', '/', kindIdleMs + 1))).toBe(false);
});
