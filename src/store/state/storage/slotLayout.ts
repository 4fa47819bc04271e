import {
  bool,
  encode,
  intersection,
  type Key,
  key,
  keyAfter,
  list,
  lowestKey,
  parse,
  prefixRange,
  type Range,
  record,
  u8,
} from '../../../foundation/base/index.ts';
import { elementPrefix, spelled } from '../../command/index.ts';
import type { CellRow } from './cellRow.ts';

/** One of the two slots in the engine for the rows of a cell's state. */
type Slot = 'lower' | 'upper';

/**
 * Which slot holds the rows of a cell: those of its items, by ranges of keys, and all others. After a merge the items
 * may be in both slots.
 */
export interface SlotLayout {
  readonly rest: Slot;
  /** In key order. The first one begins at the lowest key. */
  readonly items: readonly { readonly from: Key; readonly slot: Slot }[];
}

/** A part of a range that is in one slot. */
export interface SlotRange extends Range {
  readonly slot: Slot;
}

export const slotA: SlotLayout = { rest: 'lower', items: [{ from: lowestKey, slot: 'lower' }] };
export const slotB: SlotLayout = { rest: 'upper', items: [{ from: lowestKey, slot: 'upper' }] };

/** The prefix of the rows of items. The elements of a collection are in the same slot as its item. */
export const itemPrefix: Key = 'd';
/** Keys in the upper slot have this prefix. The rest is the same as in the lower slot. */
const upperPrefix = '~';
const upperEnd = '\x7f';
const slotPrefix = 'h';
const isUpper = new Uint8Array([1]);
const mixed = 2;

const layoutRow = record({ form: u8, rest: bool, items: list(record({ from: key, isUpper: bool })) });

/** The layout with the two slots swapped. */
export function otherLayout({ rest, items }: SlotLayout): SlotLayout {
  return { rest: flipped(rest), items: items.map(({ from, slot }) => ({ from, slot: flipped(slot) })) };
}

/** The layout `one`, but within the range the layout `other`. */
export function overlaid(one: SlotLayout, { from, to }: Range, other: SlotLayout): SlotLayout {
  // An empty range has no slot.
  if (from === to) return one;
  const items = [
    ...one.items.filter((part) => part.from < from),
    { from, slot: slotAt(other, from) },
    ...other.items.filter((part) => part.from > from && (to === undefined || part.from < to)),
    ...(to === undefined ? [] : [{ from: to, slot: slotAt(one, to) }, ...one.items.filter((part) => part.from > to)]),
  ];
  return { rest: one.rest, items: items.filter(({ slot }, i) => i === 0 || items[i - 1]!.slot !== slot) };
}

/** The row that stores the layout of a cell. It is missing if everything is in the lower slot. */
export function slotRow(cell: string, { rest, items }: SlotLayout): CellRow {
  const isMixed = items.some(({ slot }) => slot !== rest);
  const plain = rest === 'upper' ? isUpper : undefined;
  const parts = items.map(({ from, slot }) => ({ from, isUpper: slot === 'upper' }));
  const value = isMixed ? encode(layoutRow, { form: mixed, rest: rest === 'upper', items: parts }) : plain;
  return { key: slotKey(cell), value };
}

export function slotKey(cell: string): Key {
  return slotPrefix + cell;
}

/** The layout in a row. Undefined if the row is invalid. */
export function layoutIn(row: Uint8Array | undefined): SlotLayout | undefined {
  if (row === undefined) return slotA;
  if (row.length === 1 && row[0] === isUpper[0]) return slotB;
  const parsed = parse(layoutRow, row);
  if (!parsed.ok || parsed.value.form !== mixed || parsed.value.items[0]?.from !== lowestKey) return undefined;
  const items = parsed.value.items.map((part) => ({ from: part.from, slot: slotNamed(part.isUpper) }));
  return { rest: slotNamed(parsed.value.rest), items };
}

export function rowsInSlot(slotLayout: SlotLayout, rows: readonly CellRow[]): readonly CellRow[] {
  if (isLower(slotLayout)) return rows;
  return rows.map(({ key: at, value }) => ({ key: keyInSlot(slotLayout, at), value }));
}

export function rangesInSlot(slotLayout: SlotLayout, ranges: readonly Range[]): readonly Range[] {
  return ranges.flatMap((range) => slotRanges(slotLayout, range).map(placed));
}

export function keyInSlot(slotLayout: SlotLayout, at: Key): Key {
  if (isLower(slotLayout)) return at;
  const slot = slotRanges(slotLayout, { from: at, to: keyAfter(at) })[0]!.slot;
  return slot === 'lower' ? at : upperPrefix + at;
}

/** Whether the slot of a row depends on its key, rather than being the one for all other rows. */
export function isLaidOutByKey(at: Key): boolean {
  return at.startsWith(itemPrefix) || at.startsWith(elementPrefix);
}

/** The parts of a range of rows that are in the same slot, in order. */
export function slotRanges({ rest, items }: SlotLayout, range: Range): SlotRange[] {
  if (!isLaidOutByKey(range.from)) return [{ ...range, slot: rest }];
  if (items.length === 1) return [{ ...range, slot: items[0]!.slot }];
  const [prefix, place] = range.from.startsWith(itemPrefix)
    ? [itemPrefix, (key: Key) => key]
    : [elementPrefix, spelled];
  return items.flatMap(({ from, slot }, i) => {
    const next = items[i + 1]?.from;
    const to = next === undefined ? prefixRange(prefix).to : prefix + place(next);
    const part = intersection(range, { from: prefix + place(from), to });
    return part === undefined ? [] : [{ ...part, slot }];
  });
}

/** The range of a part in the engine. */
export function placed({ from, to, slot }: SlotRange): Range {
  if (slot === 'lower') return { from, to };
  return { from: upperPrefix + from, to: to === undefined ? upperEnd : upperPrefix + to };
}

/** The logical key of a row, without the slot prefix. */
export function logicalKey(slot: Slot, at: Key): Key {
  return slot === 'lower' ? at : at.slice(upperPrefix.length);
}

function slotAt({ items }: SlotLayout, at: Key): Slot {
  let { slot } = items[0]!;
  for (const part of items) if (part.from <= at) slot = part.slot;
  return slot;
}

function isLower({ rest, items }: SlotLayout): boolean {
  return rest === 'lower' && items.length === 1 && items[0]!.slot === 'lower';
}

function flipped(slot: Slot): Slot {
  return slot === 'lower' ? 'upper' : 'lower';
}

function slotNamed(isOnUpper: boolean): Slot {
  return isOnUpper ? 'upper' : 'lower';
}
