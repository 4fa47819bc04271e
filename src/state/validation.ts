import type { Key } from '../base/index.ts';
import {
  type CollectionKind,
  type Edit,
  type Element,
  elementKeyBytes,
  type SimpleAnswer,
  type SimpleCommand,
  type ValueKind,
} from '../command/index.ts';
import { longestRow, nameOfRow, rowOfName } from './collections/collection.ts';
import {
  combinedElementsMax,
  elementKeyBytesMax,
  elementsMax,
  keyBytesMax,
  reservedKeyBytesMax,
  valueBytesMax,
} from './limits.ts';
import type { StateData } from './stateData.ts';

/** An error if the edit would create something that cannot be stored. */
export function validateEdit({
  key,
  of,
  does,
}: SimpleCommand & { readonly kind: 'collectionEdit' }): SimpleAnswer | undefined {
  const refused = validateKey(key);
  if (refused !== undefined) return refused;
  if (does.kind === 'add')
    return firstProblem(does.elements, ({ name, value }) => validateNamed(key, of, name, value.length));
  if (does.kind === 'score') return firstProblem(does.members, ({ name }) => validateNamed(key, of, name, 0));
  if (does.kind === 'increment' || does.kind === 'incrementDecimal') return validateNamed(key, of, does.name, 0);

  const values = does.kind === 'push' ? does.values : 'value' in does ? [does.value] : [];
  return firstProblem(values, (value) => validateElement(key, '', value.length));
}

const growing: ReadonlySet<Edit['kind']> = new Set(['add', 'score', 'increment', 'incrementDecimal', 'push', 'insert']);

/**
 * A collection is deleted in one turn, with all its elements in memory. A collection that is too large would crash all
 * members that delete it.
 */
export function validateGrowth(count: number, does: Edit): SimpleAnswer | undefined {
  if (count < elementsMax || !growing.has(does.kind)) return undefined;
  const text = `it has ${elementsMax} elements, which is as many as one key may hold: spread them over several`;
  return { kind: 'error', problem: 'tooLarge', text };
}

/**
 * All members read the combined collections in one turn and in memory. A key that is named twice is read twice, except
 * for plain sets.
 */
export function validateCombination(data: StateData, command: SimpleCommand): SimpleAnswer | undefined {
  if (!('keys' in command) || !('how' in command)) return undefined;

  const isScored = command.kind === 'combineScores' || command.kind === 'combineScoresInto';
  let count = 0;
  for (const key of isScored ? command.keys : new Set(command.keys)) {
    const item = data.live(key);
    if (item?.isPlain === false) count += item.collectionHeader.count;
  }

  if (count <= combinedElementsMax) return undefined;
  return { kind: 'error', problem: 'tooLarge', text: `they have more than ${combinedElementsMax} elements together` };
}

/** An error if the elements of a key cannot be stored at another key. */
export function validateRows(data: StateData, key: Key, to: Key): SimpleAnswer | undefined {
  return firstProblem(data.elements.entries(key, { from: '', to: undefined }), ([row]) =>
    validateElement(to, '', 0, row),
  );
}

export function validateNamed(key: Key, of: CollectionKind, name: Key, valueLength: number): SimpleAnswer | undefined {
  return validateElementOf(of, key, rowOfName(name), valueLength);
}

/** Like `validateElement`, but also checks the other rows that an element of this kind needs. */
export function validateElementOf(of: ValueKind, key: Key, row: Key, valueLength: number): SimpleAnswer | undefined {
  return validateElement(key, row, valueLength, longestRow(of, row));
}

/** An error if a key cannot hold the value of another one. Must be checked before the value is removed from there. */
export function validateContents(to: Key, of: ValueKind, rows: readonly Element[]): SimpleAnswer | undefined {
  const refused = validateKey(to);
  if (refused !== undefined || of === 'plain') return refused;
  return firstProblem(rows, ({ name, value }) => validateElementOf(of, to, name, value.length));
}

export function validateKey(key: Key): SimpleAnswer | undefined {
  if (key.length <= keyBytesMax) return undefined;
  return { kind: 'error', problem: 'tooLarge', text: `the key is longer than ${keyBytesMax} bytes` };
}

/**
 * An error if a key cannot hold a value of that length. With `isReserved` the key is one of the system's own records,
 * which are longer.
 */
export function validateEntry(key: Key, valueLength: number, isReserved = false): SimpleAnswer | undefined {
  const refused = isReserved && key.length <= reservedKeyBytesMax ? undefined : validateKey(key);
  return refused ?? (valueLength <= valueBytesMax ? undefined : tooLongValue);
}

const tooLongValue: SimpleAnswer = {
  kind: 'error',
  problem: 'valueTooLarge',
  text: `the value is longer than ${valueBytesMax} bytes`,
};

/** `row` names the element in the error, if it has a name. The length of `longest` is checked. */
export function validateElement(key: Key, row: Key, valueLength: number, longest = row): SimpleAnswer | undefined {
  const excessBytes = elementKeyBytes(key, longest) - elementKeyBytesMax;
  if (excessBytes > 0) {
    const name = nameOfRow(row).slice(0, 16);
    const element = name === '' ? 'an element' : `the element ${JSON.stringify(name)}...`;
    const text = `the key and ${element} are ${excessBytes} bytes too long together`;
    return { kind: 'error', problem: 'tooLarge', text };
  }
  if (valueLength <= valueBytesMax) return undefined;
  return { kind: 'error', problem: 'valueTooLarge', text: `the value is longer than ${valueBytesMax} bytes` };
}

export function firstProblem<T>(
  items: Iterable<T>,
  problemOf: (item: T) => SimpleAnswer | undefined,
): SimpleAnswer | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
