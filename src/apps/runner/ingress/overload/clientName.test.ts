import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { clientNameOf } from './clientName.ts';

test.each([
  ['203.0.113.7', '203.0.113.7'],
  ['::ffff:203.0.113.7', '203.0.113.7'],
  ['::FFFF:cb00:7107', '203.0.113.7'],
  ['64:ff9b::203.0.113.7', '203.0.113.7'],
  ['2001:0DB8:0:1:a:b:c:d', '2001:db8:0:1::/64'],
  ['fe80::1%eth0', 'fe80:0:0:0::/64'],
])('%s is the client %s', (address, name) => {
  expect(clientNameOf(address)).toBe(name);
});

test('the spelling of an address does not change its client', async () => {
  const canonical = (address: string): string => new URL(`http://[${address}]`).hostname.slice(1, -1);
  const isSame = (address: string): boolean => clientNameOf(address) === clientNameOf(canonical(address));
  await fc.assert(fc.property(fc.ipV6(), isSame), { seed: 1, numRuns: 500 });
});
