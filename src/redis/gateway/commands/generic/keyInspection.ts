import { type Key, must } from '../../../../foundation/base/index.ts';
import { parseInteger, type ValueKind } from '../../../../store/command/index.ts';
import { itemCodec, timeOfVersion } from '../../../../store/state/index.ts';
import type { CommandEntry } from '../../commandEntry.ts';
import { notAnInteger, type Plan, type ProcedureStore, syntaxError } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { executeOrRefuse, procedure } from '../procedures/procedure.ts';
import { planSubcommand, type Subcommand } from '../subcommands.ts';

/** The row of a key. That of a collection has the number and the size of its elements. */
type Item = NonNullable<ReturnType<typeof itemCodec.decode>>;
type Describe = (reply: ReplyWriter, item: Item, key: Key, nowMs: number) => void;

/** Collections have one encoding each. These are the names of Redis for large ones. */
const encodings: Readonly<Record<Exclude<ValueKind, 'plain'>, string>> = {
  list: 'quicklist',
  set: 'hashtable',
  hash: 'hashtable',
  sortedSet: 'skiplist',
  stream: 'stream',
};
/** The longest string that Redis calls `embstr`. */
const embeddedBytes = 44;
const noFrequency =
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching ' +
  'between policies at runtime LRU and LFU data will take some time to adjust.';

const objectSubcommands = new Map([
  ['encoding', describing((reply, item) => reply.bulkKey(encodingOf(item)))],
  ['freq', describing((reply) => reply.error(noFrequency))],
  ['idletime', describing(sayIdleTime)],
  ['refcount', describing((reply) => reply.integer(1))],
]);
const memorySubcommands = new Map([['usage', { arity: -3, plan: planUsage }]]);

export const planObject: CommandEntry['plan'] = (...all) => planSubcommand('object', objectSubcommands, ...all);
export const planMemory: CommandEntry['plan'] = (...all) => planSubcommand('memory', memorySubcommands, ...all);

function describing(describe: Describe): Subcommand {
  return { arity: 3, plan: (request) => planDescription(request.key(2), describe) };
}

function planDescription(key: Key, describe: Describe): Plan {
  return procedure('read', [key], (store, reply) => {
    const item = itemAt(store, key);
    if (item === undefined) reply.nil();
    else describe(reply, item, key, store.nowMs);
  });
}

function itemAt(store: ProcedureStore, key: Key): Item | undefined {
  const answer = executeOrRefuse(store, { kind: 'readStored', key, from: '', to: '', isDown: false, rowsMax: 0 });
  const row = answer.kind === 'stored' ? answer.item : undefined;
  return row && must(itemCodec.decode(row), 'the state returned an invalid row');
}

function encodingOf({ kind, value }: Item): string {
  if (kind !== 'plain') return encodings[kind];
  return value.length > embeddedBytes ? 'raw' : parseInteger(value) === undefined ? 'embstr' : 'int';
}

/** Reads leave no trace, so this is the time since the last write. */
function sayIdleTime(reply: ReplyWriter, { version }: Item, _key: Key, nowMs: number): void {
  reply.integer(Math.max(0, Math.floor((nowMs - timeOfVersion(version)) / 1000)));
}

/** MEMORY USAGE key [SAMPLES count]. The size is known without samples. */
function planUsage(request: Request): Plan {
  for (let at = 3; at < request.count; at += 2) {
    if (request.word(at) !== 'samples' || at + 1 === request.count) return syntaxError;
    const samples = numberAt(request, at + 1);
    if (samples === undefined) return notAnInteger;
    if (samples < 0) return syntaxError;
  }
  return planDescription(request.key(2), (reply, { rowLength, valueLength, weight }, key) =>
    reply.integer(key.length + rowLength - valueLength + weight),
  );
}
