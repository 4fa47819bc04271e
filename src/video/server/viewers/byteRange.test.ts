import { expect, test } from 'vitest';
import { rangeIn } from './byteRange.ts';

test.each([
  ['bytes=2-4', { from: 2, to: 5 }],
  ['bytes=2-99', { from: 2, to: 10 }],
  ['bytes=2-', { from: 2, to: 10 }],
  ['bytes=-3', { from: 7, to: 10 }],
  ['bytes=-99', { from: 0, to: 10 }],
  ['bytes=10-', 'unsatisfiable'],
  ['bytes=-0', 'unsatisfiable'],
  ['bytes=4-2', undefined],
  ['bytes=0-1,3-4', undefined],
  [undefined, undefined],
])('%s of ten bytes', (header, range) => expect(rangeIn(header, 10)).toEqual(range));
