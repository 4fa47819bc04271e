import {
  type Bytes,
  bytesOfKey,
  fullRange,
  intersection,
  type Key,
  prefixRange,
  type Range,
} from '../../foundation/base/index.ts';
import type { Command } from '../../store/command/index.ts';
import { currentNames } from './deprecated.ts';
import type { KeyCodec, Tuple } from './keyCodec.ts';
import { pageBytesMax, pageRowsMax } from './limits.ts';

/** A bound of a range: a key. If the keys are tuples, any tuple, usually a shorter one. */
export type Bound<K> = K extends Tuple ? Tuple : K;

/** Selects the keys that meet all given conditions. Every key is also a valid bound, even in generic code. */
export interface RangeQuery<K> {
  /** Lowest key, included. */
  readonly from?: K | Bound<K>;
  /** Upper bound, excluded. */
  readonly to?: K | Bound<K>;
  /** Only keys that begin with it. For tuples: whose first parts are these. */
  readonly prefix?: K | Bound<K>;
  /** Only keys that come after it in reading order. Use the last key of a page to get the next one. */
  readonly after?: K;
  /** Maximum number of entries. Default: as many as fit in a page, and in a transaction all. */
  readonly limit?: number;
  /** Read in descending order. */
  readonly reverse?: boolean;
  /** @deprecated Use `reverse`. */
  readonly isDown?: boolean;
}

export function boundsOf<K>(keys: KeyCodec<K>, query: RangeQuery<K>): Range {
  const from = query.from === undefined ? '' : keys.encode(keyAt<K>(query.from));
  const to = query.to === undefined ? undefined : keys.encode(keyAt<K>(query.to));
  const whole = query.prefix === undefined ? fullRange : subspaceOf(keys, keyAt<K>(query.prefix));
  const wanted = intersection(whole, { from, to }) ?? { from, to: from };
  const bounds = intersection(wanted, keys.bounds ?? fullRange) ?? { from, to: from };
  return query.after === undefined ? bounds : behind(bounds, keys.encode(query.after), query.reverse ?? false);
}

/** For tuple keys every tuple can be encoded, even if it is not a valid key of the program. */
function keyAt<K>(bound: K | Bound<K>): K {
  return bound as K;
}

function subspaceOf<K>(keys: KeyCodec<K>, prefix: K): Range {
  return keys.subspace?.(prefix) ?? prefixRange(keys.encode(prefix));
}

/** The same query with keys as bytes. It can also express keys that the codec cannot. */
export function asBytes<K>(keys: KeyCodec<K>, query: RangeQuery<K>): RangeQuery<Bytes> {
  const { from, to, prefix, after, ...rest } = query;
  const bounds = boundsOf(keys, currentNames(query));
  const end = bounds.to === undefined ? {} : { to: bytesOfKey(bounds.to) };
  return { ...rest, from: bytesOfKey(bounds.from), ...end };
}

/** The rest of a range after one of its keys. */
export function behind(bounds: Range, last: Key, reverse: boolean): Range {
  const rest = reverse ? { from: '', to: last } : { from: `${last}\0`, to: undefined };
  return intersection(bounds, rest) ?? { from: bounds.from, to: bounds.from };
}

/** The command that reads one page of a range. */
export function pageIn({ from, to }: Range, query: { readonly limit?: number; readonly reverse?: boolean }): Command {
  const rowsMax = Math.min(query.limit ?? pageRowsMax, pageRowsMax);
  return { kind: 'range', from, to, rowsMax, bytesMax: pageBytesMax, isDown: query.reverse ?? false, withValues: true };
}
