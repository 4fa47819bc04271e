import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { type Plan, replyWith } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { redisVersion } from '../connectionCommands.ts';
import { planSubcommand } from '../subcommands.ts';
import { planCount } from '../wholeSpace.ts';
import { configSubcommands } from './config.ts';
import { infoText, wantsKeyspace } from './infoText.ts';

const entry = entriesOf('server', noKeys);

/** Commands about the peer itself. */
export const serverCommands: readonly CommandEntry[] = [
  entry('info', -1, 'loading stale', '1.0.0', 'Returns information and statistics about the peer.', planInfo),
  entry('time', 1, 'loading stale fast', '2.6.0', 'Returns the time of the peer.', planTime),
  entry('role', 1, 'noscript loading stale fast', '2.8.12', 'Every peer is a master.', () => replyWith(sayRole)),
  entry('lolwut', -1, 'readonly fast', '5.0.0', 'Returns the version.', (_request, _client, { identity }) =>
    replyWith((reply) => reply.verbatim(`Selfman ${identity.version}, as Redis ver. ${redisVersion}\n`)),
  ),
  entry(
    'config',
    -2,
    'admin noscript loading stale',
    '2.0.0',
    'Returns settings, and changes those that can be changed.',
    (request, client, commandContext) => planSubcommand('config', configSubcommands, request, client, commandContext),
  ),
];

function planInfo(request: Request, client: Client, commandContext: CommandContext): Plan {
  const sections = request.keys(1).map((section) => section.toLowerCase());
  const say = (reply: ReplyWriter, keys: ReadonlyMap<number, number> = new Map()): void =>
    reply.verbatim(infoText(commandContext, sections, keys, client));
  return wantsKeyspace(sections) ? planCount('all', client, commandContext, say) : replyWith(say);
}

function sayRole(reply: ReplyWriter): void {
  reply.array(3);
  reply.bulkKey('master');
  reply.integer(0);
  reply.array(0);
}

function planTime(_request: Request, _client: Client, { world }: CommandContext): Plan {
  return replyWith((reply) => renderTime(reply, world.clock.wallMs() * 1000));
}

export function renderTime(reply: ReplyWriter, micros: number): void {
  reply.array(2);
  reply.bulkKey(String(Math.floor(micros / 1_000_000)));
  reply.bulkKey(String(Math.floor(micros % 1_000_000)));
}
