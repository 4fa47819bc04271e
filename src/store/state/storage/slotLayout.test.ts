import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MemoryStorage } from '../../../../test/fixtures/store/memoryStorage.ts';
import { contains, type Key } from '../../../foundation/base/index.ts';
import { elementPrefix, elementsOf, rowOf } from '../../command/index.ts';
import { RowSlots } from './rowSlots.ts';
import {
  itemPrefix,
  keyInSlot,
  layoutIn,
  otherLayout,
  overlaid,
  rangesInSlot,
  rowsInSlot,
  type SlotLayout,
  slotA,
  slotB,
  slotRow,
} from './slotLayout.ts';

const anyKey = fc.constantFrom('', 'a', 'aa', 'b', 'c', 'd', '~', '\xff');
const anyPlain = fc.constantFrom(slotA, slotB);
/** Layouts that merges and snapshots create from the two slots. */
const anyLayout = fc
  .tuple(anyPlain, fc.array(fc.tuple(anyKey, fc.option(anyKey, { nil: undefined }), anyPlain), { maxLength: 4 }))
  .map(([first, parts]) =>
    parts
      .filter(([from, to]) => to === undefined || from < to)
      .reduce<SlotLayout>((slotLayout, [from, to, other]) => overlaid(slotLayout, { from, to }, other), first),
  );

test('a row is in the slot of its range, and not in the other one', async () => {
  await fc.assert(
    fc.property(anyLayout, anyKey, anyKey, fc.option(anyKey, { nil: undefined }), (slotLayout, key, from, to) => {
      const range = { from: itemPrefix + from, to: itemPrefix + (to ?? '\xff\xff') };
      const isIn = contains(range, itemPrefix + key);
      const here = keyInSlot(slotLayout, itemPrefix + key);
      const there = keyInSlot(otherLayout(slotLayout), itemPrefix + key);
      expect(rangesInSlot(slotLayout, [range]).some((part) => contains(part, here))).toBe(isIn);
      expect(rangesInSlot(slotLayout, [range]).some((part) => contains(part, there))).toBe(false);
    }),
  );
});

test('the elements of a collection are in the same slot as its item', async () => {
  const anyOwner = fc.constantFrom('', 'a', 'a\0', 'aa', 'b\0\xff', 'c', '~', '\xff');
  const anyName = fc.constantFrom('', '\0', 'm', '\xff');
  await fc.assert(
    fc.property(anyLayout, anyOwner, anyName, (slotLayout, owner, name) => {
      const row = elementPrefix + rowOf(owner, name);
      const isUpper = keyInSlot(slotLayout, itemPrefix + owner) !== itemPrefix + owner;
      expect(keyInSlot(slotLayout, row)).toBe(isUpper ? `~${row}` : row);
      const { from, to } = elementsOf(owner, undefined);
      const parts = rangesInSlot(slotLayout, [{ from: elementPrefix + from, to: elementPrefix + to! }]);
      expect(parts.some((part) => contains(part, keyInSlot(slotLayout, row)))).toBe(true);
    }),
  );
});

test('an overlaid layout applies only within its range', async () => {
  await fc.assert(
    fc.property(anyLayout, anyLayout, anyKey, anyKey, anyKey, (one, other, from, to, key) => {
      fc.pre(from < to);
      const made = overlaid(one, { from, to }, other);
      const expected = contains({ from, to }, key) ? other : one;
      expect(keyInSlot(made, itemPrefix + key)).toBe(keyInSlot(expected, itemPrefix + key));
      expect(keyInSlot(made, 'tcell')).toBe(keyInSlot(one, 'tcell'));
    }),
  );
});

test('a layout can be read back from its row, and the lower slot alone needs no row', async () => {
  await fc.assert(
    fc.property(anyLayout, (slotLayout) => {
      const { value } = slotRow('cell', slotLayout);
      const again = layoutIn(value)!;
      for (const key of ['', 'a', 'aa', 'b', 'c', 'd', '\xff', 'zz']) {
        expect(keyInSlot(again, itemPrefix + key)).toBe(keyInSlot(slotLayout, itemPrefix + key));
      }
      expect(again.rest).toBe(slotLayout.rest);
    }),
  );
  expect(slotRow('cell', slotA).value).toBeUndefined();
  expect(layoutIn(new Uint8Array([7]))).toBeUndefined();
});

test('rows of both slots are read in one order, in both directions, a few at a time', async () => {
  await fc.assert(
    fc.property(anyLayout, fc.uniqueArray(anyKey), fc.integer({ min: 1, max: 3 }), (slotLayout, keys, rowsMax) => {
      const storage = new MemoryStorage();
      const rows = keys.map((key) => ({ key: itemPrefix + key, value: new Uint8Array(1) }));
      storage.commit({ clear: [], rows: rowsInSlot(slotLayout, rows) });
      storage.settle();
      const rowSlots = new RowSlots(storage, slotLayout, () => 1);
      const limit = { rowsMax, bytesMax: 1_000 };
      const read = (isDown: boolean): Key[] => {
        const found: Key[] = [];
        let range = { from: itemPrefix, to: 'e' as Key };
        for (;;) {
          const page = isDown ? rowSlots.scanDown(range, limit) : rowSlots.scan(range, limit);
          if (page === 'damaged') throw new Error('damaged');
          found.push(...page.rows.map(({ key }) => key));
          const last = page.rows.at(-1);
          if (!page.more || last === undefined) return found;
          range = isDown ? { from: range.from, to: last.key } : { from: `${last.key}\0`, to: range.to };
        }
      };
      const sorted = rows.map(({ key }) => key).sort();
      expect(read(false)).toEqual(sorted);
      expect(read(true)).toEqual([...sorted].reverse());
    }),
  );
});
