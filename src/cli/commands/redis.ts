import { splitAddress } from '../../foundation/base/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { encodeCommands, type RedisReply, ReplyReader } from '../../redis/resp/index.ts';
import { chosenLogin } from '../connection/chosenContext.ts';
import { fetchJson, presentPeers } from '../connection/httpClient.ts';
import { dataDefault } from '../connection/localPeers.ts';
import { useLogin } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';
import { portMax, redisReplyMsMax } from '../core/limits.ts';
import { redisAddresses } from '../transfer/redisAddresses.ts';
import { bareReply, formatReply } from '../transfer/redisReply.ts';
import { openRedisSocket, type RedisAddress } from '../transfer/redisSocket.ts';

interface RedisFlags {
  /** Missing: a peer here, or one of the system for which this machine has a login. */
  readonly host?: string;
  readonly port?: number;
  readonly data: string;
}

const usual = { host: '127.0.0.1', port: 6401 } as const;

/** Sends one command and prints the reply as redis-cli does. */
export async function redis(words: readonly string[], flags: RedisFlags): Promise<void> {
  const { host, port } = await addressFor(flags);
  if (port > portMax) throw new Exit(2, `Invalid port: -p ${port}. Use 1 to ${portMax}.`);
  const reply = await roundTrip(words, host, port);
  if (process.stdout.isTTY) console.log(formatReply(reply));
  else process.stdout.write(Buffer.concat([bareReply(reply), Buffer.from('\n')]));
  if (reply.kind === 'error') process.exitCode = 1;
}

/** The address in the options, completed by a peer on this machine; without any, a peer of the system of the login. */
async function addressFor({ host, port, data }: RedisFlags): Promise<RedisAddress> {
  const here = presentPeers(data).filter(({ redis }) => redis !== '');
  const login = here.length > 0 ? undefined : chosenLogin();
  if (login !== undefined) useLogin(login);
  if (host !== undefined) return { host, port: port ?? usual.port };

  const addresses = here.map(({ redis }) => splitAddress(redis));
  if (port !== undefined) return addresses.find((one) => one.port === port) ?? { ...usual, port };
  if (here.length === 0 && login === undefined && data === dataDefault) return usual;

  const report = await fetchJson<StatusReport>('/status', { data });
  return splitAddress((await redisAddresses(report, { data }))[0]!);
}

async function roundTrip(words: readonly string[], host: string, port: number): Promise<RedisReply> {
  const address = `${host}:${port}`;
  const advice = 'selfman status shows the Redis addresses of the peers; --data finds a peer on this machine.';
  const socket = await openRedisSocket({ host, port }).catch((error: NodeJS.ErrnoException) => {
    throw new Exit(3, `Cannot connect to ${address} (${error.code ?? error.message}). ${advice}`);
  });

  const reader = new ReplyReader();
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      socket.destroy();
      reject(new Exit(3, reason));
    };

    socket.setTimeout(redisReplyMsMax, () =>
      fail(`No reply from ${address} within ${redisReplyMsMax / 1000} s. ${advice}`),
    );
    socket.on('error', (error: NodeJS.ErrnoException) =>
      fail(`The connection to ${address} broke (${error.code}). ${advice}`),
    );

    socket.once('data', (chunk) => {
      if (!/^[-+:$*]/.test(chunk.toString('latin1', 0, 1))) fail(`${address} is not a Redis address. ${advice}`);
    });

    socket.on('data', (chunk: Buffer) => {
      reader.add(chunk);
      const reply = reader.take();
      if (reply === undefined) return;
      socket.destroy();
      resolve(reply);
    });

    socket.on('end', () => fail(`${address} closed the connection without a reply. ${advice}`));
    socket.write(encodeCommands([words]));
  });
}
