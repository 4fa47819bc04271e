import {
  AssertionError,
  contains,
  type Infer,
  type Key,
  keyAfter,
  prefixRange,
  type Range,
  type Variant,
  type variant,
} from '../../foundation/base/index.ts';

/** The keys that a command reads and writes. It must not overtake an undecided transaction on the same keys. */
export interface Footprint {
  readonly reads: readonly Key[];
  readonly ranges: readonly Range[];
  readonly writes: readonly Key[];
  /** It deletes all keys of the cell. */
  readonly clears: boolean;
}

const none: readonly never[] = [];
const noKeys: Footprint = { reads: none, ranges: none, writes: none, clears: false };
export const allKeys: Footprint = { ...noKeys, clears: true };

type Fields = Parameters<typeof variant>[1];
type ValuesOf<F> = { readonly [K in keyof F]: Infer<F[K]> };
type KeyField = Key | undefined | readonly (Key | { readonly key: Key })[];

/**
 * How a command uses a field:
 * - `read`, `write`: its keys are locked, checked against permissions, and decide the cell.
 * - `route`: they only decide the cell.
 * - `mention`: they are keys, but the command does not touch them.
 * - `end`: the end of a range that begins at the field `from`. The use of `from` applies to the whole range.
 * - `data`: it holds no keys of the store.
 */
type Use = 'read' | 'write' | 'route' | 'mention' | 'end' | 'data';

/** True if a type has a string at any depth. Keys are strings, so the compiler cannot tell them from other text. */
type HasString<T> = T extends Uint8Array
  ? never
  : T extends object
    ? HasString<T extends readonly (infer Item)[] ? Item : T[keyof T]>
    : string extends T
      ? true
      : never;

/** The use of each field that could hold a key. A row that omits one does not compile. */
type Uses<C> = {
  readonly [K in keyof C as true extends HasString<C[K]> ? K : never]: C[K] extends KeyField ? Use : 'data';
};

type Flag<C> = boolean | ((command: C) => boolean);

interface Traits<C> {
  /**
   * How a transaction splits the command over cells. `byKey`: each cell gets its share of the list of keys. A function
   * returns the part for a span, if there is one. `never`: only a transaction in one cell may contain it. By default
   * the command stays whole, and all its keys must be in one cell.
   */
  readonly split?: 'byKey' | 'never' | ((command: C, span: Range) => C | undefined);
  /** Exempts a command from `split`: all its keys must be in one cell. */
  readonly staysWhole?: Flag<C>;
  /** Its answer is short whatever the keys contain, so it can join a group commit. */
  readonly isBrief?: Flag<C>;
  /** It removes data, or a removal cannot begin or end without it. A cell with a full disk still executes it. */
  readonly needsNoSpace?: Flag<C>;
  /** The feature level that peers need to decode it. 0 by default. */
  readonly level?: number | ((command: C) => number);
  /** These replace the values that follow from the fields. */
  readonly range?: (command: C) => Range | undefined;
  readonly footprint?: () => Footprint;
}

/** The functions that are derived from a row. `commandTraits.ts` describes them. */
export interface Derived {
  readonly isRead: boolean;
  readonly canSplit: boolean;
  isBrief(command: object): boolean;
  needsNoSpace(command: object): boolean;
  level(command: object): number;
  range(command: object): Range | undefined;
  footprint(command: object): Footprint;
  isDivisible(command: object, spans: readonly Range[]): boolean;
  partIn<C extends object>(command: C, span: Range): C | undefined;
  withPrefix<C extends object>(command: C, prefix: Key): C;
}

export interface Row<F> extends Variant<F> {
  readonly derived: Derived;
}

/** Declares a command that changes no key. It needs no session. */
export const query = rowMaker(true);
/** Declares a command that is executed at a position in the log. */
export const mutation = rowMaker(false);

/** Declares a command of the transaction protocol. Its keys are nested, so it names the range that decides its cell. */
export function protocol<const F extends Fields>(
  tag: number,
  fields: F,
  traits: Pick<Traits<ValuesOf<F>>, 'range' | 'needsNoSpace' | 'level'>,
): Row<F> {
  const withPrefix = (): never => {
    throw new AssertionError('a client with a key prefix sent a command of the transaction protocol');
  };
  return { tag, fields, derived: { ...derive(false, {}, traits as Traits<Untyped>), withPrefix } };
}

function rowMaker(isRead: boolean) {
  return <const F extends Fields>(
    tag: number,
    fields: F,
    uses: Uses<ValuesOf<F>>,
    traits: Traits<ValuesOf<F>> = {},
  ): Row<F> => ({ tag, fields, derived: derive(isRead, uses as Record<string, Use>, traits as Traits<Untyped>) });
}

/** A command as the derived functions see it. `Uses` has checked the types of the fields that they access. */
// biome-ignore lint/suspicious/noExplicitAny: see above.
type Untyped = any;

/** Runs once for each row. The functions that it returns run for every command. */
function derive(isRead: boolean, uses: Readonly<Record<string, Use>>, traits: Traits<Untyped>): Derived {
  const named = (...wanted: Use[]): string[] => Object.keys(uses).filter((field) => wanted.includes(uses[field]!));
  const routed = named('read', 'write', 'route');
  const keysOf = keyReader(routed);
  const { split, level = 0 } = traits;
  const staysWhole = flag(split === undefined || traits.staysWhole);
  const isRange = uses['to'] === 'end';
  const hasOneKey = routed.join() === 'key';
  return {
    isRead,
    canSplit: split !== undefined && split !== 'never',
    isBrief: flag(traits.isBrief),
    needsNoSpace: flag(isRead || traits.needsNoSpace),
    level: typeof level === 'function' ? level : () => level,
    range: traits.range ?? (isRange ? ownRange : hasOneKey ? rangeOfKey : (command) => rangeOfKeys(keysOf(command))),
    footprint:
      traits.footprint ?? (isRange ? rangeFootprint(uses['from']) : keyFootprint(named('read'), named('write'))),
    isDivisible: (command, spans) =>
      hasOneKey || (split !== 'never' && (!staysWhole(command) || liesInOne(keysOf(command), spans))),
    partIn: typeof split === 'function' ? split : split === 'byKey' ? shareOf(routed[0]!) : wholeIn(keysOf),
    withPrefix: prefixer(named('read', 'write', 'route', 'mention', 'end'), isRange),
  };
}

function flag(value: Flag<Untyped> = false): (command: Untyped) => boolean {
  return typeof value === 'function' ? value : () => value;
}

/** Returns a function that lists the keys in these fields. */
function keyReader(fields: readonly string[]): (command: Untyped) => readonly Key[] {
  const [first, ...others] = fields;
  if (first === undefined) return () => none;
  if (others.length === 0) return (command) => keysIn(command[first]);
  const rest = keyReader(others);
  return (command) => [...keysIn(command[first]), ...rest(command)];
}

function keysIn(value: KeyField): readonly Key[] {
  if (typeof value === 'string') return [value];
  return typeof value?.[0] === 'object' ? value.map(keyOf) : ((value ?? none) as readonly Key[]);
}

function keyOf(item: Key | { readonly key: Key }): Key {
  return typeof item === 'string' ? item : item.key;
}

function ownRange({ from, to }: Range): Range {
  return { from, to };
}

function rangeOfKey({ key }: { readonly key: Key }): Range {
  return { from: key, to: keyAfter(key) };
}

/** The smallest range that contains the keys; undefined if there are none. */
export function rangeOfKeys(keys: readonly Key[]): Range | undefined {
  if (keys.length === 0) return undefined;

  let low = keys[0]!;
  let high = low;
  for (const one of keys) {
    if (one < low) low = one;
    if (one > high) high = one;
  }

  return { from: low, to: keyAfter(high) };
}

/**
 * This runs for each write that meets a lock. So the most common field is read by name, and nothing is spread, which
 * costs ten times as much.
 */
function keyFootprint(read: readonly string[], written: readonly string[]): Derived['footprint'] {
  if (read.join() === 'key' && written.length === 0)
    return ({ key }: Untyped) => ({ reads: [key], ranges: none, writes: none, clears: false });
  if (written.join() === 'key' && read.length === 0)
    return ({ key }: Untyped) => ({ reads: none, ranges: none, writes: [key], clears: false });

  const readsOf = keyReader(read);
  const writesOf = keyReader(written);
  return (command) => ({ reads: readsOf(command), ranges: none, writes: writesOf(command), clears: false });
}

function rangeFootprint(use: Use | undefined): Derived['footprint'] {
  if (use !== 'read') return () => (use === 'write' ? allKeys : noKeys);
  return (range: Range) => (hasKeys(range) ? { ...noKeys, ranges: [ownRange(range)] } : noKeys);
}

/** False for a range that ends at or before its start. */
export function hasKeys({ from, to }: Range): boolean {
  return to === undefined || from < to;
}

function liesInOne(keys: readonly Key[], spans: readonly Range[]): boolean {
  return spans.filter((span) => keys.some((key) => contains(span, key))).length <= 1;
}

function wholeIn(keysOf: (command: Untyped) => readonly Key[]): Derived['partIn'] {
  return (command, span) => {
    const first = keysOf(command)[0];
    return first !== undefined && contains(span, first) ? command : undefined;
  };
}

function shareOf(field: string): Derived['partIn'] {
  return (command: Untyped, span) => {
    const items = command[field].filter((item: Key) => contains(span, keyOf(item)));
    if (items.length === 0) return undefined;
    const part = { ...command };
    part[field] = items;
    return part;
  };
}

function prefixer(fields: readonly string[], isRange: boolean): Derived['withPrefix'] {
  return (command: Untyped, prefix) => {
    const copy = { ...command };
    for (const field of fields) copy[field] = prefixed(command[field], prefix);
    if (isRange) copy.to ??= prefixRange(prefix).to;
    return copy;
  };
}

function prefixed(value: KeyField, prefix: Key): KeyField {
  if (typeof value === 'string') return prefix + value;
  return value?.map((item) => (typeof item === 'string' ? prefix + item : { ...item, key: prefix + item.key }));
}
