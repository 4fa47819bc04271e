import type { Key, Range } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import {
  type Command,
  type CommandOf,
  footprintOf,
  rangesOf,
  type SimpleAnswer,
} from '../../../store/command/index.ts';
import { leaseMsMax, rangeRowsMax, validateKey, validateNamed } from '../../../store/state/index.ts';
import { rangeBytesMax } from '../limits.ts';

/** The name of a Redis command in ACL rules, such as `get` or `selfman|range`. */
export type RuleName = string;

const rangeRule = 'selfman|range';
const setReads: Readonly<Record<string, RuleName>> = { holds: 'sismember', elements: 'smembers', page: 'sscan' };

/**
 * Returns the Redis commands that a user must be allowed to run for a command of the client library. Returns undefined
 * for a command that the library does not send, because the store trusts the commands that reach it (CLIENT-2).
 */
export function rulesFor(command: Command): readonly RuleName[] | undefined {
  if (command.kind === 'transaction') return rulesForTransaction(command);
  const rule = ruleFor(command);
  return rule === undefined ? undefined : [rule];
}

/** The keys that a command reads, writes or watches. A watch takes no lock, so its footprint is empty. */
export function keysOf(command: Command): readonly Range[] {
  return command.kind === 'changes' ? [command] : rangesOf(footprintOf(command));
}

/**
 * Returns an error if a transaction writes a key or member that is too long with the prefix of a store, or for older
 * peers. The library cannot know that, and the store would execute the other writes.
 */
export function tooLongIn(command: Command, prefix: Key, level: number): SimpleAnswer | undefined {
  if (command.kind !== 'transaction' || (prefix === '' && level >= levelFor.largeCollections)) return undefined;
  const errors = command.commands.flatMap((one) => {
    if (one.kind === 'put' || one.kind === 'increment') return [validateKey(prefix + one.key, level)];
    if (one.kind !== 'collectionEdit' || one.does.kind !== 'add') return [];
    const key = prefix + one.key;
    return [validateKey(key, level), ...one.does.elements.map(({ name }) => validateNamed(key, 'set', name, 0, level))];
  });
  const error = errors.find((one) => one?.kind === 'error');
  if (prefix === '') return error;
  return error && { ...error, text: `${error.text}, with the ${prefix.length} bytes of the store's prefix` };
}

function rulesForTransaction({ checks, ranges, commands }: CommandOf<'transaction'>): readonly RuleName[] | undefined {
  if (!ranges.every(isOrdered)) return undefined;
  const rules = new Set<RuleName | undefined>(['exec']);
  if (checks.length > 0) rules.add('watch');
  if (ranges.length > 0) rules.add(rangeRule);
  for (const one of commands) rules.add(ruleFor(one));
  return rules.has(undefined) ? undefined : ([...rules] as RuleName[]);
}

function ruleFor(command: Command): RuleName | undefined {
  switch (command.kind) {
    case 'get':
      return 'get';
    case 'put':
      return only('set', !command.returnPrevious && hasValidExpiry(command));
    case 'delete':
      return only('del', command.keys.length === 1);
    case 'increment':
      return 'incrby';
    case 'versions':
      return only('watch', command.keys.length === 1);
    case 'range':
      return only(rangeRule, isOrdered(command) && isBounded(command));
    case 'changes':
      return only(rangeRule, isOrdered(command) && command.from !== command.to && isBounded(command));
    case 'collectionRead':
      return only(setReads[command.at.kind], command.of === 'set' && hasValidPage(command));
    case 'collectionEdit':
      return only(ruleForEdit(command), command.of === 'set');
    // A reservation for reading blocks writers too.
    case 'reserve':
      return only('set', hasValidLease(command) && Number.isFinite(command.sinceMs ?? 0));
    case 'renew':
      return only('set', hasValidLease(command));
    case 'release':
      return 'set';
    case 'resolve':
      return 'selfman|outcome';
    default:
      return undefined;
  }
}

function ruleForEdit({ does: edit }: CommandOf<'collectionEdit'>): RuleName | undefined {
  if (edit.kind === 'remove') return only('srem', edit.names.length > 0);
  if (edit.kind !== 'add') return undefined;
  const { elements, whenAbsent } = edit;
  return only('sadd', whenAbsent && elements.length > 0 && elements.every(({ value }) => value.length === 0));
}

function only(rule: RuleName | undefined, isValid: boolean): RuleName | undefined {
  return isValid ? rule : undefined;
}

function isOrdered({ from, to }: Range): boolean {
  return to === undefined || from <= to;
}

function isBounded({ rowsMax, bytesMax }: CommandOf<'range' | 'changes'>): boolean {
  return rowsMax <= rangeRowsMax && bytesMax <= rangeBytesMax;
}

function hasValidExpiry({ expiry }: CommandOf<'put'>): boolean {
  return expiry.kind === 'never' || (expiry.kind === 'after' && !Number.isNaN(expiry.afterMs));
}

function hasValidPage({ at }: CommandOf<'collectionRead'>): boolean {
  return at.kind !== 'page' || (at.rowsMax > 0 && at.rowsMax <= rangeRowsMax);
}

function hasValidLease({ leaseMs }: CommandOf<'reserve' | 'renew'>): boolean {
  return leaseMs > 0 && leaseMs <= leaseMsMax;
}
