import { databaseCount } from '../../../command/index.ts';
import { valueBytesMax } from '../../../state/index.ts';
import { setDefaultPassword } from '../../access/userChanges.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { patternBytesMax } from '../../limits.ts';
import { fail, type Plan, replyWith, sayOk } from '../../plan.ts';
import { Glob } from '../../protocol/glob.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { planSubcommand } from '../subcommands.ts';
import { planCount } from '../wholeSpace.ts';
import { infoText, wantsKeyspace } from './infoText.ts';

const entry = entriesOf('server', noKeys);

/** Commands about the peer itself. */
export const serverCommands: readonly CommandEntry[] = [
  entry('info', -1, 'loading stale', '1.0.0', 'Returns information and statistics about the peer.', planInfo),
  entry('time', 1, 'loading stale fast', '2.6.0', 'Returns the time of the peer.', planTime),
  entry(
    'config',
    -2,
    'admin noscript loading stale',
    '2.0.0',
    'Returns settings. They cannot be changed.',
    (request, client, commandContext) => planSubcommand('config', subcommands, request, client, commandContext),
  ),
];

function planInfo(request: Request, client: Client, commandContext: CommandContext): Plan {
  const sections = request.keys(1).map((section) => section.toLowerCase());
  const say = (reply: ReplyWriter, keys: ReadonlyMap<number, number> = new Map()): void =>
    reply.verbatim(infoText(commandContext, sections, keys, client));
  return wantsKeyspace(sections) ? planCount('all', client, commandContext, say) : replyWith(say);
}

function planTime(_request: Request, _client: Client, { world }: CommandContext): Plan {
  return replyWith((reply) => renderTime(reply, world.clock.wallMs()));
}

export function renderTime(reply: ReplyWriter, nowMs: number): void {
  reply.array(2);
  reply.bulkKey(String(Math.floor(nowMs / 1000)));
  reply.bulkKey(String(Math.floor((nowMs % 1000) * 1000)));
}

/** Settings that clients check before they use a server. None of them can be changed. */
const settingsOf = ({ clientsMax }: CommandContext): ReadonlyMap<string, string> =>
  new Map([
    ['appendfsync', 'always'],
    ['appendonly', 'yes'],
    ['databases', String(databaseCount)],
    ['latency-monitor-threshold', '0'],
    ['latency-tracking', 'no'],
    ['maxclients', String(clientsMax)],
    ['maxmemory', '0'],
    ['maxmemory-policy', 'noeviction'],
    ['notify-keyspace-events', ''],
    ['proto-max-bulk-len', String(valueBytesMax)],
    ['requirepass', ''],
    ['save', ''],
    ['slowlog-log-slower-than', '-1'],
    ['tcp-keepalive', '300'],
    ['timeout', '0'],
  ]);

const subcommands = new Map([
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
  const found = [...settings].filter(([name]) => named.has(name));
  return replyWith((reply) => {
    reply.map(found.length);
    for (const [name, value] of found) {
      reply.bulkKey(name);
      reply.bulkKey(value);
    }
  });
}

/** Limits of the compact encodings of Redis. They change no reply, so any value is accepted. */
const encodingLimit =
  /^((hash|list|set|zset)-(max-(ziplist|listpack|intset)-(entries|value|size)|compress-depth)|stream-node-max-(entries|bytes)|hll-sparse-max-bytes)$/;

/** Setting a value that is already set succeeds, because some clients do it. */
function planConfigSet(request: Request, _client: Client, context: CommandContext): Plan {
  const { users } = context;
  if (users !== undefined && request.count === 4 && request.word(2) === 'requirepass')
    return setDefaultPassword(request.key(3), users);
  if (request.count % 2 !== 0) return fail("ERR wrong number of arguments for 'config|set' command");
  for (let i = 2; i < request.count; i += 2) {
    const name = request.word(i);
    if (encodingLimit.test(name)) continue;
    const value = settingsOf(context).get(name);
    if (value === undefined) {
      return fail(`ERR Unknown option or number of arguments for CONFIG SET - '${request.key(i).slice(0, 128)}'`);
    }
    if (value !== request.key(i + 1)) {
      return fail(`ERR CONFIG SET failed (possibly related to argument '${name}') - can't set immutable config`);
    }
  }
  return sayOk;
}
