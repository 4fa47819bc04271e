import type { Bytes, Key } from '../../../../foundation/base/index.ts';
import { levelOf, type SimpleCommand } from '../../../../store/command/index.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { type Failure, fail, notAnInteger, type Plan, type ProcedureStore, syntaxError, tooOld } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt, timeAt } from '../numbers.ts';
import { renderAnswer } from '../render.ts';
import { type Value, valueOfPayload } from './payloadReader.ts';
import { payloadOf } from './payloadWriter.ts';

const entry = entriesOf('generic');

export const dumpCommands: readonly CommandEntry[] = [
  entry('dump', 2, 'readonly', '2.6.0', 'Returns the value of a key in the RDB format.', planDump),
  entry('restore', -4, 'write denyoom', '2.6.0', 'Creates a key from the reply of DUMP.', planRestore),
];

interface Options {
  readonly replaces: boolean;
  readonly isAbsolute: boolean;
}

interface Restore extends Options {
  readonly key: Key;
  readonly ttlMs: number | undefined | 'invalid';
  readonly payload: Bytes;
  /** The feature level of the system. */
  readonly level: number;
}

function planDump(request: Request): Plan {
  const key = request.key(1);
  const run = (store: ProcedureStore, reply: ReplyWriter): void => {
    const found = store.execute({ kind: 'contents', key });
    if (found.kind !== 'value' && found.kind !== 'contents') return renderAnswer(reply, found);
    store.charge(found.kind === 'value' ? 1 : found.rows.length);
    reply.bulk(payloadOf(found.kind === 'value' ? { of: 'plain', value: found.value } : found));
  };
  return { kind: 'procedure', keys: [key], isRead: true, run };
}

function planRestore(request: Request, _client: Client, { level }: CommandContext): Plan {
  const options = optionsOf(request);
  if ('error' in options) return options;
  const key = request.key(1);
  const ttlMs = timeAt(request, 2, { unitMs: 1, isAbsolute: true });
  const given = { ...options, key, ttlMs, payload: request.copy(3), level: level() };
  return { kind: 'procedure', keys: [key], isRead: false, run: (store, reply) => restore(given, store, reply) };
}

/** IDLETIME and FREQ are checked and have no effect, because no key is evicted. */
function optionsOf(request: Request): Options | Failure {
  const given = new Set<string>();
  for (let i = 4; i < request.count; i++) {
    const word = request.word(i);
    given.add(word);
    if (word === 'replace' || word === 'absttl') continue;

    const isKnown = (word === 'idletime' && !given.has('freq')) || (word === 'freq' && !given.has('idletime'));
    if (!isKnown || ++i === request.count) return syntaxError;

    const value = numberAt(request, i);
    if (value === undefined) return notAnInteger;
    if (word === 'idletime' && value < 0) return fail('ERR Invalid IDLETIME value, must be >= 0');
    if (word === 'freq' && (value < 0 || value > 255)) return fail('ERR Invalid FREQ value, must be >= 0 and <= 255');
  }
  return { replaces: given.has('replace'), isAbsolute: given.has('absttl') };
}

/** The checks have the order of those of Redis. */
function restore(given: Restore, store: ProcedureStore, reply: ReplyWriter): void {
  const { key, ttlMs, payload, replaces, isAbsolute } = given;
  const old = replaces ? undefined : store.execute({ kind: 'typeOf', key });
  if (old?.kind === 'type' && old.type !== undefined) return reply.error('BUSYKEY Target key name already exists.');
  if (typeof ttlMs !== 'number') return reply.error(notAnInteger.error);
  if (ttlMs < 0) return reply.error('ERR Invalid TTL value, must be >= 0');

  const value = valueOfPayload(payload);
  if (!value.ok) return reply.error(value.error);

  const expiresAtMs = ttlMs === 0 ? undefined : ttlMs + (isAbsolute ? 0 : store.nowMs);
  const isExpired = expiresAtMs !== undefined && expiresAtMs <= store.nowMs;
  const write = writeOf(key, value.value, expiresAtMs);
  if (levelOf(write) > given.level) return reply.error(tooOld.error);

  const answer = store.execute(isExpired ? { kind: 'delete', keys: [key] } : write);
  if (answer.kind === 'error') renderAnswer(reply, answer);
  else reply.ok();
}

function writeOf(key: Key, value: Value, expiresAtMs: number | undefined): SimpleCommand {
  if (value.of !== 'plain') return { kind: 'replace', key, ...value, expiresAtMs };
  const expiry =
    expiresAtMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'at', atMs: expiresAtMs } as const);
  return { kind: 'put', key, value: value.value, when: { kind: 'always' }, expiry, returnPrevious: false };
}
