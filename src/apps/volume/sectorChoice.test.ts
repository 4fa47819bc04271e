import { expect, test } from 'vitest';
import { chooseSectors } from './sectorChoice.ts';

test.each([
  ['the third copy alone changes nothing', [1, 1, 2], 1, true],
  ['the primary is outvoted', [1, 2, 2], 2, true],
  ['the witness is outvoted', [1, 2, 1], 1, true],
  ['zeros outvote no data', [1, 0, 0], 1, false],
  ['zeros of two copies stay', [0, 2, 0], 0, false],
  ['zeros of the primary alone yield', [0, 2, undefined], 2, false],
  ['the primary wins a tie', [1, 2, 3], 1, false],
])('%s (VOL-18)', (_name, values, chosen, isDecided) => {
  const [own, witness, third] = values.map((value) => (value === undefined ? undefined : Uint8Array.of(value, 9)));

  expect(chooseSectors({ own, witness, third }, 1)).toEqual({ bytes: Uint8Array.of(chosen, 9), isDecided });
});
