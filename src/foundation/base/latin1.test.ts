import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { latin1FromBytes } from './latin1.ts';

test('any part of any bytes becomes one character per byte', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(200), fc.nat(200), (bytes, one, other) => {
      const at = Math.min(one, other, bytes.length);
      const end = Math.min(Math.max(one, other), bytes.length);
      const expected = [...bytes.slice(at, end)].map((byte) => String.fromCharCode(byte)).join('');
      expect(latin1FromBytes(bytes, at, end)).toBe(expected);
    }),
  );
});

test('this also works for long parts', () => {
  const bytes = new Uint8Array(10_000).fill(120);
  expect(latin1FromBytes(bytes, 1, 9_999)).toBe('x'.repeat(9_998));
});
