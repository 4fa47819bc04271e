import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { rateClientsMax } from './limits.ts';
import { PathRates } from './pathRates.ts';

const limit = { method: 'POST', path: '/user/login', requests: 2, periodMs: 60_000 };

/** Returns rates that the client `a` has used up. */
function usedUp(): PathRates {
  const rates = new PathRates();
  rates.follow([limit]);

  for (let i = 0; i < limit.requests; i++) expect(rates.take('a', 'POST', limit.path, 0)).toBeUndefined();
  return rates;
}

test('a rate keeps its counts over orders, refills evenly, and leaves other requests alone', () => {
  const rates = usedUp();
  rates.follow([{ ...limit }]);

  expect(rates.take('a', 'POST', limit.path, 10_000)).toEqual({ limit, waitMs: 20_000 });
  expect(rates.take('a', 'GET', limit.path, 10_000)).toBeUndefined();
  for (const path of ['/user', '/user/logins', '/a?/user/login'])
    expect(rates.take('a', 'POST', path, 10_000)).toBeUndefined();
  expect(rates.take('a', 'POST', limit.path, 30_000)).toBeUndefined();
});

test('no spelling of a path evades its rate (LOAD-6)', async () => {
  const rates = usedUp();
  const slash = fc.constantFrom('/', '//', '/./', '/x/../', '/x/%2E%2e/', '%2f', '\\', '/;a=b/');
  const letter = (one: string) => fc.constantFrom(one, one.toUpperCase(), `%${one.charCodeAt(0).toString(16)}`);
  const pieces = [...limit.path].map((one) => (one === '/' ? slash : letter(one)));
  const ending = fc.constantFrom('', '/', '?a=/../b', '#a', '.json', ';a', '/below', '%20');

  const isRefused = (parts: string[]) => rates.take('a', 'POST', parts.join(''), 0) !== undefined;
  await fc.assert(fc.property(fc.tuple(...pieces, ending), isRefused), { seed: 1, numRuns: 500 });
});

test('a full table drops light clients, and keeps the heavy one (LOAD-3)', () => {
  const rates = usedUp();
  for (let i = 0; i < rateClientsMax; i++) rates.take(`client ${i}`, 'POST', limit.path, i / 1_000);

  expect(rates.take('a', 'POST', limit.path, 100)).toBeDefined();
  for (let i = 0; i < limit.requests; i++) expect(rates.take('client 0', 'POST', limit.path, 100)).toBeUndefined();
});
