import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfText, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import { keyOfText, textOfKey } from './keyText.ts';

test.each([
  ['user:m', 'user:m'],
  ['grün 1', 'grün 1'],
  ['C:\\new "x"', 'C:\\new "x"'],
  ['\x02user\0', '"\\x02user\\x00"'],
  ['\x1b[2J', '"\\x1b[2J"'],
  ['a ', '"a "'],
  ['"a"', '"\\x22a\\x22"'],
  ['\\x41', '"\\x5cx41"'],
])('a border at %j is shown as %s', (text, shown) => {
  expect(textOfKey(keyOfBytes(bytesOfText(text)))).toBe(shown);
});

test('the text of a key is parsed to the same key, also without its quotes', async () => {
  const key = fc.uint8Array({ maxLength: 12 }).map(keyOfBytes);
  const tricky = fc.array(fc.constantFrom('"', '\\', 'x', '4', '1', ' ', '\xff'), { maxLength: 9 });
  await fc.assert(
    fc.property(
      fc.oneof(
        key,
        tricky.map((parts): Key => parts.join('')),
      ),
      (one) => {
        const text = textOfKey(one);
        expect(keyOfText(text)).toBe(one);
        expect(text).not.toMatch(/\p{Cc}|\ufffd/u);
        if (/^".*"$/.test(text)) expect(keyOfText(text.slice(1, -1))).toBe(one);
      },
    ),
    { numRuns: 1_000 },
  );
});
