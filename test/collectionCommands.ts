// Short forms of the commands for collections, for tests of the state.
import { emptyBytes, type Key } from '../src/foundation/base/index.ts';
import type { BasicCollectionKind, CollectionQuery, Edit, SimpleCommand } from '../src/store/command/index.ts';
import type { Member } from '../src/store/state/sortedSets/member.ts';
import type { LoggedState } from './loggedState.ts';

export function edit(key: Key, of: BasicCollectionKind, does: Edit): SimpleCommand {
  return { kind: 'collectionEdit', key, of, does };
}

export function query(key: Key, of: BasicCollectionKind, at: CollectionQuery): SimpleCommand {
  return { kind: 'collectionRead', key, of, at };
}

export function scoring(members: readonly Member[]): Edit {
  return { kind: 'score', members, when: 'always', than: 'any', increments: false, countsChanged: false };
}

/** Each member gets its index as its score. */
export function zadd(key: Key, names: readonly Key[]): SimpleCommand {
  return edit(key, 'sortedSet', scoring(names.map((name, score) => ({ name, score }))));
}

export function sadd(key: Key, names: readonly Key[]): SimpleCommand {
  const elements = names.map((name) => ({ name, value: emptyBytes }));
  return edit(key, 'set', { kind: 'add', elements, whenAbsent: false });
}

export function rename(key: Key, to: Key): SimpleCommand {
  return { kind: 'rename', key, to, whenAbsent: false };
}

export function namesFrom(first: number, count: number): Key[] {
  return Array.from({ length: count }, (_, i) => `n${first + i}`);
}

/** The sorted names in a collection. */
export function membersOf(cell: LoggedState, key: Key, of: BasicCollectionKind = 'set'): Key[] {
  const answer = cell.read(query(key, of, { kind: 'elements' }));
  if (typeof answer === 'string' || answer.kind !== 'elements') throw new Error('no elements');
  return answer.elements.map(({ name }) => name).sort();
}

/** The keys of all rows of elements and indexes in the engine. */
export function elementRows({ storage }: LoggedState): Key[] {
  return Array.from(storage.rows.entries('p', 'q'), ([key]) => key);
}
