import type { Client } from '../client.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { readonlyStalenessMs, stalenessMsMax } from '../limits.ts';
import { fail, type Plan, sayOk } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { numberAt } from './numbers.ts';

/** They apply from the next command on, even if earlier commands are still in progress. */
const entry = entriesOf('cluster', noKeys, 'through');

/** How fresh reads of a connection must be, with the commands of Redis Cluster. */
export const consistencyCommands: readonly CommandEntry[] = [
  entry(
    'readonly',
    1,
    'loading stale fast',
    '3.0.0',
    `Allows the nearest replica to answer reads with data up to ${readonlyStalenessMs} ms old.`,
    (_request, client) => {
      if (client.transaction !== undefined) return fail('ERR READONLY inside MULTI is not allowed');
      client.maxStalenessMs = readonlyStalenessMs;
      return sayOk;
    },
  ),
  entry(
    'readwrite',
    1,
    'loading stale fast',
    '3.0.0',
    'Makes reads return the latest data again (the default).',
    (_request, client) => {
      if (client.transaction !== undefined) return fail('ERR READWRITE inside MULTI is not allowed');
      client.maxStalenessMs = 0;
      return sayOk;
    },
  ),
];

/** SELFMAN STALE ms|any: maximum age of the data that reads of this connection return. */
export function planStale(request: Request, client: Client): Plan {
  if (client.transaction !== undefined) return insideMulti('STALE');
  const isAny = request.word(2) === 'any';
  const given = isAny ? Number.POSITIVE_INFINITY : numberAt(request, 2);
  if (given === undefined || given < 0 || (!isAny && given > stalenessMsMax)) return badStale;
  client.maxStalenessMs = given;
  return sayOk;
}

/** SELFMAN EVENTUAL on|off: whether plain writes of this connection are answered before they are committed. */
export function planEventual(request: Request, client: Client): Plan {
  if (client.transaction !== undefined) return insideMulti('EVENTUAL');
  const word = request.word(2);
  if (word !== 'on' && word !== 'off') return fail('ERR invalid value, use SELFMAN EVENTUAL ON or OFF');
  client.isEventual = word === 'on';
  return sayOk;
}

/** SELFMAN ORDER all|key: whether pipelined commands of this connection keep their order among all keys or for each. */
export function planOrder(request: Request, client: Client): Plan {
  if (client.transaction !== undefined) return insideMulti('ORDER');
  const word = request.word(2);
  if (word !== 'all' && word !== 'key') return fail('ERR invalid value, use SELFMAN ORDER ALL or KEY');
  client.isOrderedByKey = word === 'key';
  return { ...sayOk, isExclusive: true };
}

const badStale = fail(`ERR invalid age, use SELFMAN STALE with 0 (off) to ${stalenessMsMax} milliseconds, or ANY`);

function insideMulti(word: string): Plan {
  return fail(`ERR SELFMAN ${word} inside MULTI is not allowed`);
}
