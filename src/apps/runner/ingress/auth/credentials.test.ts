import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { credentialsIn } from './credentials.ts';

test('any name without a colon and any password arrive unchanged', async () => {
  const text = fc.string({ unit: 'grapheme', maxLength: 20 });
  const property = fc.property(
    text.filter((name) => !name.includes(':')),
    text,
    (name, password) => {
      const header = `bAsIc ${Buffer.from(`${name}:${password}`).toString('base64')}`;
      expect(credentialsIn(header)).toEqual({ name, password });
    },
  );

  await fc.assert(property, { seed: 1 });
});

test.each([
  undefined,
  '',
  'Basic',
  'Bearer YTpi',
  'Basic YWI=',
  'Basic YTpi, Basic YTpi',
  `Basic ${'YTpi'.repeat(300)}`,
])('header %# has no credentials', (header) => expect(credentialsIn(header)).toBeUndefined());
