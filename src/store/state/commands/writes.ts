import { type Bytes, bytesOfText, type Key, levelFor, unreachable } from '../../../foundation/base/index.ts';
import {
  addIntegers,
  appStoresIn,
  type CommandOf,
  type Condition,
  databaseCount,
  type Problem,
  parseInteger,
  type SimpleAnswer,
  type SimpleCommand,
} from '../../command/index.ts';
import { wrongType } from '../collections/collectionReads.ts';
import { combineInto, editCollection, moveMember } from '../collections/collectionWrites.ts';
import { copy, move, replace } from '../collections/copies.ts';
import { decimalSum } from '../collections/decimalSum.ts';
import { moveElement, popFirst } from '../collections/moves.ts';
import { adoptRows, stageRows } from '../collections/staging.ts';
import { hiddenKey, reachesStagedRows } from '../collections/stagingKey.ts';
import { wait } from '../collections/waiters.ts';
import { editFields } from '../hashes/fieldCommands.ts';
import { type Item, noExpiry } from '../item.ts';
import { writeStored } from '../scripts/storedKeys.ts';
import { keepScores } from '../sortedSets/sortedSetWrites.ts';
import type { StateData } from '../stateData.ts';
import { readGroup } from '../streams/deliveries.ts';
import { editStream } from '../streams/streamEdits.ts';
import { renew } from '../transactions/reservationCommands.ts';
import { validateCombination, validateEntry, validateRows } from '../validation.ts';
import { expiryHolds, resolveExpiry } from './expiryRules.ts';
import { executeRead, type ReadCommand, valueOrMissing } from './reads.ts';

const notDone: SimpleAnswer = { kind: 'notDone' };
const missing: SimpleAnswer = { kind: 'missing' };
const noBytes = new Uint8Array(0);

/** Executes one command at its position in the log. */
export function executeWrite(data: StateData, command: SimpleCommand): SimpleAnswer {
  data.command = command;
  return reachesStagedRows(command, data.level) ? hiddenKey : executeByKind(data, command);
}

function executeByKind(data: StateData, command: SimpleCommand): SimpleAnswer {
  switch (command.kind) {
    case 'put':
      return put(data, command);
    case 'putMany':
      return putMany(data, command);
    case 'delete':
      return { kind: 'integer', value: removeAll(data, command.keys) };
    case 'take':
      return take(data, command.key);
    case 'increment':
      return increment(data, command);
    case 'incrementDecimal':
      return incrementDecimal(data, command);
    case 'append':
      return append(data, command);
    case 'overwrite':
      return overwrite(data, command);
    case 'setExpiry':
      return setExpiry(data, command);
    case 'getAndExpire':
      return getAndExpire(data, command);
    case 'persist':
      return setExpiry(data, { key: command.key, expiry: { kind: 'never' }, when: 'present' });
    case 'rename':
      return rename(data, command);
    case 'clear':
    case 'clearLowest':
      return clear(data);
    case 'wait':
      return wait(data, command);
    case 'writeStored':
      return writeStored(data, command);
    case 'renew':
      return renew(data, command);
    default:
      return executeOnCollection(data, command);
  }
}

function executeOnCollection(data: StateData, command: SimpleCommand): SimpleAnswer {
  switch (command.kind) {
    case 'collectionEdit':
      return editCollection(data, command);
    case 'expireFields':
    case 'getAndExpireFields':
    case 'putFields':
      return editFields(data, command);
    case 'replace':
      return replace(data, command);
    case 'combineInto':
      return validateCombination(data, command) ?? combineInto(data, command);
    case 'moveMember':
      return moveMember(data, command);
    case 'copy':
      return copy(data, command);
    case 'combineScoresInto':
    case 'keepSelected':
      return validateCombination(data, command) ?? keepScores(data, command);
    case 'streamEdit':
      return editStream(data, command);
    case 'readGroup':
      return readGroup(data, command);
    case 'moveElement':
      return moveElement(data, command);
    case 'popFirst':
      return popFirst(data, command);
    case 'stageRows':
      return stageRows(data, command);
    case 'adoptRows':
      return adoptRows(data, command);
    default:
      return executeRead(data, command as ReadCommand);
  }
}

/** DB-3: the sender has found no key of an application, but one may have been written since. */
function clear(data: StateData): SimpleAnswer {
  if (data.level >= levelFor.safeDefaults && holdsAppStore(data)) return notDone;

  data.clear();
  return done(data);
}

function holdsAppStore(data: StateData): boolean {
  for (let database = 0; database < databaseCount; database++)
    for (const _ of data.liveItems(appStoresIn(database), false, 1)) return true;

  return false;
}

function put(data: StateData, command: CommandOf<'put'>): SimpleAnswer {
  const { key, value } = command;
  const refused = validateEntry(key, value.length, data.level, data.isReserved);
  if (refused !== undefined) return refused;
  if (isBlind(command) && data.putUnseen(key, value)) return done(data);

  const old = data.find(key);
  const current = old !== undefined && data.isLive(old) ? old : undefined;
  // The previous value is read before it is overwritten. Rows are never modified in place, so the view stays valid.
  const previous = command.returnPrevious ? valueOrMissing(data, current) : undefined;

  // A value that cannot be returned is not overwritten either, because it would be lost.
  if (previous?.kind === 'error') return previous;

  const holds = conditionHolds(command.when, current);
  if (holds) data.put(key, old, value, resolveExpiry(data, command.expiry, current?.expiresAtMs));
  return previous ?? (holds ? done(data) : notDone);
}

/** Whether a value is put whatever was there before, without returning it. */
export function isBlind({ when, expiry, returnPrevious }: CommandOf<'put'>): boolean {
  return when.kind === 'always' && expiry.kind === 'never' && !returnPrevious;
}

function putMany(data: StateData, command: CommandOf<'putMany'>): SimpleAnswer {
  for (const { key, value } of command.entries) {
    const refused = validateEntry(key, value.length, data.level, data.isReserved);
    if (refused !== undefined) return refused;
  }
  if (command.whenAllAbsent) {
    for (const { key } of command.entries) if (data.live(key) !== undefined) return notDone;
  }
  for (const { key, value } of command.entries) data.put(key, data.find(key), value, noExpiry);
  return done(data);
}

function removeAll(data: StateData, keys: readonly Key[]): number {
  let count = 0;
  for (const key of keys) {
    const old = data.find(key);
    if (old === undefined) continue;
    if (data.isLive(old)) count++;
    data.remove(key, old);
  }
  return count;
}

function take(data: StateData, key: Key): SimpleAnswer {
  const item = data.live(key);
  const taken = valueOrMissing(data, item);
  if (taken.kind === 'value') data.remove(key, item);
  return taken;
}

function increment(data: StateData, command: CommandOf<'increment'>): SimpleAnswer {
  const refused = validateEntry(command.key, 0, data.level, data.isReserved);
  if (refused !== undefined) return refused;

  const old = data.find(command.key);
  const current = old !== undefined && data.isLive(old) ? old : undefined;
  if (current?.isPlain === false) return wrongType;

  const before = current === undefined ? 0 : parseInteger(current.value);
  if (before === undefined) return problem('notAnInteger', 'the value is not an integer');

  const value = addIntegers(before, command.by);
  if (value === undefined) return problem('overflow', 'the sum does not fit 64 bits');

  data.put(command.key, old, bytesOfText(String(value)), current?.expiresAtMs ?? noExpiry);
  return { kind: 'integer', value };
}

function incrementDecimal(data: StateData, { key, by }: CommandOf<'incrementDecimal'>): SimpleAnswer {
  const refused = validateEntry(key, 0, data.level);
  if (refused !== undefined) return refused;

  const old = data.find(key);
  const current = old !== undefined && data.isLive(old) ? old : undefined;
  if (current?.isPlain === false) return wrongType;

  const sum = decimalSum(current?.value, by, data.level);
  if (sum.kind === 'value') data.put(key, old, sum.value, current?.expiresAtMs ?? noExpiry);
  return sum;
}

function append(data: StateData, command: CommandOf<'append'>): SimpleAnswer {
  const current = data.live(command.key);
  if (current?.isPlain === false) return wrongType;
  return writeAt(data, command.key, current?.valueLength ?? 0, command.value);
}

function overwrite(data: StateData, command: CommandOf<'overwrite'>): SimpleAnswer {
  const current = data.live(command.key);
  if (current?.isPlain === false) return wrongType;
  if (command.value.length > 0) return writeAt(data, command.key, command.offset, command.value);
  return { kind: 'integer', value: current?.valueLength ?? 0 };
}

function writeAt(data: StateData, key: Key, offset: number, value: Bytes): SimpleAnswer {
  const old = data.find(key);
  const current = old !== undefined && data.isLive(old) ? old : undefined;
  const before = current?.value ?? noBytes;
  const length = Math.max(before.length, offset + value.length);
  const refused = validateEntry(key, length, data.level, data.isReserved);
  if (refused !== undefined) return refused;

  const whole = new Uint8Array(length);
  whole.set(before);
  whole.set(value, offset);
  data.put(key, old, whole, current?.expiresAtMs ?? noExpiry);
  return { kind: 'integer', value: length };
}

function setExpiry(data: StateData, command: Omit<CommandOf<'setExpiry'>, 'kind'>): SimpleAnswer {
  const item = data.live(command.key);
  const expiresAtMs = resolveExpiry(data, command.expiry, item?.expiresAtMs);
  if (item === undefined || !expiryHolds(command.when, item.expiresAtMs, expiresAtMs))
    return { kind: 'integer', value: 0 };
  data.expire(command.key, item, expiresAtMs);
  return { kind: 'integer', value: 1 };
}

function getAndExpire(data: StateData, command: CommandOf<'getAndExpire'>): SimpleAnswer {
  const item = data.live(command.key);
  const current = valueOrMissing(data, item);
  if (item === undefined || current.kind !== 'value') return current;
  const expiresAtMs = resolveExpiry(data, command.expiry, item.expiresAtMs);
  if (expiresAtMs !== item.expiresAtMs) data.put(command.key, item, item.value, expiresAtMs);
  return current;
}

function rename(data: StateData, command: CommandOf<'rename'>): SimpleAnswer {
  const refused = validateEntry(command.to, 0, data.level);
  if (refused !== undefined) return refused;

  const item = data.live(command.key);
  if (item === undefined) return missing;
  if (command.whenAbsent && data.live(command.to) !== undefined) return notDone;
  if (command.key === command.to) return done(data);

  const tooLong = item.isPlain ? undefined : validateRows(data, command.key, command.to);
  if (tooLong !== undefined) return tooLong;

  move(data, command.key, item, command.to);
  return done(data);
}

export function done(data: StateData): SimpleAnswer {
  return { kind: 'ok', version: data.version };
}

function problem(kind: Problem, text: string): SimpleAnswer {
  return { kind: 'error', problem: kind, text };
}

function conditionHolds(condition: Condition, current: Item | undefined): boolean {
  switch (condition.kind) {
    case 'always':
      return true;
    case 'absent':
      return current === undefined;
    case 'present':
      return current !== undefined;
    case 'version':
      return (current?.version ?? 0) === condition.version;
    default:
      return unreachable(condition);
  }
}
