import { type Key, levelFor, reservedFrom } from '../../foundation/base/index.ts';
import {
  type Combination,
  type Command,
  type Edit,
  type Element,
  elementKeyBytes,
  footprintOf,
  type SimpleAnswer,
  type SimpleCommand,
  spelledScore,
  type ValueKind,
} from '../command/index.ts';
import { isNamed, nameOfRow, spelledPlace } from './collections/namedRows.ts';
import { hiddenKey, isStagingKey } from './collections/stagingKey.ts';
import {
  combinedBytesMax,
  combinedElementsMax,
  elementKeyBytesMax,
  elementsMax,
  inlineNameBytesMax,
  keyBytesMax,
  longKeyBytesMax,
  reservedKeyBytesMax,
  streamNameBytesMax,
  valueBytesMax,
} from './limits.ts';
import { orderPrefix } from './sortedSets/orderRows.ts';
import type { StateData } from './stateData.ts';

/** An error if the edit would create something that cannot be stored. */
export function validateEdit(
  { key, of, does }: SimpleCommand & { readonly kind: 'collectionEdit' },
  level: number,
): SimpleAnswer | undefined {
  const refused = validateKey(key, level);
  if (refused !== undefined) return refused;
  if (does.kind === 'add')
    return firstProblem(does.elements, ({ name, value }) => validateNamed(key, of, name, value.length, level));
  if (does.kind === 'score') return firstProblem(does.members, ({ name }) => validateNamed(key, of, name, 0, level));
  if (does.kind === 'increment' || does.kind === 'incrementDecimal') return validateNamed(key, of, does.name, 0, level);

  const values = does.kind === 'push' ? does.values : 'value' in does ? [does.value] : [];
  return firstProblem(values, (value) => validateElement(key, '', value.length));
}

/** The feature level that the keys, members or field names of a command need. */
export function levelOfNames(command: Command): number {
  const needsLevel = (key: Key): boolean => key.length > keyBytesMax && !validateKey(key, levelFor.longKeys);
  if (footprintOf(command).writes.some(needsLevel)) return levelFor.longKeys;

  if (command.kind !== 'collectionEdit' || validateEdit(command, 0) === undefined) return 0;
  return validateEdit(command, levelFor.largeCollections) === undefined ? levelFor.largeCollections : 0;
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

  if (count <= combinedElementsMax) return validateHeldBytes(data, heldBytesOf(data, command.keys, command.how));
  return { kind: 'error', problem: 'tooLarge', text: `they have more than ${combinedElementsMax} elements together` };
}

/** The size of the inputs whose members a combination may keep in memory. */
function heldBytesOf(data: StateData, keys: readonly Key[], how: Combination): number {
  const heads = Array.from(new Set(keys), (key) => {
    const item = data.live(key);
    return item?.isPlain === false ? item.collectionHeader : { count: 0, bytes: 0 };
  });

  if (how === 'union') return heads.reduce((sum, { bytes }) => sum + bytes, 0);
  if (how === 'intersection') heads.sort((a, b) => a.count - b.count);
  return heads[0]?.bytes ?? 0;
}

/** An error if a command would keep too many long members in memory. */
export function validateHeldBytes(data: StateData, bytes: number): SimpleAnswer | undefined {
  if (bytes <= combinedBytesMax || data.level < levelFor.largeCollections) return undefined;
  return { kind: 'error', problem: 'tooLarge', text: `the members take more than ${combinedBytesMax} bytes together` };
}

/** No row of feature level 6 is longer: that of a pending stream entry has two names, their lengths and an id. */
const rowBytesMax = 2 * streamNameBytesMax + 32;

/** Whether any row of feature level 6 can be stored under a key. False only with hundreds of zero bytes. */
export function fitsAnyRow(key: Key): boolean {
  return elementKeyBytes(key, '') + rowBytesMax <= elementKeyBytesMax;
}

/** An error if the elements of a key cannot be stored at another key. */
export function validateRows(data: StateData, key: Key, to: Key): SimpleAnswer | undefined {
  if (data.level >= levelFor.largeCollections && fitsAnyRow(to)) return undefined;
  return firstProblem(data.elements.entries(key, { from: '', to: undefined }), ([row]) =>
    validateElement(to, '', 0, row),
  );
}

const anyPlace = spelledPlace(0);
const anyOrderRow = orderPrefix + spelledScore(0);

/** An error if a member or field cannot be stored. */
export function validateNamed(
  key: Key,
  of: ValueKind,
  name: Key,
  valueLength: number,
  level: number = levelFor.largeCollections,
): SimpleAnswer | undefined {
  const hasDigestRows = level >= levelFor.largeCollections && isNamed(of);
  if (hasDigestRows && name.length > valueBytesMax) return tooLongName;

  const inKey = hasDigestRows ? name.slice(0, inlineNameBytesMax) : name;
  return validateElement(key, anyPlace + inKey, valueLength, (of === 'sortedSet' ? anyOrderRow : anyPlace) + inKey);
}

const tooLongName: SimpleAnswer = {
  kind: 'error',
  problem: 'tooLarge',
  text: `the member or field name is longer than ${valueBytesMax} bytes`,
};

/** An error if a key cannot hold the value of another one. Must be checked before the value is removed from there. */
export function validateContents(
  to: Key,
  of: ValueKind,
  rows: readonly Element[],
  level: number,
): SimpleAnswer | undefined {
  const refused = validateKey(to, level);
  if (refused !== undefined || of === 'plain') return refused;
  return firstProblem(rows, ({ name: row, value }) =>
    isNamed(of) ? validateNamed(to, of, nameOfRow(row), value.length, level) : validateElement(to, row, value.length),
  );
}

export function validateKey(key: Key, level: number): SimpleAnswer | undefined {
  if (isStagingKey(key, level)) return hiddenKey;
  if (key.length <= keyBytesMax) return undefined;

  const bytesMax = level >= levelFor.longKeys && key < reservedFrom ? longKeyBytesMax : keyBytesMax;
  if (key.length <= bytesMax) return undefined;

  return { kind: 'error', problem: 'tooLarge', text: `the key is longer than ${bytesMax} bytes` };
}

/**
 * An error if a key cannot hold a value of that length. With `isReserved` the key is one of the system's own records,
 * which have their own limit.
 */
export function validateEntry(
  key: Key,
  valueLength: number,
  level: number,
  isReserved = false,
): SimpleAnswer | undefined {
  const refused = isReserved && key.length <= reservedKeyBytesMax ? undefined : validateKey(key, level);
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
