import { expect, test } from 'vitest';
import { canonicalAddress } from './address.ts';
import { Random } from './random.ts';

test('an IPv6 address is written as the URL parser writes it, and a damaged one is refused', () => {
  const random = new Random(1);

  for (let round = 0; round < 2_000; round++) {
    const groups = Array.from({ length: 8 }, () => (random.below(2) * random.below(0x10000)).toString(16));
    const text = groups.map((group) => group.toUpperCase().padStart(random.below(5), '0')).join(':');
    const expected = new URL(`http://[${text}]`).hostname.slice(1, -1);

    expect([canonicalAddress(text), canonicalAddress(expected)]).toEqual([expected, expected]);
    expect(canonicalAddress(`${text}:1`)).toBeUndefined();
  }
});

test.each(['', '203.0.113', '203.0.113.256', '203.0.113.07', 'example.org', '1::2::3'])('%j is no address', (text) => {
  expect(canonicalAddress(text)).toBeUndefined();
});
