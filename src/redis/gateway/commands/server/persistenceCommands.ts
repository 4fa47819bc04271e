import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { noCommand, type Plan, replyWith, sayOk, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';

const entry = entriesOf('server', noKeys);
const flags = 'admin noscript';
const summary = 'Does nothing, because every acknowledged write is on disk.';

/** Commands about the files of Redis. Scripts send them before a restart, and wait until LASTSAVE has changed. */
export const persistenceCommands: readonly CommandEntry[] = [
  entry('save', 1, flags, '1.0.0', summary, planSave),
  entry('bgsave', -1, flags, '1.0.0', summary, planBackgroundSave),
  entry('bgrewriteaof', 1, flags, '1.0.0', summary, () => started('append only file rewriting')),
  entry('lastsave', 1, 'loading stale fast', '1.0.0', 'Returns the current time.', (_request, _client, context) =>
    replyWith((reply) => reply.integer(lastSaveSeconds(context))),
  ),
];

export function lastSaveSeconds({ world }: CommandContext): number {
  return Math.floor(world.clock.wallMs() / 1_000);
}

function planSave(_request: Request, { transaction }: Client): Plan {
  return transaction === undefined ? sayOk : noCommand('ERR Command not allowed inside a transaction');
}

function planBackgroundSave(request: Request): Plan {
  const isValid = request.count === 1 || (request.count === 2 && request.word(1) === 'schedule');
  return isValid ? started('saving') : syntaxError;
}

function started(what: string): Plan {
  return replyWith((reply) => reply.simple(`Background ${what} started`));
}
