import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesEqual, bytesOfText, textOfBytes } from './bytes.ts';

const alphabet = ['a', 'é', '漢', '😀', '\0', '�'];

test('texts of any length and alphabet are encoded as UTF-8 like on the platform, and decoded again', async () => {
  const parts = fc.array(fc.tuple(fc.constantFrom(...alphabet), fc.nat({ max: 5_000 })), { maxLength: 6 });
  await fc.assert(
    fc.property(parts, (made) => {
      const text = made.map(([one, count]) => one.repeat(count)).join('');
      const bytes = bytesOfText(text);
      expect(Buffer.compare(bytes, Buffer.from(text))).toBe(0);
      expect(textOfBytes(bytes) === text).toBe(true);
    }),
    { numRuns: 50 },
  );
});

test('each invalid byte becomes U+FFFD, and the valid bytes around it are decoded', () => {
  const bytes = new Uint8Array([...bytesOfText('x'.repeat(4_095)), 0xff, 0xe6, 0xbc, 0x41, 0xf0, 0x9f]);
  expect(textOfBytes(bytes)).toBe(`${'x'.repeat(4_095)}\ufffd\ufffd\ufffdA\ufffd\ufffd`);
});

test('a text keeps its byte order mark, and has one U+FFFD for each byte of a truncated sequence', () => {
  expect(textOfBytes(Uint8Array.of(0xef, 0xbb, 0xbf, 0x61))).toBe('\ufeffa');
  expect(textOfBytes(Uint8Array.of(0xf0, 0x9f, 0x98, 0x61))).toBe('\ufffd\ufffd\ufffda');
});

test.each([0, 1, 512, 1_023, 1_024, 1_026])('long arrays that differ only at %i are not equal', (at) => {
  const one = new Uint8Array(1_028).fill(7).subarray(1);
  const other = one.slice();
  expect(bytesEqual(one, other)).toBe(true);

  other[at] = 8;
  expect(bytesEqual(one, other)).toBe(false);
});
