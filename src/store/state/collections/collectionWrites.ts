import { bytesOfText, emptyBytes, Random } from '../../../foundation/base/index.ts';
import {
  addIntegers,
  type CommandOf,
  type Edit,
  type Element,
  parseInteger,
  type SimpleAnswer,
} from '../../command/index.ts';
import { prepareEdit } from '../hashes/fieldCommands.ts';
import { editSortedSet } from '../sortedSets/sortedSetEdits.ts';
import type { StateData } from '../stateData.ts';
import { validateEdit, validateGrowth, validateKey, validateNamed } from '../validation.ts';
import { Collection } from './collection.ts';
import { combine, draw, elementsAt, memberOf, wrongType } from './collectionReads.ts';
import { storeResult } from './copies.ts';
import { decimalSum } from './decimalSum.ts';
import { elementsAnswer } from './elementsAnswer.ts';
import { editList } from './listEdits.ts';

const notOfKind: SimpleAnswer = {
  kind: 'error',
  problem: 'malformed',
  text: 'that cannot be done to a collection of this kind',
};

export function editCollection(data: StateData, command: CommandOf<'collectionEdit'>): SimpleAnswer {
  const collection = Collection.of(data, command.key, command.of);
  if (collection === undefined) return wrongType;
  const answer =
    validateEdit(command, data.level) ??
    validateGrowth(collection.count, command.does) ??
    change(data, collection, command);
  collection.close();
  return answer;
}

function change(data: StateData, collection: Collection, { of, does }: CommandOf<'collectionEdit'>): SimpleAnswer {
  if (of === 'sortedSet') return editSortedSet(data, collection, does) ?? notOfKind;
  if (collection.expiring !== undefined) prepareEdit(data, collection, does);

  switch (does.kind) {
    case 'add':
      return { kind: 'integer', value: add(collection, does.elements, does.whenAbsent) };
    case 'remove':
      return { kind: 'integer', value: count(does.names, (name) => collection.delete(collection.rowOf(name))) };
    case 'takeRandom': {
      const rows = draw(collection, Math.min(does.count, collection.count), new Random(does.seed));
      const taken = elementsAnswer(data, elementsAt(collection, rows));
      if (taken.kind === 'elements') for (const row of rows) collection.delete(row);
      return taken;
    }
    case 'increment':
      return increment(collection, does);
    case 'incrementDecimal': {
      const sum = decimalSum(collection.lookUp(does.name), does.by, data.level);
      if (sum.kind === 'value') collection.put(does.name, sum.value);
      return sum;
    }
    case 'score':
    case 'removeIn':
      return notOfKind;
    default:
      return editList(data, collection, does);
  }
}

function add(collection: Collection, given: readonly Element[], whenAbsent: boolean): number {
  return count(given, ({ name, value }) => {
    if (whenAbsent) return collection.putIfAbsent(name, value);
    // Adding an existing member changes nothing, not even the version of the set.
    if (value.length === 0 && collection.lookUp(name)?.length === 0) return false;
    return collection.put(name, value);
  });
}

function increment(collection: Collection, { name, by }: Edit & { readonly kind: 'increment' }): SimpleAnswer {
  const old = collection.lookUp(name);
  const before = old === undefined ? 0 : parseInteger(old);
  if (before === undefined) return { kind: 'error', problem: 'notAnInteger', text: 'the value is not an integer' };

  const value = addIntegers(before, by);
  if (value === undefined) return { kind: 'error', problem: 'overflow', text: 'the sum does not fit 64 bits' };

  collection.put(name, bytesOfText(String(value)));
  return { kind: 'integer', value };
}

export function combineInto(data: StateData, { keys, how, to }: CommandOf<'combineInto'>): SimpleAnswer {
  const combined = combine(data, keys, how);
  return combined === undefined ? wrongType : storeResult(data, to, 'set', Array.from(combined, memberOf));
}

export function moveMember(data: StateData, { key, to, member }: CommandOf<'moveMember'>): SimpleAnswer {
  const from = Collection.of(data, key, 'set');
  const target = Collection.of(data, to, 'set');
  if (from === undefined || (target === undefined && from.count > 0)) return wrongType;

  const row = from.rowOf(member);
  if (target === undefined || from.get(row) === undefined) return { kind: 'integer', value: 0 };
  if (key === to) return { kind: 'integer', value: 1 };

  const refused = validateKey(to, data.level) ?? validateNamed(to, 'set', member, 0, data.level);
  if (refused !== undefined) return refused;

  from.delete(row);
  from.close();
  target.putIfAbsent(member, emptyBytes);
  target.close();
  return { kind: 'integer', value: 1 };
}

function count<T>(items: readonly T[], isCounted: (item: T) => boolean): number {
  let total = 0;
  for (const item of items) if (isCounted(item)) total++;
  return total;
}
