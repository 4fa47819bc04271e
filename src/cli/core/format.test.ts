import { expect, test } from 'vitest';
import { printableJson } from './format.ts';

test('printable JSON has no character that controls a terminal, and keeps its value', () => {
  const value = ['ä\x1b\x9b2J\u202e\u{e0001}'];
  expect(printableJson(value)).toBe('["ä\\u001b\\u009b2J\\u202e\\udb40\\udc01"]');
  expect(JSON.parse(printableJson(value))).toEqual(value);
});
