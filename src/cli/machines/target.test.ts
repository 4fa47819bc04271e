import { expect, test } from 'vitest';
import { parseTarget, textOfTarget } from './target.ts';

test.each([
  ['a', 'a', undefined],
  ['root@a.example.org', 'root@a.example.org', undefined],
  ['ada@example.org@203.0.113.7:2222', 'ada@example.org@203.0.113.7', 2222],
  ['root@[2001:db8::7]:22', 'root@2001:db8::7', 22],
  ['[2001:db8::7]', '2001:db8::7', undefined],
])('%s is parsed, and printed as it was given', (text, destination, port) => {
  expect(parseTarget(text)).toEqual({ ok: true, value: { destination, port } });
  expect(textOfTarget({ destination, port })).toBe(text);
});

test.each([
  '',
  '-oProxyCommand=x',
  'root@-x',
  'a b',
  'a;b',
  'a:0',
  'a:65536',
  'a:',
  '2001:db8::7',
  'a\n',
  'a'.repeat(301),
])('%j is refused', (text) =>
  expect(parseTarget(text)).toEqual({ ok: false, error: expect.stringContaining('Invalid machine') }),
);
