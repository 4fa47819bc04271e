import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { emptyBytes, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import type { Answer, Combination } from '../../command/index.ts';
import { placeOfRow, rowOfName } from './namedRows.ts';

/** The divisor of CRC-32, with its highest power in the lowest bit, in the order in which the checksum reads bits. */
const divisor = 0x1_db71_0641n;

/** Names with the same checksum: adding a multiple of the divisor does not change the remainder. */
function alikeNames(count: number): Key[] {
  return Array.from({ length: count }, (_, factor) => {
    let bits = 0n;
    for (let i = 0; i < 16; i++) if ((factor >> i) & 1) bits ^= divisor << BigInt(i);
    return keyOfBytes(Uint8Array.from({ length: 6 }, (_, i) => Number((bits >> BigInt(8 * i)) & 0xffn)));
  });
}

function fill(cell: LoggedState, key: Key, names: readonly Key[]): void {
  const elements = names.map((name) => ({ name, value: emptyBytes }));
  cell.run({ kind: 'collectionEdit', key, of: 'set', does: { kind: 'add', elements, whenAbsent: false } });
}

function namesIn(answer: Answer | string): Key[] {
  if (typeof answer === 'string' || answer.kind !== 'elements') throw new Error('there is no list of elements');
  return answer.elements.map(({ name }) => name);
}

test('members are chosen at random even if all names have the same checksum', () => {
  const cell = new LoggedState();
  const names = alikeNames(1_000);
  expect(new Set(names.map((name) => placeOfRow(rowOfName(name)))).size).toBe(1);
  fill(cell, 's', names);
  const at = { kind: 'random', count: 400, repeats: false, seed: 1 } as const;
  expect(new Set(namesIn(cell.read({ kind: 'collectionRead', key: 's', of: 'set', at }))).size).toBe(400);
  const does = { kind: 'takeRandom', count: 70, seed: 2 } as const;
  expect(new Set(namesIn(cell.run({ kind: 'collectionEdit', key: 's', of: 'set', does }))).size).toBe(70);
  expect(cell.read({ kind: 'collectionRead', key: 's', of: 'set', at: { kind: 'size' } })).toMatchObject({
    value: 930,
  });
});

test('a set that is named a hundred thousand times is read once', () => {
  const cell = new LoggedState();
  const names = Array.from({ length: 2_000 }, (_, i) => `member ${i}`);
  fill(cell, 's', names);
  fill(cell, 'few', names.slice(0, 3));
  const countOf = (how: Combination, first: Key, other: Key): number => {
    const keys = [first, ...Array<Key>(100_000).fill(other)];
    return namesIn(cell.read({ kind: 'combine', keys, how })).length;
  };
  expect([countOf('union', 's', 's'), countOf('union', 'few', 's')]).toEqual([2_000, 2_000]);
  expect([countOf('intersection', 's', 's'), countOf('intersection', 's', 'few')]).toEqual([2_000, 3]);
  expect([countOf('difference', 's', 's'), countOf('difference', 's', 'few')]).toEqual([0, 1_997]);
});
