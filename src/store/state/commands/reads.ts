import { emptyBytes, type Key, unreachable } from '../../../foundation/base/index.ts';
import type { CommandOf, PlainAnswer, RowAnswer, SimpleAnswer } from '../../command/index.ts';
import { type CollectionRead, readCollection, wrongType } from '../collections/collectionReads.ts';
import { fieldLifetimes } from '../hashes/fieldCommands.ts';
import { type Item, noExpiry } from '../item.ts';
import { answerOverheadBytes, countedAtOnce, rangeRowsMax } from '../limits.ts';
import { readStored } from '../scripts/storedKeys.ts';
import type { StateData } from '../stateData.ts';
import { readStreams } from '../streams/deliveries.ts';
import { queryStream } from '../streams/streamReads.ts';
import { lifetimeOf } from './expiryRules.ts';

type ReadKind = 'get' | 'getMany' | 'range' | 'exists' | 'length' | 'part' | 'lifetime' | 'versions' | 'count';
export type ReadCommand =
  | CommandOf<
      | ReadKind
      | 'countLowest'
      | 'awaitLongNames'
      | 'awaitLongKey'
      | 'checkTime'
      | 'checkSuccess'
      | 'fieldLifetimes'
      | 'readStored'
      | 'streamRead'
      | 'readStreams'
    >
  | CollectionRead;

const missing: PlainAnswer = { kind: 'missing' };

/** Answers a read command. Values in the answer are views of the state, so it must be encoded at once. */
export function executeRead(data: StateData, command: ReadCommand): SimpleAnswer {
  switch (command.kind) {
    case 'get':
      return valueOrMissing(data, data.live(command.key));
    case 'getMany':
      return answerMany(data, command.keys);
    case 'range':
      return answerRange(data, command);
    case 'exists':
      return { kind: 'integer', value: countLive(data, command.keys) };
    case 'length': {
      const item = data.live(command.key);
      return item?.isPlain === false ? wrongType : { kind: 'integer', value: item?.valueLength ?? 0 };
    }
    case 'part':
      return answerPart(data, command);
    case 'lifetime':
      return answerLifetime(data, data.live(command.key));
    case 'versions':
      return { kind: 'versions', versions: command.keys.map((key) => data.live(key)?.version ?? 0) };
    case 'awaitLongNames':
    case 'awaitLongKey':
    case 'checkTime':
    case 'checkSuccess':
      return { kind: 'ok', version: 0 };
    case 'count':
    case 'countLowest':
      data.deferredLookups.resolveAll();
      // After a split or merge some keys may not be counted yet, and the members may differ in how many.
      while (data.figures().uncountedFrom !== undefined) data.countSome(countedAtOnce);
      return { kind: 'integer', value: data.keys };
    case 'fieldLifetimes':
      return fieldLifetimes(data, command);
    case 'readStored':
      return readStored(data, command);
    case 'collectionRead':
    case 'typeOf':
    case 'contents':
    case 'smallContents':
    case 'combine':
    case 'combineScores':
      return readCollection(data, command);
    case 'streamRead':
      return queryStream(data, command);
    case 'readStreams':
      return readStreams(data, command);
    default:
      return unreachable(command);
  }
}

/** The value of a key, or an error if it would make the answer too large. */
export function valueOrMissing(data: StateData, item: Item | undefined): PlainAnswer {
  if (item === undefined) return missing;
  if (!item.isPlain) return wrongType;
  if (!data.answerRoom.take(item.valueLength + answerOverheadBytes)) return data.answerRoom.overflow();
  return { kind: 'value', value: item.value, version: item.version, expiresAtMs: shown(item) };
}

function answerMany(data: StateData, keys: readonly Key[]): SimpleAnswer {
  const answers: PlainAnswer[] = [];
  for (const key of keys) {
    const item = data.live(key);
    const one = item?.isPlain ? valueOrMissing(data, item) : missing;
    if (one.kind === 'error') return one;
    answers.push(one);
  }
  return { kind: 'many', answers };
}

function answerRange(data: StateData, command: CommandOf<'range'>): SimpleAnswer {
  const rows: RowAnswer[] = [];
  const rowsMax = Math.min(command.rowsMax, rangeRowsMax);
  let bytesLeft = Math.min(command.bytesMax, data.answerRoom.bytesLeft);
  for (const [key, item] of data.liveItems({ from: command.from, to: command.to }, command.isDown, rowsMax + 1)) {
    // A range with values contains plain values only.
    if (command.withValues && !item.isPlain) continue;

    const value = command.withValues ? item.value : emptyBytes;
    const size = key.length + value.length + answerOverheadBytes;
    // The first row is always included, whatever its size. Otherwise reading page by page could get stuck.
    if (rows.length >= rowsMax || (size > bytesLeft && rows.length > 0)) return { kind: 'rows', rows, more: true };

    bytesLeft -= size;
    if (!data.answerRoom.take(size)) return data.answerRoom.overflow();
    rows.push({ key, value, version: item.version, expiresAtMs: shown(item) });
  }

  return { kind: 'rows', rows, more: false };
}

function answerPart(data: StateData, command: CommandOf<'part'>): SimpleAnswer {
  const item = data.live(command.key);
  if (item?.isPlain === false) return wrongType;

  const length = item?.valueLength ?? 0;
  const first = Math.max(0, command.first < 0 ? length + command.first : command.first);
  const last = Math.min(length - 1, Math.max(0, command.last < 0 ? length + command.last : command.last));
  const isBackward = command.first < 0 && command.last < 0 && command.first > command.last;
  const isEmpty = item === undefined || isBackward || first > last;
  const value = isEmpty ? emptyBytes : item.value.subarray(first, last + 1);
  if (!data.answerRoom.take(value.length)) return data.answerRoom.overflow();

  return {
    kind: 'value',
    value,
    version: item?.version ?? 0,
    expiresAtMs: item === undefined ? undefined : shown(item),
  };
}

function answerLifetime(data: StateData, item: Item | undefined): SimpleAnswer {
  return item === undefined ? missing : lifetimeOf(data, item.expiresAtMs);
}

function countLive(data: StateData, keys: readonly Key[]): number {
  let count = 0;
  for (const key of keys) if (data.live(key) !== undefined) count++;
  return count;
}

function shown(item: Item): number | undefined {
  return item.expiresAtMs === noExpiry ? undefined : item.expiresAtMs;
}
