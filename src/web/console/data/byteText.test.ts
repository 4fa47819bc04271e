import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfText, escaped, keyText, shown, textOfBytes, unescaped } from './byteText.ts';

const pieces = fc.oneof(
  fc.integer({ min: 0, max: 255 }).map(String.fromCharCode),
  fc.constantFrom('\\x41', '\\', bytesOfText('ü'), '\xef\xbb\xbf'),
);
const anyBytes = fc.array(pieces, { maxLength: 6 }).map((parts) => parts.join(''));

test('any bytes survive being shown and edited', () => {
  fc.assert(
    fc.property(anyBytes, (bytes) => {
      const text = textOfBytes(bytes);
      expect(text === undefined ? unescaped(escaped(bytes)) : bytesOfText(text)).toBe(bytes);
      expect(unescaped(keyText(bytes))).toBe(bytes);
    }),
  );
});

test('text stays readable, and characters that would hide or reorder it are escaped', () => {
  expect(['Zürich\n', 'a\r', 'a\u202eb'].map(bytesOfText).map(shown)).toEqual([
    'Zürich\n',
    'a\\x0d',
    'a\\xe2\\x80\\xaeb',
  ]);
});
