import type { Answer, Command } from '../../../store/command/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { allKeys, type CommandEntry, entriesOf, twoKeys } from '../commandEntry.ts';
import { ask, type Plan, type Procedure, type RenderReply, syntaxError } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { databaseAt, sameObjects } from './database.ts';
import { renderAnswer, renderFlag } from './render.ts';

const entry = entriesOf('generic');

export const keyCommands: readonly CommandEntry[] = [
  entry('del', -2, 'write', '1.0.0', 'Deletes keys.', planDelete, allKeys),
  entry('unlink', -2, 'write fast', '4.0.0', 'Deletes keys.', planDelete, allKeys),
  entry('exists', -2, 'readonly fast', '1.0.0', 'Returns how many of the given keys exist.', planExists, allKeys),
  entry('touch', -2, 'readonly fast', '3.2.1', 'Returns how many of the given keys exist.', planExists, allKeys),
  entry('type', 2, 'readonly fast', '1.0.0', 'Returns the type of the value at a key.', (request) =>
    ask({ kind: 'typeOf', key: request.key(1) }, renderAnswer),
  ),
  entry(
    'rename',
    3,
    'write',
    '1.0.0',
    'Renames a key.',
    (request) => planRename(request, false, renderAnswer),
    twoKeys,
  ),
  entry(
    'renamenx',
    3,
    'write fast',
    '1.0.0',
    'Renames a key if the new name does not exist.',
    (request) => planRename(request, true, renderFlag),
    twoKeys,
  ),
  entry('copy', -3, 'write denyoom', '6.2.0', 'Copies the value of a key to another key.', planCopy, twoKeys),
  entry('persist', 2, 'write fast', '2.2.0', 'Removes the expiry of a key.', (request) =>
    ask({ kind: 'persist', key: request.key(1) }, renderAnswer),
  ),
  lifetimeEntry('ttl', '1.0.0', 'Returns the remaining time to live of a key in seconds.', (answer) =>
    seconds(answer.remainingMs),
  ),
  lifetimeEntry(
    'pttl',
    '2.6.0',
    'Returns the remaining time to live of a key in milliseconds.',
    (answer) => answer.remainingMs,
  ),
  lifetimeEntry('expiretime', '7.0.0', 'Returns the expiry of a key as Unix time in seconds.', (answer) =>
    seconds(answer.expiresAtMs),
  ),
  lifetimeEntry('pexpiretime', '7.0.0', 'Returns the expiry of a key as Unix time in milliseconds.', (answer) => {
    return answer.expiresAtMs;
  }),
];

function planDelete(request: Request): Plan {
  return ask({ kind: 'delete', keys: request.keys(1) }, renderAnswer);
}

function planExists(request: Request): Plan {
  return ask({ kind: 'exists', keys: request.keys(1) }, renderAnswer);
}

/** COPY source destination [DB database] [REPLACE]. */
function planCopy(request: Request, client: Client, context: CommandContext): Plan {
  let replaces = false;
  let database = client.nextDatabase;
  for (let i = 3; i < request.count; i++) {
    const option = request.word(i);
    if (option === 'replace') replaces = true;
    else if (option !== 'db' || i + 1 >= request.count) return syntaxError;
    else {
      const named = databaseAt(request, ++i, context);
      if (typeof named !== 'number') return named;
      database = named;
    }
  }

  const key = request.key(1);
  const to = request.key(2);
  if (database === client.nextDatabase)
    return key === to ? sameObjects : ask({ kind: 'copy', key, to, replaces }, renderAnswer);

  const command = { kind: 'copy', key: client.prefix + key, to: client.prefixOf(database) + to, replaces } as const;
  const run: Procedure['run'] = (store, reply) => renderAnswer(reply, store.executeRaw(command));
  return { kind: 'procedure', keys: [key, to], isRead: false, run };
}

function planRename(request: Request, whenAbsent: boolean, renderReply: RenderReply): Plan {
  const command: Command = { kind: 'rename', key: request.key(1), to: request.key(2), whenAbsent };
  return ask(command, (reply, answer) => {
    if (answer.kind === 'missing') reply.error('ERR no such key');
    else renderReply(reply, answer);
  });
}

type Lifetime = Answer & { readonly kind: 'lifetime' };

function lifetimeEntry(
  name: string,
  since: string,
  summary: string,
  tell: (answer: Lifetime) => number | undefined,
): CommandEntry {
  const renderReply: RenderReply = (reply, answer) => {
    if (answer.kind === 'missing') reply.integer(-2);
    else if (answer.kind === 'lifetime') reply.integer(Math.floor(tell(answer) ?? -1));
    else renderAnswer(reply, answer);
  };
  return entry(name, 2, 'readonly fast', since, summary, (request) =>
    ask({ kind: 'lifetime', key: request.key(1) }, renderReply),
  );
}

/** Rounded as Redis rounds. */
function seconds(timeMs: number | undefined): number | undefined {
  return timeMs === undefined ? undefined : Math.floor((timeMs + 500) / 1000);
}
