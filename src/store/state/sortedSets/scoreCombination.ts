import type { Bytes } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { Aggregate, CollectionKind, SimpleCommand } from '../../command/index.ts';
import { Collection } from '../collections/collection.ts';
import { NameMap } from '../collections/nameMap.ts';
import type { StateData } from '../stateData.ts';
import { compareMembers, type Member, scoreIn } from './member.ts';

type Combination = Pick<SimpleCommand & { readonly kind: 'combineScores' }, 'keys' | 'weights' | 'how' | 'aggregate'>;
export type Scores = NameMap<number>;

interface Input {
  readonly rows: Collection;
  readonly weight: number;
}

/** The combination of sets and sorted sets. Undefined if a key holds another type. */
export function combineScores(data: StateData, { keys, weights, how, aggregate }: Combination): Scores | undefined {
  const inputs: Input[] = [];
  for (const [i, key] of keys.entries()) {
    const rows = Collection.of(data, key, 'sortedSet') ?? Collection.of(data, key, 'set');
    if (rows === undefined) return undefined;
    inputs.push({ rows, weight: weights[i] ?? 1 });
  }

  // Redis begins with the smallest input too. The order affects how sums are rounded.
  if (how !== 'difference' && data.level >= levelFor.largeCollections)
    inputs.sort((a, b) => a.rows.count - b.rows.count);

  let combined: Scores | undefined;
  for (const input of inputs) {
    // One after the other, because many large ones do not fit in memory together.
    if (combined === undefined) combined = scoresOf(input);
    else united([combined, how === 'union' ? scoresOf(input) : scoresAmong(input, combined)], how, aggregate);
  }

  return combined ?? new NameMap();
}

/** The combination of several sets of scores. A difference is the first without the members of the others. */
export function united(
  [first = new NameMap(), ...others]: readonly Scores[],
  how: Combination['how'],
  aggregate: Aggregate,
): Scores {
  for (const other of others) {
    if (how === 'intersection') intersect(first, other, aggregate);
    else if (how === 'difference') for (const name of other.keys()) first.delete(name);
    else for (const [name, score] of other) first.set(name, aggregated(first.get(name), score, aggregate));
  }
  return first;
}

function intersect(scores: Scores, other: Scores, aggregate: Aggregate): void {
  for (const [name, score] of scores) {
    const theirs = other.get(name);
    if (theirs === undefined) scores.delete(name);
    else scores.set(name, aggregated(score, theirs, aggregate));
  }
}

/** Sorted by score, and by name if the scores are equal. */
export function inOrder(scores: Scores): Member[] {
  const members = [...scores].map(([name, score]) => ({ name, score }));
  return members.sort(compareMembers);
}

function scoresOf({ rows, weight }: Input): Scores {
  const scores: Scores = new NameMap();
  for (const { name, value } of rows.elements()) scores.set(name, weightedScore(rows.kind, value, weight));
  return scores;
}

/** The scores of those members of an input that are also in `wanted`. Iterates over the smaller of the two. */
function scoresAmong({ rows, weight }: Input, wanted: Scores): Scores {
  const scores: Scores = new NameMap();
  if (rows.count <= wanted.size) {
    for (const { name, value } of rows.elements())
      if (wanted.has(name)) scores.set(name, weightedScore(rows.kind, value, weight));
    return scores;
  }

  for (const name of wanted.keys()) {
    const value = rows.lookUp(name);
    if (value !== undefined) scores.set(name, weightedScore(rows.kind, value, weight));
  }

  return scores;
}

/** A member of a plain set has the score 1. */
export function weightedScore(kind: CollectionKind, value: Bytes, weight: number): number {
  return numberOr0((kind === 'set' ? 1 : scoreIn(value)) * weight);
}

function aggregated(a: number | undefined, b: number, how: Aggregate): number {
  if (a === undefined) return b;
  return how === 'sum' ? numberOr0(a + b) : how === 'least' ? Math.min(a, b) : Math.max(a, b);
}

/** As in Redis, infinity minus infinity and infinity times 0 are 0. */
function numberOr0(score: number): number {
  return Number.isNaN(score) ? 0 : score;
}
