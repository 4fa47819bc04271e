import { connect } from 'node:net';
import { attempt, failure, type Result, success } from '../../../base/index.ts';
import { type CommandReply, commandsBytesMax, commandsMax } from '../../../httpApi/index.ts';
import { encodeCommand, type RedisReply, ReplyReader } from '../../../resp/index.ts';
import { splitAddress } from '../../../security/index.ts';
import type { HttpLogin } from '../http/httpAccess.ts';
import { commandsMsMax } from './limits.ts';

type Command = readonly string[];

/** The commands that the console needs. None of them blocks or changes how the connection replies. */
const allowed: ReadonlySet<string> = new Set(
  [
    'SELECT SCAN TYPE EXISTS DEL PTTL EXPIRE PERSIST GET GETRANGE STRLEN SET',
    'HLEN HSCAN HSET HDEL LLEN LRANGE LSET RPUSH LREM SCARD SSCAN SADD SREM',
    'ZCARD ZRANGE ZADD ZREM XLEN XREVRANGE XADD XDEL ACL',
  ].flatMap((line) => line.split(' ')),
);

/** Parses the body of `POST /commands`. The failure is a sentence. */
export function parseCommands(body: string): Result<readonly Command[], string> {
  const commands = attempt((): unknown => JSON.parse(body));
  const isWord = (word: unknown): boolean => typeof word === 'string' && !/[\u0100-\uffff]/.test(word);
  const isCommand = (one: unknown): one is Command => Array.isArray(one) && one.length > 0 && one.every(isWord);
  if (!Array.isArray(commands) || commands.length === 0 || commands.length > commandsMax || !commands.every(isCommand))
    return failure(
      `Invalid body. Use JSON such as [["GET", "a"]], with up to ${commandsMax} commands and one character for each byte.`,
    );
  const other = commands.find(([name]) => !allowed.has(name!.toUpperCase()));
  return other === undefined
    ? success(commands)
    : failure(`The command ${other[0]!.slice(0, 32)} is not available here. Use the Redis port.`);
}

/**
 * Sends commands to the Redis port of this peer with the login of the user, so the permissions, limits and audit trail
 * of that port apply. The failure is a sentence.
 */
export function relayCommands(
  address: string,
  login: HttpLogin | undefined,
  commands: readonly Command[],
): Promise<Result<readonly CommandReply[], string>> {
  const requests = commands.map((words) => encodeCommand(words.map((word) => Buffer.from(word, 'latin1'))));
  if (login !== undefined) requests.unshift(encodeCommand(['AUTH', login.name, login.password]));
  return new Promise((resolve) => {
    const socket = connect(splitAddress(address));
    const reader = new ReplyReader();
    const replies: CommandReply[] = [];
    let bytes = 0;
    const finish = (result: Result<readonly CommandReply[], string>): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(result);
    };
    const fail = (reason: string): void => finish(failure(`${reason}. Changes may have been made.`));
    const timer = setTimeout(() => fail('The store did not reply in time'), commandsMsMax).unref();
    socket.on('error', (error) => fail(`The Redis port does not answer: ${error.message}`));
    socket.on('close', () => fail('The Redis port closed the connection'));
    socket.on('data', (chunk) => {
      bytes += chunk.length;
      if (bytes > commandsBytesMax)
        return fail(`The replies exceed ${commandsBytesMax / 2 ** 20} MiB, so use a Redis client`);
      reader.add(chunk);
      for (let reply = reader.take(); reply !== undefined; reply = reader.take()) replies.push(jsonOf(reply));
      if (replies.length >= requests.length) finish(success(replies.slice(-commands.length)));
    });
    socket.write(Buffer.concat(requests));
  });
}

function jsonOf(reply: RedisReply): CommandReply {
  switch (reply.kind) {
    case 'nil':
      return null;
    case 'bulk':
      return reply.bytes.toString('latin1');
    case 'list':
      return reply.items.map(jsonOf);
    case 'error':
      return { error: reply.text };
    default:
      return reply.text;
  }
}
