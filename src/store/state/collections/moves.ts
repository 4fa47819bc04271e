import { copyBytes, levelFor } from '../../../foundation/base/index.ts';
import type { CommandOf, SimpleAnswer } from '../../command/index.ts';
import { editSortedSet } from '../sortedSets/sortedSetEdits.ts';
import type { StateData } from '../stateData.ts';
import { validateElement, validateKey } from '../validation.ts';
import { Collection } from './collection.ts';
import { wrongType } from './collectionReads.ts';
import { editList } from './listEdits.ts';

export function moveElement(data: StateData, { key, to, fromEnd, toEnd }: CommandOf<'moveElement'>): SimpleAnswer {
  const from = Collection.of(data, key, 'list');
  if (from === undefined) return wrongType;
  if (from.count === 0) return { kind: 'missing' };

  const target = key === to ? from : Collection.of(data, to, 'list');
  if (target === undefined) return wrongType;

  const refused = validateKey(to, data.level) ?? validateElement(to, '', 0);
  if (refused !== undefined) return refused;

  const taken = editList(data, from, { kind: 'pop', count: 1, atEnd: fromEnd });
  if (taken.kind !== 'elements') return taken;

  const value = copyBytes(taken.elements[0]!.value);
  editList(data, target, { kind: 'push', values: [value], atEnd: toEnd, whenPresent: false });

  // Redis reports the push first. Older peers do not, and all replicas must have the same change feed.
  const [first, second] = data.level >= levelFor.largeCollections ? [target, from] : [from, target];
  first.close();
  if (second !== first) second.close();

  data.noteTaken(key);
  return { kind: 'value', value, version: data.version, expiresAtMs: undefined };
}

export function popFirst(data: StateData, { keys, of, count, atEnd }: CommandOf<'popFirst'>): SimpleAnswer {
  for (const key of keys) {
    const held = Collection.of(data, key, of);
    if (held === undefined) return wrongType;
    if (held.count === 0) continue;

    const does = { kind: 'pop', count, atEnd } as const;
    const taken = of === 'list' ? editList(data, held, does) : editSortedSet(data, held, does);
    held.close();
    if (taken?.kind !== 'elements') return taken ?? wrongType;

    data.noteTaken(key);
    return { kind: 'popped', key, elements: taken.elements };
  }
  return { kind: 'missing' };
}
