import {
  type Bytes,
  compareKeys,
  type Key,
  keyAfter,
  must,
  prefixRange,
  type Range,
} from '../../../foundation/base/index.ts';
import {
  behindScore,
  bytesOfScore,
  type Element,
  type Span,
  scoreBefore,
  scoreOf,
  spelledScore,
} from '../../command/index.ts';

export interface Member {
  readonly name: Key;
  readonly score: number;
}

/** The score and the whole name of a member. These strings sort like the members. */
export type SortKey = Key;

/** The ranks from `from` (included) to `to` (excluded), counted from the lowest score. */
export interface Ranks {
  readonly from: number;
  readonly to: number;
}

type SpanOf<K extends Span['kind']> = Extract<Span, { readonly kind: K }>;

/** Compares by score, and by name if the scores are equal. */
export function compareMembers(a: Member, b: Member): number {
  if (a.score === b.score) return compareKeys(a.name, b.name);
  return a.score < b.score ? -1 : 1;
}

export function sortKeyOf(name: Key, score: number): SortKey {
  return spelledScore(score) + name;
}

export function memberOf(sortKey: SortKey): Member {
  const score = must(scoreBefore(sortKey), 'TX-17: the order of a sorted set names no score');
  return { name: behindScore(sortKey), score };
}

export function elementOfMember({ name, score }: Member): Element {
  return { name, value: bytesOfScore(score) };
}

export function* elementsOfMembers(members: Iterable<Member>): Iterable<Element> {
  for (const member of members) yield elementOfMember(member);
}

export function scoreIn(value: Bytes): number {
  return must(scoreOf(value), 'TX-17: a member of a sorted set has no score');
}

/** With `isDown` the places count from the highest score. */
export function ranksOfPlaces({ first, last }: SpanOf<'places'>, count: number, isDown: boolean): Ranks {
  const from = Math.max(0, first < 0 ? count + first : first);
  const to = Math.min(count, 1 + (last < 0 ? count + last : last));
  if (from >= to) return { from: 0, to: 0 };
  return isDown ? { from: count - to, to: count - from } : { from, to };
}

/** The sort keys of a span of scores. */
export function rangeOfScores({ from, withoutFrom, to, withoutTo }: SpanOf<'scores'>): Range {
  const lowest = prefixRange(spelledScore(from));
  const highest = prefixRange(spelledScore(to));
  const above = must(lowest.to, 'there is a score above +inf');
  return { from: withoutFrom ? above : lowest.from, to: withoutTo ? highest.from : highest.to };
}

/** The names of a span, each after a prefix. */
export function rangeOfNames({ from, withoutFrom, to, withoutTo }: SpanOf<'names'>, prefix: Key = ''): Range {
  const lowest = from === undefined ? '' : withoutFrom ? keyAfter(from) : from;
  if (to === undefined) return { from: prefix + lowest, to };
  return { from: prefix + lowest, to: prefix + (withoutTo ? to : keyAfter(to)) };
}
