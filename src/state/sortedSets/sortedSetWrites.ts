import { type Key, must } from '../../base/index.ts';
import type { SimpleAnswer, SimpleCommand } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';
import { firstProblem, validateKey, validateNamed } from '../validation.ts';
import { Collection } from './collection.ts';
import { wrongType } from './collectionReads.ts';
import { combineScores } from './scoreCombination.ts';
import { type Member, SortedSet } from './sortedSet.ts';

type Keep = SimpleCommand & { readonly kind: 'combineScoresInto' | 'keepSelected' };

/** Stores the members that were found at another key, replacing its value. */
export function keepScores(data: StateData, command: Keep): SimpleAnswer {
  const members = membersOf(data, command);
  if (members === undefined) return wrongType;

  const { to } = command;
  const refused = validateKey(to) ?? firstProblem(members, ({ name }) => validateNamed(to, 'sortedSet', name, 0));
  if (refused !== undefined) return refused;

  data.remove(to, data.find(to));
  writeSorted(data, to, members);
  return { kind: 'integer', value: members.length };
}

/** Creates a sorted set at a key without a value. */
export function writeSorted(data: StateData, key: Key, members: Iterable<Member>): void {
  const rows = must(Collection.of(data, key, 'sortedSet'), 'a sorted set is made where something else is');
  const sorted = new SortedSet(rows);
  for (const { name, score } of members) sorted.put(name, score);
  rows.close();
}

function membersOf(data: StateData, command: Keep): Member[] | undefined {
  if (command.kind === 'combineScoresInto') {
    const scores = combineScores(data, command);
    return scores === undefined ? undefined : [...scores].map(([name, score]) => ({ name, score }));
  }
  const rows = Collection.of(data, command.key, 'sortedSet');
  return rows === undefined ? undefined : [...new SortedSet(rows).selected(command.selection)];
}
