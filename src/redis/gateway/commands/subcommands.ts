import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { isFitting } from '../commandEntry.ts';
import { noCommand, type Plan, replyWith } from '../plan.ts';
import type { Request } from '../protocol/request.ts';

/** A subcommand: its number of words (negative: minimum), and how it is executed. */
export interface Subcommand {
  readonly arity: number;
  readonly plan: (request: Request, client: Client, commandContext: CommandContext) => Plan;
}

/** Plans a subcommand of a table, or returns an error if it is unknown or has the wrong number of arguments. */
export function planSubcommand(
  name: string,
  table: ReadonlyMap<string, Subcommand>,
  request: Request,
  client: Client,
  commandContext: CommandContext,
): Plan {
  const word = request.word(1);
  const found = table.get(word);
  if (found === undefined && word === 'help' && request.count === 2) return help(name, table);
  if (found === undefined && word !== 'help') {
    return noCommand(`ERR unknown subcommand '${request.key(1).slice(0, 128)}'. Try ${name.toUpperCase()} HELP.`);
  }

  if (found === undefined || !isFitting(found.arity, request.count)) {
    return noCommand(`ERR wrong number of arguments for '${name}|${word}' command`);
  }

  return found.plan(request, client, commandContext);
}

/** The list of subcommands, in the format of Redis. */
function help(name: string, table: ReadonlyMap<string, Subcommand>): Plan {
  const first = `${name.toUpperCase()} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`;
  const lines = [first, ...[...table.keys()].sort().map((word) => word.toUpperCase()), 'HELP', '    Print this help.'];
  return replyWith((reply) => {
    reply.array(lines.length);
    for (const line of lines) reply.bulkText(line);
  });
}
