import type { SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import { Collection } from '../collections/collection.ts';
import { wrongType } from '../collections/collectionReads.ts';
import { storeResult } from '../collections/copies.ts';
import type { StateData } from '../stateData.ts';
import { elementsOfMembers, type Member } from './member.ts';
import { combineScores } from './scoreCombination.ts';
import { SortedSet } from './sortedSet.ts';

type Keep = SimpleCommand & { readonly kind: 'combineScoresInto' | 'keepSelected' };

/** Stores the members that were found at another key, replacing its value. */
export function keepScores(data: StateData, command: Keep): SimpleAnswer {
  const members = membersOf(data, command);
  return members === undefined ? wrongType : storeResult(data, command.to, 'sortedSet', elementsOfMembers(members));
}

function membersOf(data: StateData, command: Keep): Iterable<Member> | undefined {
  if (command.kind === 'combineScoresInto') {
    const scores = combineScores(data, command);
    return scores && Array.from(scores, ([name, score]) => ({ name, score }));
  }
  const rows = Collection.of(data, command.key, 'sortedSet');
  return rows && new SortedSet(rows).selected(command.selection);
}
