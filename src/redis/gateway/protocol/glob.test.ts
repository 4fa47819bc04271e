import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Glob } from './glob.ts';

test.each([
  ['*', '', true],
  ['h?llo', 'hello', true],
  ['h?llo', 'hllo', false],
  ['h[ae]llo', 'hillo', false],
  ['h[^e]llo', 'hallo', true],
  ['h[a-c]llo', 'hbllo', true],
  ['h[c-a]llo', 'hbllo', true],
  ['h\\*llo', 'h*llo', true],
  ['h\\*llo', 'hello', false],
  ['[]', '', false],
  ['[abc', 'b', true],
  ['a\\', 'a\\', true],
  ['*a*b*', 'xxaxxbxx', true],
  ['*a*b', 'xxaxxbxx', false],
  ['a*a', 'a', false],
  ['*ab?', 'abab', false],
  ['*ab?', 'ababc', true],
  ['*\\*[^\\]-a]', '**b', true],
  ['*[\x80-\xff]', 'a\xe4', true],
])('%j and %j: %j', (pattern, key, doesMatch) => {
  expect(new Glob(pattern).matches(key)).toBe(doesMatch);
});

test('stars and question marks match as a regular expression would', async () => {
  const anyPattern = fc
    .array(fc.constantFrom('a', 'b', '*', '?', '[a]', '[^a]'), { maxLength: 8 })
    .map((parts) => parts.join(''));
  const anyKey = fc.array(fc.constantFrom('a', 'b'), { maxLength: 10 }).map((parts) => parts.join(''));
  await fc.assert(
    fc.property(anyPattern, anyKey, (pattern, key) => {
      const expression = new RegExp(`^${pattern.replaceAll('*', '.*').replaceAll('?', '.')}$`);
      expect(new Glob(pattern).matches(key)).toBe(expression.test(key));
    }),
  );
});

test('a pattern designed to be slow is fast', () => {
  const pattern = '*a'.repeat(200);
  expect(new Glob(`${pattern}b`).matches('a'.repeat(1024))).toBe(false);
});

test('a long text after a star is found fast, even in keys that almost contain it', () => {
  const glob = new Glob(`*${'a'.repeat(500)}b*`);
  const key = 'a'.repeat(1024);
  for (let i = 0; i < 10_000; i++) expect(glob.matches(key)).toBe(false);
  expect(glob.matches(`${key}bc`)).toBe(true);
});

test('the prefix is the start of every match', () => {
  expect(new Glob('user:*').prefix).toBe('user:');
  expect(new Glob('a\\*b?').prefix).toBe('a*b');
  expect(new Glob('*').prefix).toBe('');
});
