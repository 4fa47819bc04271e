import { bytesOfText, levelFor } from '../../../../foundation/base/index.ts';
import { databaseCount } from '../../../../store/command/index.ts';
import { systemRecords } from '../../../../store/records/index.ts';
import { valueBytesMax } from '../../../../store/state/index.ts';
import { setDefaultPassword } from '../../access/userChanges.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { patternBytesMax, slowEntriesMax } from '../../limits.ts';
import { deferred, fail, noRecords, type Plan, replyWith, sayOk } from '../../plan.ts';
import { Glob } from '../../protocol/glob.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { planAnnouncement, planInspection } from '../../pubsub/announcements.ts';
import { normalizedFlags } from '../../pubsub/keyspaceEvents.ts';
import { numberAt } from '../numbers.ts';
import { parseMemory } from './memoryLimit.ts';

const eventsSetting = 'notify-keyspace-events';
const slowThresholdSetting = 'slowlog-log-slower-than';
const slowLengthSetting = 'slowlog-max-len';

/** Settings that clients check before they use a server. */
const settingsOf = ({
  clientsMax,
  keyspaceEvents,
  memoryLimit,
  slowLog,
}: CommandContext): ReadonlyMap<string, string> =>
  new Map([
    ['appendfsync', 'always'],
    ['appendonly', 'yes'],
    ['busy-reply-threshold', '0'],
    ['cluster-enabled', 'no'],
    ['databases', String(databaseCount)],
    ['latency-monitor-threshold', '0'],
    ['latency-tracking', 'no'],
    ['lua-time-limit', '0'],
    ['maxclients', String(clientsMax)],
    ['maxmemory', String(memoryLimit.bytesMax)],
    ['maxmemory-policy', 'noeviction'],
    [eventsSetting, keyspaceEvents.flags],
    ['proto-max-bulk-len', String(valueBytesMax)],
    ['requirepass', ''],
    ['save', ''],
    [slowThresholdSetting, String(slowLog.thresholdMicros)],
    [slowLengthSetting, String(slowLog.entriesMax)],
    ['tcp-keepalive', '300'],
    ['timeout', '0'],
  ]);

export const configSubcommands = new Map([
  ['get', { arity: -3, plan: planConfigGet }],
  ['set', { arity: -4, plan: planConfigSet }],
  ['resetstat', { arity: 2, plan: planResetStatistics }],
]);

function planResetStatistics(_request: Request, _client: Client, { figures }: CommandContext): Plan {
  return replyWith((reply) => {
    figures.resetStatistics();
    reply.ok();
  });
}

const longPatterns = fail(`ERR patterns are longer than ${patternBytesMax} bytes in total`);

function planConfigGet(request: Request, _client: Client, context: CommandContext): Plan {
  const settings = settingsOf(context);
  const patterns = request.keys(2);
  if (patterns.reduce((sum, { length }) => sum + length, 0) > patternBytesMax) return longPatterns;

  const named = new Set<string>();
  for (const pattern of patterns) {
    const glob = new Glob(pattern.toLowerCase());
    for (const name of settings.keys()) if (glob.matches(name)) named.add(name);
  }

  const say = (reply: ReplyWriter): void => {
    reply.map(named.size);
    for (const [name, value] of settingsOf(context)) {
      if (!named.has(name)) continue;
      reply.bulkKey(name);
      reply.bulkKey(value);
    }
  };

  return named.has(eventsSetting)
    ? deferred<void>((done) => context.keyspaceEvents.refresh(done), say)
    : replyWith(say);
}

/** Limits of the compact encodings of Redis. They change no reply, so any value is accepted. */
const encodingLimit =
  /^((hash|list|set|zset)-(max-(ziplist|listpack|intset)-(entries|value|size)|compress-depth)|stream-node-max-(entries|bytes)|hll-sparse-max-bytes)$/;
/** The time after which Redis answers BUSY beside a script. Here other clients wait, so any value is accepted. */
const busyThreshold = /^(lua-time-limit|busy-reply-threshold)$/;

/** Setting a value that is already set succeeds, because some clients do it. */
function planConfigSet(request: Request, _client: Client, context: CommandContext): Plan {
  const { users } = context;
  if (users !== undefined && request.count === 4 && request.word(2) === 'requirepass')
    return setDefaultPassword(request.key(3), users);
  if (request.count % 2 !== 0) return fail("ERR wrong number of arguments for 'config|set' command");
  if (namesIn(request).some(isOfSlowLog)) return planSlowLogSettings(request, context);

  let flags: string | undefined;
  let bytesMax: number | undefined;
  for (let i = 2; i < request.count; i += 2) {
    const name = request.word(i);
    if (name === eventsSetting) {
      flags = normalizedFlags(request.key(i + 1));
      if (flags === undefined) return setFailure(name, "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
      continue;
    }

    if (name === 'maxmemory') {
      bytesMax = parseMemory(request.text(i + 1));
      if (bytesMax === undefined) return setFailure(name, 'argument must be a memory value');
      continue;
    }

    if (encodingLimit.test(name) || busyThreshold.test(name)) continue;

    const value = settingsOf(context).get(name);
    if (value === undefined) {
      return fail(`ERR Unknown option or number of arguments for CONFIG SET - '${request.key(i).slice(0, 128)}'`);
    }

    if (value !== request.key(i + 1)) return setFailure(name, "can't set immutable config");
  }

  if (flags !== undefined && bytesMax !== undefined) return setFailure('maxmemory', 'set it with a command of its own');
  if (bytesMax !== undefined) return planAnnouncement({ kind: 'memoryLimit', bytesMax }, context);
  return flags === undefined ? sayOk : planEventsSetting(flags, context);
}

function namesIn(request: Request): string[] {
  return Array.from({ length: request.count / 2 - 1 }, (_, pair) => request.word(2 + 2 * pair));
}

function isOfSlowLog(name: string): boolean {
  return name === slowThresholdSetting || name === slowLengthSetting;
}

function planSlowLogSettings(request: Request, context: CommandContext): Plan {
  const values = new Map<string, number>();
  for (const [pair, name] of namesIn(request).entries()) {
    if (!isOfSlowLog(name)) return setFailure(name, 'set it with a command of its own');

    const value = numberAt(request, 3 + 2 * pair);
    const [least, most] = name === slowLengthSetting ? [0, slowEntriesMax] : [-1, Number.MAX_SAFE_INTEGER];
    if (value === undefined) return setFailure(name, "argument couldn't be parsed into an integer");
    if (value < least || value > most)
      return setFailure(name, `argument must be between ${least} and ${most} inclusive`);
    values.set(name, value);
  }

  const settings = { thresholdMicros: values.get(slowThresholdSetting), entriesMax: values.get(slowLengthSetting) };
  return planInspection({ kind: 'slowLogSetting', ...settings }, context, (reply) => reply.ok());
}

function setFailure(name: string, reason: string): Plan {
  return fail(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);
}

/** The setting belongs to the system: it is stored with its records, and announced to all peers. */
function planEventsSetting(flags: string, { level, askRecords, broker }: CommandContext): Plan {
  if (level() < levelFor.scripts) return flags === '' ? sayOk : { kind: 'postponed', level: levelFor.scripts };

  const { key } = systemRecords.keyspaceEvents;
  const when = { kind: 'always' } as const;
  const expiry = { kind: 'never' } as const;
  const plan = deferred<boolean>(
    (done) =>
      askRecords({ kind: 'put', key, value: bytesOfText(flags), when, expiry, returnPrevious: false }, (reply) => {
        if (reply.kind === 'done') broker.announce({ kind: 'keyspaceEvents', flags }, () => done(true));
        else done(false);
      }),
    (reply, isDone) => (isDone ? reply.ok() : reply.error(noRecords)),
  );

  return { ...plan, isExclusive: true };
}
