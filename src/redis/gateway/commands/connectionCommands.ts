import { textOfBytes } from '../../../foundation/base/index.ts';
import { afterHello, afterLogin, type Login, planAuth } from '../access/login.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { nameLengthMax } from '../limits.ts';
import { fail, type Plan, replyWith, sayKeys, wrongArity } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { numberAt } from './numbers.ts';

const entry = entriesOf('connection', noKeys);
const alone = entriesOf('connection', noKeys, 'alone');
const throughAlone = entriesOf('connection', noKeys, 'throughAlone');
const noAuth = 'noscript loading stale fast no_auth';

/** The version of Redis whose behaviour and messages this gateway follows. */
export const redisVersion = '7.2.5';

/** Commands that set up and close a connection. */
export const connectionCommands: readonly CommandEntry[] = [
  entry('ping', -1, 'fast', '1.0.0', 'Checks that the connection works.', planPing),
  entry('echo', 2, 'fast', '1.0.0', 'Returns the given string.', (request) => sayBytes(request, 1)),
  alone('hello', -1, noAuth, '6.0.0', 'Sets the protocol version of the connection.', planHello),
  alone('auth', -2, noAuth, '1.0.0', 'Authenticates the client.', planAuth),
  throughAlone('quit', -1, noAuth, '1.0.0', 'Closes the connection.', (_request, client) =>
    replyWith((reply) => {
      client.isClosing = true;
      reply.ok();
    }),
  ),
  throughAlone(
    'reset',
    1,
    noAuth,
    '6.2.0',
    'Resets the connection to its initial settings.',
    (_request, client, { broker, monitors }) =>
      replyWith((reply) => {
        if (client.silence === 'all') reply.isSilent = false;
        broker.subscriptions.removeAll(client);
        monitors.remove(client);
        client.reset();
        reply.protocol = client.protocol;
        reply.simple('RESET');
      }),
  ),
];

function planPing(request: Request, client: Client): Plan {
  if (request.count > 2) return wrongArity('ping');
  if (client.isSubscribed && client.protocol === 2) return sayKeys(['pong', request.count === 2 ? request.key(1) : '']);
  return request.count === 2 ? sayBytes(request, 1) : replyWith((reply) => reply.simple('PONG'));
}

function sayBytes(request: Request, index: number): Plan {
  const bytes = request.copy(index);
  return replyWith((reply) => reply.bulk(bytes));
}

function planHello(request: Request, client: Client, commandContext: CommandContext): Plan {
  let protocol = client.protocol;
  let name: string | undefined;
  let login: Login | undefined;
  if (request.count > 1) {
    const version = numberAt(request, 1);
    if (version === undefined) return fail('ERR Protocol version is not an integer or out of range');
    if (version !== 2 && version !== 3) return fail('NOPROTO unsupported protocol version');
    protocol = version;
  }

  for (let i = 2; i < request.count; i++) {
    const option = request.word(i);
    if (option === 'auth' && i + 2 < request.count) {
      login = { user: request.key(i + 1), password: request.key(i + 2) };
      i += 2;
    } else if (option === 'setname' && i + 1 < request.count) {
      name = clientName(request, i + 1);
      if (name === undefined) return badName;
      i++;
    } else {
      return fail(`ERR Syntax error in HELLO option '${request.key(i)}'`);
    }
  }

  const say = (reply: ReplyWriter): void => {
    client.protocol = protocol;
    client.name = name ?? client.name;
    reply.protocol = protocol;
    sayHello(reply, client, commandContext);
  };

  return login === undefined
    ? afterHello(client, commandContext.users, say)
    : afterLogin(login, client, commandContext, say);
}

function sayHello(reply: ReplyWriter, client: Client, commandContext: CommandContext): void {
  const facts: readonly (readonly [string, string | number])[] = [
    ['server', 'redis'],
    ['version', redisVersion],
    ['proto', client.protocol],
    ['id', client.publicId],
    ['mode', 'standalone'],
    ['role', 'master'],
    ['selfman', commandContext.identity.version],
  ];
  reply.map(facts.length + 1);

  for (const [key, value] of facts) {
    reply.bulkKey(key);
    if (typeof value === 'number') reply.integer(value);
    else reply.bulkText(value);
  }

  reply.bulkKey('modules');
  reply.array(0);
}

export const badName = fail('ERR Client names cannot contain spaces, newlines or special characters.');

/** The name that a client gives itself: printable ASCII characters without spaces. */
export function clientName(request: Request, index: number): string | undefined {
  const name = textOfBytes(request.view(index));
  return /^[!-~]*$/.test(name) && name.length <= nameLengthMax ? name : undefined;
}
