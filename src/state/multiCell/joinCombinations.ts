import type { Key } from '../../base/index.ts';
import type { Combination, CommandOf, Element, SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import { rowOfName } from '../collections/collection.ts';
import { inOrder, type Scores, united } from '../collections/scoreCombination.ts';
import { elementOfMember, scoreIn } from '../collections/sortedSet.ts';

type Parts = readonly { readonly command: SimpleCommand; readonly answer: SimpleAnswer }[];

/** Combines the sets that the cells returned for their parts of a combination. */
export function joinResults(how: Combination, parts: Parts): SimpleAnswer {
  const sets = elementsOf(parts).map((elements) => new Map(elements.map((one) => [one.name, one])));
  const [first = new Map<Key, Element>(), ...others] = sets;
  if (how === 'union') for (const other of others) for (const [name, one] of other) first.set(name, one);
  else {
    for (const name of [...first.keys()]) {
      const isIn = (other: ReadonlyMap<Key, Element>): boolean => other.has(name);
      const stays = how === 'intersection' ? others.every(isIn) : !others.some(isIn);
      if (!stays) first.delete(name);
    }
  }

  const inPlace = [...first.values()].sort((a, b) => (rowOfName(a.name) < rowOfName(b.name) ? -1 : 1));
  return { kind: 'elements', elements: inPlace, next: undefined };
}

/** The same for sorted sets. */
export function joinScores({ how, aggregate }: CommandOf<'combineScores'>, parts: Parts): SimpleAnswer {
  const scores = elementsOf(parts).map((all): Scores => new Map(all.map(({ name, value }) => [name, scoreIn(value)])));
  return { kind: 'elements', elements: inOrder(united(scores, how, aggregate)).map(elementOfMember), next: undefined };
}

/** The elements of each part. For a difference, the part from which the others are subtracted comes first. */
function elementsOf(parts: Parts): (readonly Element[])[] {
  const rank = ({ command }: Parts[number]): number => ('how' in command && command.how === 'difference' ? 0 : 1);
  const sorted = [...parts].sort((a, b) => rank(a) - rank(b));
  return sorted.map(({ answer }) => (answer.kind === 'elements' ? answer.elements : []));
}
