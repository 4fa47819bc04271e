import { categoriesOf, subcommandOf } from '../access/commandCategories.ts';
import type { Client, Transaction } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { numberAt } from '../commands/numbers.ts';
import { planSubcommand, type Subcommand } from '../commands/subcommands.ts';
import { monitorExcerpt } from '../limits.ts';
import { deferred, fail, type Plan, wrongArity } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { planInspection } from '../pubsub/announcements.ts';
import { excerptOf, maySee } from './commandExcerpt.ts';
import type { SlowEntry } from './slowLog.ts';

const alone = entriesOf('server', noKeys, 'alone');
const flags = 'admin noscript loading stale';
const usualCount = 10;

/** Commands that show the commands of the clients of all peers. */
export const inspectionCommands: readonly CommandEntry[] = [
  alone('monitor', 1, flags, '1.0.0', 'Shows the commands of all clients as they arrive.', planMonitor),
  alone('slowlog', -2, flags, '2.2.12', 'Returns or clears the log of slow commands.', (...args) =>
    planSubcommand('slowlog', slowLogSubcommands, ...args),
  ),
];

const slowLogSubcommands = new Map<string, Subcommand>([
  ['get', { arity: -2, plan: planGet }],
  ['len', { arity: 2, plan: planLength }],
  ['reset', { arity: 2, plan: planReset }],
]);

function planMonitor(_request: Request, client: Client, { monitors }: CommandContext): Plan {
  if (client.transaction !== undefined) return fail("ERR MONITOR isn't allowed for DENY BLOCKING client");
  return deferred<void>(
    (done) => monitors.add(client, done),
    (reply) => reply.ok(),
  );
}

/**
 * Shows an accepted request to the monitors. As in Redis they see no administrative commands, and queued ones at EXEC.
 * `transaction` is that of the client before the request.
 */
export function showRequest(
  entry: CommandEntry,
  request: Request,
  client: Client,
  transaction: Transaction | undefined,
  { monitors }: CommandContext,
): void {
  if (categoriesOf(entry, subcommandOf(entry, request)).includes('admin')) return;

  const excerpt = excerptOf(entry, request, client, monitorExcerpt);
  if (transaction?.queues(entry)) {
    if (!transaction.isSpoiled) transaction.excerpts.push(excerpt);
    return;
  }

  const queued = entry.name === 'exec' && transaction?.isSpoiled === false ? transaction.excerpts : [];
  for (const one of [...queued, excerpt]) monitors.show(one, client.remote);
}

/** GET [count]: -1 returns all entries. */
function planGet(request: Request, client: Client, context: CommandContext): Plan {
  if (request.count > 3) return wrongArity('slowlog|get');

  const count = request.count === 3 ? numberAt(request, 2) : usualCount;
  if (count === undefined || count < -1) return fail('ERR count should be greater than or equal to -1');

  return planEntries(client, context, (reply, entries) => {
    const newest = count < 0 ? entries : entries.slice(0, count);
    reply.array(newest.length);
    for (const entry of newest) sayEntry(reply, entry);
  });
}

function planLength(_request: Request, client: Client, context: CommandContext): Plan {
  return planEntries(client, context, (reply, entries) => reply.integer(entries.length));
}

function planReset(_request: Request, _client: Client, context: CommandContext): Plan {
  return planInspection({ kind: 'slowLogReset' }, context, (reply) => reply.ok());
}

/** `say` gets the entries that the client may see, the newest first. */
function planEntries(
  client: Client,
  context: CommandContext,
  say: (reply: ReplyWriter, entries: readonly SlowEntry[]) => void,
): Plan {
  return planInspection({ kind: 'slowLog' }, context, (reply, lines) => {
    const all = lines.map((line): SlowEntry => JSON.parse(line));
    const visible = all.filter(({ origin }) => maySee(client, origin, context.users));
    visible.sort((a, b) => b.id - a.id);
    say(reply, visible.slice(0, context.slowLog.entriesMax));
  });
}

function sayEntry(reply: ReplyWriter, { id, micros, words, address, clientName }: SlowEntry): void {
  reply.array(6);
  reply.integer(id);
  reply.integer(Math.floor(id / 1e6));
  reply.integer(micros);
  reply.array(words.length);
  for (const word of [...words, address, clientName]) reply.bulkKey(word);
}
