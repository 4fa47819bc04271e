import { connect } from 'node:net';
import { attempt, failure, type Result, splitAddress, success } from '../../../foundation/base/index.ts';
import { type CommandReply, commandsBytesMax, commandsMax, editScript } from '../../../management/httpApi/index.ts';
import { encodeCommands, type RedisReply, ReplyReader } from '../../../redis/resp/index.ts';
import type { HttpLogin } from '../http/index.ts';
import { commandsMsMax, cutStringBytes, relayedBytesMax } from './limits.ts';

type Command = readonly string[];

const reads: ReadonlySet<string> = new Set(
  [
    'SELECT SCAN TYPE EXISTS PTTL GET GETRANGE STRLEN HLEN HSCAN HGET LLEN LRANGE LINDEX',
    'SCARD SSCAN ZCARD ZRANGE ZSCORE XLEN XREVRANGE EVAL_RO',
  ].flatMap((line) => line.split(' ')),
);
/** The commands that the console needs. None of them blocks or changes how the connection replies. */
const allowed: ReadonlySet<string> = new Set([
  ...reads,
  ...'DEL EXPIRE PERSIST SET HSET HSETNX HDEL LSET RPUSH LREM SADD SREM ZADD ZREM XADD XDEL EVAL ACL'.split(' '),
]);
const tooLarge = `The replies exceed ${commandsBytesMax / 2 ** 20} MiB, so use a Redis client`;

/** Parses the body of `POST /commands`. The failure is a sentence. */
export function parseCommands(body: string): Result<readonly Command[], string> {
  const commands = attempt((): unknown => JSON.parse(body));
  const isWord = (word: unknown): boolean => typeof word === 'string' && !/[\u0100-\uffff]/.test(word);
  const isCommand = (one: unknown): one is Command => Array.isArray(one) && one.length > 0 && one.every(isWord);
  if (!Array.isArray(commands) || commands.length === 0 || commands.length > commandsMax || !commands.every(isCommand))
    return failure(
      `Invalid body. Use JSON such as [["GET", "a"]], with up to ${commandsMax} commands and one character for each byte.`,
    );

  const other = commands.find((command) => !isAllowed(command));
  return other === undefined
    ? success(commands)
    : failure(`The command ${other[0]!.slice(0, 32)} is not available here. Use the Redis port.`);
}

function isAllowed([name, script]: Command): boolean {
  const upper = name!.toUpperCase();
  return allowed.has(upper) && (!upper.startsWith('EVAL') || script === editScript);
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
  const requests = commands.map((words) => words.map((word) => Buffer.from(word, 'latin1')));
  if (login !== undefined) requests.unshift(['AUTH', login.name, login.password].map((word) => Buffer.from(word)));
  const mayChange = commands.some(([name]) => !reads.has(name!.toUpperCase()));
  return new Promise((resolve) => {
    const socket = connect(splitAddress(address));
    const reader = new ReplyReader();
    const replies: RedisReply[] = [];
    let bytes = 0;

    const finish = (result: Result<readonly CommandReply[], string>): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(result);
    };

    const fail = (reason: string): void =>
      finish(failure(`${reason}.${mayChange ? ' Changes may have been made.' : ''}`));
    const timer = setTimeout(() => fail('The store did not reply in time'), commandsMsMax).unref();
    socket.on('error', (error) => fail(`The Redis port does not answer: ${error.message}`));
    socket.on('close', () => fail('The Redis port closed the connection'));

    socket.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > relayedBytesMax) return fail(tooLarge);

      reader.add(chunk);
      for (let reply = reader.take(); reply !== undefined; reply = reader.take()) replies.push(reply);
      if (replies.length < requests.length) return;

      const json = fitted(replies.slice(-commands.length), bytes);
      if (json === undefined) fail(tooLarge);
      else finish(success(json));
    });

    socket.write(encodeCommands(requests));
  });
}

/** Cuts long strings if the replies, which have `bytes` in all, are too large. Returns undefined if they still are. */
function fitted(replies: readonly RedisReply[], bytes: number): CommandReply[] | undefined {
  const stringBytesMax = bytes > commandsBytesMax ? cutStringBytes : commandsBytesMax;
  let left = bytes;
  const jsonOf = (reply: RedisReply): CommandReply => {
    switch (reply.kind) {
      case 'nil':
        return null;
      case 'bulk': {
        const start = Buffer.from(reply.bytes.subarray(0, stringBytesMax)).toString('latin1');
        left -= reply.bytes.length - start.length;
        return start.length < reply.bytes.length ? { start } : start;
      }
      case 'list':
        return reply.items.map(jsonOf);
      case 'error':
        return { error: reply.text };
      default:
        return reply.text;
    }
  };

  const json = replies.map(jsonOf);
  return left > commandsBytesMax ? undefined : json;
}
