import { expect, test } from 'vitest';
import { rehearsalNameOf } from '../workflows/index.ts';
import { coversApp } from './tokens.ts';

test('TOKEN-1: only a token for all applications covers the copy in a rehearsal', () => {
  const copy = rehearsalNameOf('0123abcd');
  const patterns = ['*', 'r*', 'rehearsal-*', copy];

  expect(patterns.filter((pattern) => coversApp({ apps: [pattern] }, copy))).toEqual(['*']);
  expect(coversApp({ apps: ['r*'] }, 'rehearsal-room')).toBe(true);
});
