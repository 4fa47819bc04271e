import { type Key, levelFor, prefixRange } from '../../../foundation/base/index.ts';
import { databaseCount, type SimpleCommand, withoutAppStores } from '../../../store/command/index.ts';
import { noKey } from '../access/accessCheck.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { argumentTextMax, swappedKeysMax } from '../limits.ts';
import {
  type Failure,
  fail,
  noCommand,
  notAnInteger,
  type Plan,
  type ProcedureStore,
  replyWith,
  sayOk,
} from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { numberAt } from './numbers.ts';
import { renderFlag } from './render.ts';
import { keysOf } from './wholeSpace.ts';

/** Commands that select a database, or end what the connection began before. */
const allowed = new Set(['select', 'reset', 'quit', 'exec', 'discard']);
const outOfRange = fail('ERR DB index is out of range');
const needsLevel = { kind: 'postponed', level: levelFor.scripts } as const;
export const sameObjects = fail('ERR source and destination objects are the same');

export const databaseCommands: readonly CommandEntry[] = [
  entriesOf('connection', noKeys)('select', 2, 'loading stale fast', '1.0.0', 'Selects the database.', planSelect),
  entriesOf('generic')('move', 3, 'write fast', '1.0.0', 'Moves a key to another database.', planMove),
  entriesOf('server', noKeys)('swapdb', 3, 'write fast', '4.0.0', 'Exchanges the keys of two databases.', planSwap),
];

/** The database that an argument names. Older peers would count its keys as those of database 0, so it waits for them. */
export function databaseAt(request: Request, index: number, { level }: CommandContext): number | Plan {
  const database = numberAt(request, index);
  if (database === undefined) return notAnInteger;
  if (database < -(2 ** 31) || database >= 2 ** 31)
    return fail('ERR value is out of range, value must between -2147483648 and 2147483647');
  if (database < 0 || database >= databaseCount) return outOfRange;
  return database > 0 && level() < levelFor.scripts ? needsLevel : database;
}

function planSelect(request: Request, client: Client, context: CommandContext): Plan {
  const database = databaseAt(request, 1, context);
  if (!client.isScript)
    client.refusedDatabase = typeof database === 'number' ? undefined : request.key(1).slice(0, argumentTextMax);
  if (typeof database !== 'number') return database;

  if (client.transaction === undefined) {
    client.database = database;
    return sayOk;
  }

  client.transaction.database = database;
  return replyWith((reply) => {
    client.database = database;
    reply.ok();
  });
}

/**
 * Many clients ignore a refused SELECT and continue. Their commands were meant for another database, and FLUSHDB would
 * empty this one, so they are refused until a SELECT succeeds.
 */
export function refuseUnselected(name: string, { refusedDatabase }: Client): Failure | undefined {
  if (refusedDatabase === undefined || allowed.has(name)) return undefined;
  return noCommand(`ERR command not executed, because SELECT ${refusedDatabase} was refused. Select a database first`);
}

function planMove(request: Request, client: Client, context: CommandContext): Plan {
  const key = request.key(1);
  const database = databaseAt(request, 2, context);
  if (typeof database !== 'number') return database;
  if (database === client.nextDatabase) return sameObjects;

  const to = client.prefixOf(database) + key;
  return {
    kind: 'procedure',
    keys: [key],
    isRead: false,
    run: (store, reply) => {
      const answer = store.executeRaw({ kind: 'rename', key: client.prefix + key, to, whenAbsent: true });
      if (answer.kind === 'missing') reply.integer(0);
      else renderFlag(reply, answer);
    },
  };
}

/** An exchange of prefixes would be faster, but a peer that has not heard of it would write to the wrong database. */
function planSwap(request: Request, client: Client, context: CommandContext): Plan {
  if (numberAt(request, 1) === undefined) return fail('ERR invalid first DB index');
  if (numberAt(request, 2) === undefined) return fail('ERR invalid second DB index');

  const first = databaseAt(request, 1, context);
  const second = databaseAt(request, 2, context);
  if (typeof first !== 'number') return first;
  if (typeof second !== 'number') return second;
  if (first === second) return sayOk;

  const prefixes = [client.prefixOf(first), client.prefixOf(second)] as const;
  return {
    kind: 'procedure',
    keys: [],
    isRead: false,
    run: (store, reply) => {
      swap(store, prefixes);
      reply.ok();
    },
  };
}

function swap(store: ProcedureStore, prefixes: readonly [string, string]): void {
  const keys = new Set<string>();
  for (const prefix of prefixes) for (const key of swappedKeysOf(store, prefix)) keys.add(key.slice(prefix.length));
  if (![...keys].every(store.mayUse)) store.abort(noKey.error);
  for (const key of keys) {
    const a = prefixes[0] + key;
    const b = prefixes[1] + key;
    const fromA = writeOf(store, a, b);
    const fromB = writeOf(store, b, a);
    for (const answer of [fromA, fromB].map((write) => store.executeRaw(write)))
      if (answer.kind === 'error') store.abort(`ERR ${answer.text}. Nothing was changed`);
  }
}

function swappedKeysOf(store: ProcedureStore, prefix: Key): readonly Key[] {
  const pages = withoutAppStores(prefixRange(prefix)).map((part) => store.executeRaw(keysOf(part, swappedKeysMax)));
  const keys = pages.flatMap((page) => (page.kind === 'rows' ? page.rows.map(({ key }) => key) : []));
  if (keys.length > swappedKeysMax || pages.some((page) => page.kind !== 'rows' || page.more))
    store.abort(`ERR SWAPDB exchanges databases of at most ${swappedKeysMax} keys. Nothing was changed`);

  return keys;
}

/** The command that gives `to` the present content of `key`. */
function writeOf(store: ProcedureStore, key: Key, to: Key): SimpleCommand {
  const type = store.executeRaw({ kind: 'typeOf', key });
  const isPlain = type.kind === 'type' && type.type === 'plain';
  const found = store.executeRaw(isPlain ? { kind: 'get', key } : { kind: 'contents', key });
  if (found.kind === 'error') store.abort(`ERR ${found.text}. Nothing was changed`);
  if (found.kind === 'contents')
    return { kind: 'replace', key: to, of: found.of, rows: found.rows, expiresAtMs: found.expiresAtMs };
  if (found.kind !== 'value') return { kind: 'delete', keys: [to] };

  const expiry =
    found.expiresAtMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'at', atMs: found.expiresAtMs } as const);
  return { kind: 'put', key: to, value: found.value, when: { kind: 'always' }, expiry, returnPrevious: false };
}
