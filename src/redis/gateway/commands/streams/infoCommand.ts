import {
  type ConsumerInfo,
  type GroupInfo,
  type PendingEntry,
  type StreamEntry,
  textOfId,
} from '../../../../store/command/index.ts';
import { streamBlockEntries } from '../../../../store/state/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { describedEntriesUsual, streamCounterMax } from '../../limits.ts';
import { notAnInteger, type Plan } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { rendererOf } from '../render.ts';
import { planSubcommand, type Subcommand } from '../subcommands.ts';
import { sayEntries, sayEntry } from './entryRender.ts';
import { counterAt, noGroupText, planQuery, subcommandError, withErrors } from './streamArguments.ts';

/** A value of a description: text, an integer, nil, a list, a map, or a function that writes it. */
type Value =
  string | number | undefined | ((reply: ReplyWriter) => void) | Value[] | { readonly [name: string]: Value };
type Info = Parameters<Parameters<typeof rendererOf<'streamInfo'>>[1]>[1];

const subcommands = new Map<string, Subcommand>([
  ['stream', { arity: -3, plan: planStream }],
  ['groups', { arity: 3, plan: (request) => planQuery(request.key(2), { kind: 'groups' }, renderGroups) }],
  ['consumers', { arity: 4, plan: planConsumers }],
]);

export const infoCommand: CommandEntry = entriesOf('stream', [2, 2, 1])(
  'xinfo',
  -2,
  'readonly',
  '5.0.0',
  'Describes a stream, its groups, or the consumers of a group.',
  (request, client, context) => planSubcommand('xinfo', subcommands, request, client, context),
);

/** STREAM key [FULL [COUNT count]] */
function planStream(request: Request): Plan {
  if (request.count === 3) return planQuery(request.key(2), { kind: 'summary' }, renderSummary);

  const hasCount = request.count === 6 && request.word(4) === 'count';
  if (request.word(3) !== 'full' || (request.count !== 4 && !hasCount)) return subcommandError(request);

  const count = hasCount ? counterAt(request, 5) : describedEntriesUsual;
  if (count === undefined) return notAnInteger;

  const countMax = count === 0 ? streamCounterMax : count < 0 ? describedEntriesUsual : count;
  return planQuery(request.key(2), { kind: 'full', countMax }, renderFull);
}

function planConsumers(request: Request): Plan {
  const render = withErrors('ERR no such key', noGroupText(request), renderConsumers);
  return planQuery(request.key(2), { kind: 'group', group: request.key(3) }, render);
}

const renderSummary = describing((info) => ({
  ...headerOf(info),
  groups: info.groupCount,
  'first-entry': entryValue(info.entries[0]),
  'last-entry': entryValue(info.entries[1]),
}));

const renderFull = describing((info) => ({
  ...headerOf(info),
  entries: (reply: ReplyWriter) => sayEntries(reply, info.entries),
  groups: info.groups.map((group) => ({
    name: group.name,
    ...progressOf(group),
    'pel-count': group.pendingCount,
    pending: group.pending.map((one) => [textOfId(one.id), one.consumer, ...deliveryOf(one)]),
    consumers: group.consumers.map(fullConsumer),
  })),
}));

const renderGroups = describing(({ groups }) =>
  groups.map((group) => ({
    name: group.name,
    consumers: group.consumerCount,
    pending: group.pendingCount,
    ...progressOf(group),
  })),
);

const renderConsumers = describing(({ groups, nowMs }) =>
  groups[0]!.consumers.map(({ name, pendingCount, seenMs, activeMs }) => ({
    name,
    pending: pendingCount,
    idle: Math.max(0, nowMs - seenMs),
    inactive: activeMs === undefined ? -1 : Math.max(0, nowMs - activeMs),
  })),
);

function headerOf({ length, lastId, maxDeletedId, entriesAdded, firstId }: Info) {
  // There is no radix tree here. Clients expect the fields, so they count blocks of entries.
  const blocks = Math.ceil(length / streamBlockEntries);
  return {
    length,
    'radix-tree-keys': blocks,
    'radix-tree-nodes': blocks + 1,
    'last-generated-id': textOfId(lastId),
    'max-deleted-entry-id': textOfId(maxDeletedId),
    'entries-added': entriesAdded,
    'recorded-first-entry-id': textOfId(firstId),
  };
}

function progressOf({ lastId, entriesRead, lag }: GroupInfo) {
  return { 'last-delivered-id': textOfId(lastId), 'entries-read': entriesRead, lag };
}

function fullConsumer({ name, seenMs, activeMs, pendingCount, pending }: ConsumerInfo): Value {
  return {
    name,
    'seen-time': seenMs,
    'active-time': activeMs ?? -1,
    'pel-count': pendingCount,
    pending: pending.map((one) => [textOfId(one.id), ...deliveryOf(one)]),
  };
}

function deliveryOf({ deliveredMs, deliveries }: PendingEntry): number[] {
  return [deliveredMs, deliveries];
}

function entryValue(entry: StreamEntry | undefined): Value {
  return entry && ((reply: ReplyWriter) => sayEntry(reply, entry));
}

function describing(describe: (info: Info) => Value) {
  return rendererOf('streamInfo', (reply, info) => say(reply, describe(info)));
}

function say(reply: ReplyWriter, value: Value): void {
  if (value === undefined) reply.nil();
  else if (typeof value === 'string') reply.bulkKey(value);
  else if (typeof value === 'number') reply.integer(value);
  else if (typeof value === 'function') value(reply);
  else if (Array.isArray(value)) {
    reply.array(value.length);
    for (const item of value) say(reply, item);
  } else {
    reply.map(Object.keys(value).length);
    for (const item of Object.entries(value).flat()) say(reply, item);
  }
}
