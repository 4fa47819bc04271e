import type { Key } from '../../../foundation/base/index.ts';
import type { CommandOf, SimpleCommand } from '../../command/index.ts';

/**
 * The names that Redis gives to a write in keyspace notifications, separated by spaces. Each begins with the letter of
 * its class in the setting `notify-keyspace-events`.
 */
export type Cause = string;

/** The commands for fields that expire name their changes themselves. */
export const fieldCauses = {
  written: 'hhset',
  removed: 'hhdel',
  limited: 'hhexpire',
  persisted: 'hhpersist',
  expired: 'hhexpired',
} as const;

const listEdits: Readonly<Record<string, Cause>> = {
  assign: 'llset',
  trim: 'lltrim',
  removeValues: 'llrem',
  insert: 'llinsert',
};
const hashEdits: Readonly<Record<string, Cause>> = {
  add: fieldCauses.written,
  remove: fieldCauses.removed,
  increment: 'hhincrby',
  incrementDecimal: 'hhincrbyfloat',
};
const rangeRemovals = { places: 'zzremrangebyrank', scores: 'zzremrangebyscore', names: 'zzremrangebylex' };
const setStores = { union: 'ssunionstore', intersection: 'ssinterstore', difference: 'ssdiffstore' };
const scoreStores = { union: 'zzunionstore', intersection: 'zzinterstore', difference: 'zzdiffstore' };
const streamEdits: Readonly<Record<string, Cause>> = {
  add: 'txadd',
  trim: 'txtrim',
  remove: 'txdel',
  setLastId: 'txsetid',
  createGroup: 'txgroup-create',
  moveGroup: 'txgroup-setid',
  removeGroup: 'txgroup-destroy',
  removeConsumer: 'txgroup-delconsumer',
};

/** Reads and claims create consumers too. */
export const newConsumerCause: Cause = 'txgroup-createconsumer';

/** An addition to a stream that also removed entries. */
export const trimmingAddCause: Cause = 'txadd txtrim';
/** The removal of a value that the same command replaces. It has no notification. */
export const replacedCause: Cause = 'replaced';

/** Empty if Redis reports nothing but the deletion of the key, if there is one. */
export function causeOf(command: SimpleCommand, key: Key): Cause {
  switch (command.kind) {
    case 'put':
      return command.expiry.kind === 'at' || command.expiry.kind === 'after' ? '$set gexpire' : '$set';
    case 'putMany':
      return '$set';
    case 'increment':
      return '$incrby';
    case 'incrementDecimal':
      return '$incrbyfloat';
    case 'append':
      return '$append';
    case 'overwrite':
      return '$setrange';
    case 'setExpiry':
    case 'getAndExpire':
      return command.expiry.kind === 'never' ? 'gpersist' : 'gexpire';
    case 'persist':
      return 'gpersist';
    case 'rename':
      return key === command.to ? 'grename_to' : 'grename_from';
    case 'copy':
      return 'gcopy_to';
    case 'replace':
      return 'grestore';
    case 'collectionEdit':
      return causeOfEdit(command);
    case 'streamEdit':
      return streamEdits[command.does.kind] ?? '';
    case 'combineInto':
      return setStores[command.how];
    case 'combineScoresInto':
      return scoreStores[command.how];
    case 'keepSelected':
      return 'zzrangestore';
    case 'moveMember':
      return key === command.to ? 'ssadd' : 'ssrem';
    case 'moveElement':
      if (command.key === command.to) return `${causeOfPush(command.toEnd)} ${causeOfPop('list', command.fromEnd)}`;
      return key === command.to ? causeOfPush(command.toEnd) : causeOfPop('list', command.fromEnd);
    case 'popFirst':
      return causeOfPop(command.of, command.atEnd);
    case 'writeStored':
      return causeOfRows(command.of === 'plain');
    default:
      return '';
  }
}

/** A transaction over several cells is applied as rows, without its commands. */
export function causeOfRows(isPlain: boolean): Cause {
  return isPlain ? '$set' : 'gchange';
}

function causeOfEdit({ of, does }: CommandOf<'collectionEdit'>): Cause {
  if (does.kind === 'pop') return causeOfPop(of, does.atEnd);
  if (does.kind === 'push') return causeOfPush(does.atEnd);
  if (does.kind === 'score') return does.increments ? 'zzincr' : 'zzadd';
  if (does.kind === 'removeIn') return rangeRemovals[does.span.kind];
  if (of === 'sortedSet') return 'zzrem';
  if (of === 'set') return does.kind === 'add' ? 'ssadd' : does.kind === 'remove' ? 'ssrem' : 'sspop';
  return (of === 'list' ? listEdits : hashEdits)[does.kind] ?? '';
}

function causeOfPush(atEnd: boolean): Cause {
  return atEnd ? 'lrpush' : 'llpush';
}

function causeOfPop(of: string, atEnd: boolean): Cause {
  if (of === 'list') return atEnd ? 'lrpop' : 'llpop';
  return atEnd ? 'zzpopmax' : 'zzpopmin';
}
