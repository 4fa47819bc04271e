import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { fail, type Plan, replyWith, sayOk, syntaxError } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { planAnnouncement } from '../../pubsub/announcements.ts';
import { badName, clientName } from '../connectionCommands.ts';
import { planSubcommand, type Subcommand } from '../subcommands.ts';
import { planKill, planList, planUnblock } from './clientFilter.ts';
import { planPause } from './clientPause.ts';

const entry = entriesOf('connection', noKeys);

/** CLIENT: lets a client inspect and manage its own connection and others. */
export const clientCommands: readonly CommandEntry[] = [
  entry(
    'client',
    -2,
    'noscript loading stale',
    '2.4.0',
    'Names, lists, unblocks and closes client connections.',
    (request, client, commandContext) => planSubcommand('client', subcommands, request, client, commandContext),
  ),
];

const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['id', { arity: 2, plan: (_request, client) => replyWith((reply) => reply.integer(client.publicId)) }],
  ['getname', { arity: 2, plan: (_request, client) => replyWith((reply) => sayName(reply, client)) }],
  ['setname', { arity: 3, plan: planSetName }],
  ['setinfo', { arity: 4, plan: planSetInfo }],
  ['info', { arity: 2, plan: planInfo }],
  ['list', { arity: -2, plan: planList }],
  ['kill', { arity: -3, plan: planKill }],
  ['unblock', { arity: -3, plan: planUnblock }],
  ['pause', { arity: -3, plan: planPause }],
  ['unpause', { arity: 2, plan: (_request, _client, context) => planAnnouncement({ kind: 'unpause' }, context) }],
  ['reply', { arity: 3, plan: planReply }],
  ['tracking', { arity: -3, plan: planTracking }],
  ['trackinginfo', { arity: 2, plan: () => replyWith(sayTracking) }],
  ['getredir', { arity: 2, plan: () => replyWith((reply) => reply.integer(-1)) }],
  ['no-evict', { arity: 3, plan: planSwitch }],
  ['no-touch', { arity: 3, plan: planSwitch }],
]);

function sayName(reply: { bulkText(text: string): void; nil(): void }, client: Client): void {
  if (client.name === '') reply.nil();
  else reply.bulkText(client.name);
}

function planInfo(_request: Request, client: Client, { world, identity }: CommandContext): Plan {
  return replyWith((reply) => reply.verbatim(`${client.describe(world.clock.monotonicMs(), identity.address)}\n`));
}

function planSetName(request: Request, client: Client): Plan {
  const name = clientName(request, 2);
  if (name === undefined) return badName;
  return replyWith((reply) => {
    client.name = name;
    reply.ok();
  });
}

function planSetInfo(request: Request, client: Client): Plan {
  const attribute = request.word(2);
  if (attribute !== 'lib-name' && attribute !== 'lib-ver') {
    return fail(`ERR Unrecognized option '${request.key(2).slice(0, 128)}'`);
  }

  const value = clientName(request, 3);
  if (value === undefined) {
    return fail(`ERR ${attribute} cannot contain spaces, newlines or special characters.`);
  }

  return replyWith((reply) => {
    if (attribute === 'lib-name') client.libraryName = value;
    else client.libraryVersion = value;
    reply.ok();
  });
}

/** ON gets a reply. OFF and SKIP suppress their own reply too. */
function planReply(request: Request, client: Client): Plan {
  const word = request.word(2);
  if (word === 'on') {
    return replyWith((reply) => {
      client.silence = 'none';
      reply.isSilent = false;
      reply.ok();
    });
  }
  if (word !== 'off' && word !== 'skip') return syntaxError;
  return replyWith((reply) => {
    if (client.silence !== 'all') client.silence = word === 'off' ? 'all' : 'next';
    // Inside a transaction the replies after it are suppressed too.
    if (word === 'off') reply.isSilent = true;
  });
}

/**
 * A client that caches reads relies on invalidation messages, and there are none. An OK would leave it with stale data.
 */
function planTracking(request: Request): Plan {
  const word = request.word(2);
  if (word === 'off') return sayOk;
  return word === 'on' ? fail('ERR CLIENT TRACKING is not supported. Turn off client-side caching') : syntaxError;
}

function sayTracking(reply: ReplyWriter): void {
  reply.map(3);
  reply.bulkKey('flags');
  reply.set(1);
  reply.bulkKey('off');
  reply.bulkKey('redirect');
  reply.integer(-1);
  reply.bulkKey('prefixes');
  reply.array(0);
}

function planSwitch(request: Request): Plan {
  const word = request.word(2);
  return word === 'on' || word === 'off' ? sayOk : syntaxError;
}
