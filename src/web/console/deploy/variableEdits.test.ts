import { expect, test } from 'vitest';
import { savedText, unusedAdvice, valuesOf } from './variableEdits.ts';

test('values stay as they were typed, and empty rows are left out', () => {
  const value = ` "a" $B\n'c' \\n\n`;
  const edits = [
    { name: 'A', value },
    { name: '', value: '' },
    { name: 'EMPTY', value: '' },
    { name: 'OLD', value: null },
  ];

  expect(valuesOf(edits)).toEqual({ A: value, EMPTY: '', OLD: null });
});

test('a value without a name and a repeated name are refused', () => {
  expect(() => valuesOf([{ name: '', value: 'a' }])).toThrow('has no name');
  expect(() => valuesOf(['a', null].map((value) => ({ name: 'A', value })))).toThrow('A is there twice');
});

test('the outcome names variables that have no effect', () => {
  const overridden = [{ name: 'B', source: '.env', isApplied: false }];

  expect(savedText('shop', { release: 2, unused: ['A', 'B'], overridden })).toBe(
    `The variables are saved. v2 of shop has them. No service reads A yet. ${unusedAdvice} The services keep the value of B from .env.`,
  );
});
