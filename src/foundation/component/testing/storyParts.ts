import { assert } from '../../base/index.ts';
import { unorderedItemsMax } from './limits.ts';

/** An event that the tested component received or emitted, or a fault of the component. */
export interface Seen {
  readonly atMs: number;
  readonly direction: 'in' | 'out' | 'fault';
  /** Port and event, as in `kv.value`; empty for a fault. */
  readonly name: string;
  readonly payload: unknown;
  /** The subtypes of an open event that match, among those that the story uses. */
  readonly types: readonly object[];
}

/** An event that the story expects. */
export interface Expectation {
  readonly kind: 'expect';
  readonly sequence: Sequence;
  readonly words: string;
  readonly fits: (seen: Seen) => boolean;
  /** The immediate answer to the event. */
  readonly reply: ((seen: Seen) => void) | undefined;
}

/** An action of the story. */
export interface Act {
  readonly kind: 'act';
  readonly sequence: Sequence;
  readonly words: string;
  readonly run: () => void;
}

export interface Choice {
  readonly kind: 'either';
  readonly branches: readonly Sequence[];
}

/** The items of `all` whose bits are set in `left`, in any order. */
export interface AnyOrder {
  readonly kind: 'unordered';
  readonly all: readonly Part[];
  readonly left: number;
  readonly family: Map<number, AnyOrder>;
}

export interface Repeat {
  readonly kind: 'repeat';
  readonly body: Sequence;
  readonly min: number;
  readonly max: number;
  /** The loop that remains after one more round. */
  next: Repeat | undefined;
}

export type Part = Expectation | Act | Choice | AnyOrder | Repeat | Sequence;

/** Consecutive parts of a story, with the events that are allowed or dropped meanwhile. */
export class Sequence {
  readonly kind = 'block';
  readonly parts: Part[] = [];
  readonly outer: Sequence | undefined;
  readonly patienceMs: number;
  readonly #allowed: ((seen: Seen) => boolean)[] = [];
  readonly #dropped: ((seen: Seen) => boolean)[] = [];

  constructor(outer: Sequence | undefined, patienceMs: number) {
    this.outer = outer;
    this.patienceMs = patienceMs;
  }

  allow(fits: (seen: Seen) => boolean): void {
    this.#allowed.push(fits);
  }

  drop(fits: (seen: Seen) => boolean): void {
    this.#dropped.push(fits);
  }

  allows(seen: Seen): boolean {
    return this.#allowed.some((fits) => fits(seen)) || (this.outer?.allows(seen) ?? false);
  }

  drops(seen: Seen): boolean {
    return this.#dropped.some((fits) => fits(seen)) || (this.outer?.drops(seen) ?? false);
  }
}

export function mixtureOf(all: readonly Part[]): AnyOrder {
  assert(all.length <= unorderedItemsMax, () => `an unordered block has ${all.length} items: split it`);
  for (const part of all)
    assert(canOnlyExpect(part), 'an item of an unordered block must begin by expecting an event, not with an action');
  return mixture(all, 2 ** all.length - 1, new Map());
}

/** The unordered block without one of its items. The same remaining items always give the same object. */
export function without(one: AnyOrder, index: number): AnyOrder {
  const left = one.left & ~(1 << index);
  return one.family.get(left) ?? mixture(one.all, left, one.family);
}

function mixture(all: readonly Part[], left: number, family: Map<number, AnyOrder>): AnyOrder {
  const made: AnyOrder = { kind: 'unordered', all, left, family };
  family.set(left, made);
  return made;
}

export function loopOf(body: Sequence, min: number, max: number): Repeat {
  assert(min >= 0 && max >= min, () => `invalid repetition: min ${min}, max ${max}`);
  assert(!mayBeEmpty(body), 'a repeated block must expect at least one event');
  assert(
    min === max || canOnlyExpect(body),
    'an unlimited loop must begin by expecting an event, or its actions never end',
  );
  return { kind: 'repeat', body, min, max, next: undefined };
}

/** The loop that remains after one round. */
export function roundOf(repeat: Repeat): Repeat {
  if (repeat.min === 0 && repeat.max === Number.POSITIVE_INFINITY) return repeat;
  repeat.next ??= { ...repeat, min: Math.max(0, repeat.min - 1), max: repeat.max - 1, next: undefined };
  return repeat.next;
}

/** Whether a part can end without any event. */
function mayBeEmpty(part: Part): boolean {
  switch (part.kind) {
    case 'expect':
    case 'act':
      return false;
    case 'either':
      return part.branches.some(mayBeEmpty);
    case 'unordered':
      return part.all.every(mayBeEmpty);
    case 'repeat':
      return part.min === 0;
    case 'block':
      return part.parts.every(mayBeEmpty);
  }
}

/** Whether a part always begins by expecting an event. */
function canOnlyExpect(part: Part): boolean {
  switch (part.kind) {
    case 'expect':
    case 'unordered':
      return true;
    case 'act':
      return false;
    case 'either':
      return part.branches.every(canOnlyExpect);
    case 'repeat':
      return canOnlyExpect(part.body);
    case 'block':
      return startOf(part).every(canOnlyExpect);
  }
}

/** The parts of a block that can come first. */
function startOf({ parts }: Sequence): readonly Part[] {
  const end = parts.findIndex((part) => !mayBeEmpty(part));
  return end === -1 ? parts : parts.slice(0, end + 1);
}
