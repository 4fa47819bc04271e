import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { buildSecretBytesMax } from './limits.ts';
import { SecretMask } from './secretMask.ts';

function masked(values: readonly string[], chunks: readonly Buffer[]): string {
  const mask = new SecretMask(values);

  return String(Buffer.concat([...chunks.map((chunk) => mask.add(chunk)), mask.end()]));
}

const bytesOf = (text: string) => [...Buffer.from(text)].map((byte) => Buffer.of(byte));

test.each([
  [['pässword'], 'a pässword, a pass', 'a ***, a pass'],
  [['first line\nsecond line\n'], '> first line\r\n> second line\r\n', '> ***\r\n> ***\r\n'],
  [['a\nb\nc'], 'is a\nb\nc.', 'is ***.'],
  [['abcd', 'cdef', 'xabcdefy'], 'abcdef xabcdefy', '*** ***'],
  [['1', ''], 'step 1', 'step 1'],
])('secrets are masked, also byte by byte (%#)', (values, output, expected) => {
  expect(masked(values, [Buffer.from(output)])).toBe(expected);
  expect(masked(values, bytesOf(output))).toBe(expected);
});

test('exactly the secrets are masked, wherever the chunks end', async () => {
  const text = (minLength: number) => fc.string({ unit: fc.constantFrom('a', 'b'), minLength, maxLength: 7 });

  await fc.assert(
    fc.property(fc.array(text(4), { maxLength: 4 }), fc.array(text(0)), (values, chunks) => {
      const output = chunks.join('');
      const letters = [...output];
      for (const value of values)
        for (let i = 0; i < output.length; i++) if (output.startsWith(value, i)) letters.fill('*', i, i + value.length);

      const buffers = chunks.map((chunk) => Buffer.from(chunk));
      expect(masked(values, buffers)).toBe(letters.join('').replaceAll(/\*+/g, '***'));
    }),
    { seed: 1, numRuns: 3_000 },
  );
});

test('other output is not held back', () => {
  expect(String(new SecretMask(['secret']).add(Buffer.from('Building...')))).toBe('Building...');
});

test('secrets that are too large are refused', () => {
  expect(() => new SecretMask(['x'.repeat(buildSecretBytesMax + 1)])).toThrow('at most 100 KB');
});
