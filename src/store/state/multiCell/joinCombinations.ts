import type { Combination, CommandOf, Element, SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import { memberOf } from '../collections/collectionReads.ts';
import { rowOfName } from '../collections/namedRows.ts';
import { NameMap } from '../collections/nameMap.ts';
import { elementOfMember, scoreIn } from '../sortedSets/member.ts';
import { inOrder, type Scores, united } from '../sortedSets/scoreCombination.ts';

type Parts = readonly { readonly command: SimpleCommand; readonly answer: SimpleAnswer }[];

/** Combines the sets that the cells returned for their parts of a combination. */
export function joinResults(how: Combination, parts: Parts): SimpleAnswer {
  const sets = elementsOf(parts).map((all): Scores => new NameMap(all.map(({ name }) => [name, 0])));
  const rows = Array.from(united(sets, how, 'sum').keys(), rowOfName).sort();
  return { kind: 'elements', elements: rows.map(memberOf), next: undefined };
}

/** The same for sorted sets. */
export function joinScores({ how, aggregate }: CommandOf<'combineScores'>, parts: Parts): SimpleAnswer {
  const scores = elementsOf(parts).map(
    (all): Scores => new NameMap(all.map(({ name, value }) => [name, scoreIn(value)])),
  );
  return { kind: 'elements', elements: inOrder(united(scores, how, aggregate)).map(elementOfMember), next: undefined };
}

/** The elements of each part. For a difference, the part from which the others are subtracted comes first. */
function elementsOf(parts: Parts): (readonly Element[])[] {
  const rank = ({ command }: Parts[number]): number => ('how' in command && command.how === 'difference' ? 0 : 1);
  const sorted = [...parts].sort((a, b) => rank(a) - rank(b));
  return sorted.map(({ answer }) => (answer.kind === 'elements' ? answer.elements : []));
}
