import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { elementsIn, textIn } from './xml.ts';

const escapes: readonly ((character: string) => string)[] = [
  (character) => ({ '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' })[character]!,
  (character) => `&#${character.charCodeAt(0)};`,
  (character) => `&#x${character.charCodeAt(0).toString(16)};`,
];

test('each text is read back, however it is escaped', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string()), fc.constantFrom(...escapes), (keys, escaped) => {
      const entries = keys.map((key) => `<Version><Key>${key.replace(/[&<>"]/g, escaped)}</Key></Version>`);
      const xml = `<List><KeyMarker>a</KeyMarker><VersionIdMarker/>${entries.join('\n')}</List>`;

      expect(elementsIn(xml, 'Version').map((entry) => textIn(entry, 'Key'))).toEqual(keys);
    }),
    { seed: 1 },
  );
});

test('an element without its end is left out', () => {
  expect(elementsIn('<Key>a</Key><Key>b<Key>c', 'Key')).toEqual(['a']);
  expect(textIn('<html>Bad Gateway', 'Key')).toBeUndefined();
});
