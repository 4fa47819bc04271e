import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfText, escapedText, keyText, shown, textOfBytes, unescaped, wholeCharacters } from './byteText.ts';

const pieces = fc.oneof(
  fc.integer({ min: 0, max: 255 }).map(String.fromCharCode),
  fc.constantFrom('\\x41', '\\', ' ', '\r', bytesOfText('ü'), '\xef\xbb\xbf'),
);
const anyBytes = fc.array(pieces, { maxLength: 6 }).map((parts) => parts.join(''));

test('any bytes survive being shown and edited', async () => {
  await fc.assert(
    fc.property(anyBytes, (bytes) => {
      const text = textOfBytes(bytes);
      expect(text === undefined ? unescaped(escapedText(bytes)) : bytesOfText(text)).toBe(bytes);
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

test('a text with Windows line ends, or one that is cut within a character, stays readable', () => {
  expect(shown(bytesOfText('Grüße\r\n日本'))).toBe('Grüße\\x0d\n日本');
  expect(shown(wholeCharacters(bytesOfText('日本').slice(0, -1)))).toBe('日');
  expect(wholeCharacters('\xff\xe6')).toBe('\xff\xe6');
});

test('keys that differ in their spaces look different', () => {
  expect(['a b', ' a', 'a ', 'a  b'].map(keyText)).toEqual(['a b', '\\x20a', 'a\\x20', 'a \\x20b']);
});
