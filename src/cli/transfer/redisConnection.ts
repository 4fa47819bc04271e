import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { splitAddress } from '../../foundation/base/index.ts';
import { encodeCommands, type RedisReply, ReplyReader, stringIn } from '../../redis/resp/index.ts';
import { usedSystem } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';
import { replyMsMax } from '../core/limits.ts';
import { openRedisSocket } from './redisSocket.ts';

/** A command with its arguments. */
export type Words = readonly (string | Buffer)[];

/** Sends commands to one of several peers. The connection stays open until `nextPeer`. */
export class RedisConnection {
  readonly #addresses: readonly string[];
  #at = 0;
  #socket: Socket | undefined;
  /** The database that the socket has selected. */
  #database = 0;
  /** Whether any peer has been reached. */
  hasConnected = false;

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  /** Switches to the next peer. The previous one may still execute commands that it has read. */
  nextPeer(): void {
    // A reset discards the commands that a peer which hangs has not read yet. Sockets with TLS cannot send one.
    if (!(this.#socket instanceof TLSSocket) && this.#socket?.destroyed === false) this.#socket.resetAndDestroy();
    this.close();
    this.#at++;
  }

  close(): void {
    this.#socket?.destroy();
    this.#socket = undefined;
  }

  /** The replies to all commands in order. Rejects if the connection fails or a reply takes too long. */
  async ask(commands: readonly Words[], database = 0): Promise<readonly RedisReply[]> {
    const socket = await this.#connected();
    if (database !== this.#database) {
      // The commands wait for the reply: after a refusal an old peer would execute them in database 0.
      const [reply] = await exchange(socket, [['SELECT', String(database)]]);
      if (reply?.kind === 'error')
        throw new Exit(1, `A peer refused database ${database}: ${reply.text.replace(/\.$/, '')}.`);
      this.#database = database;
    }
    return exchange(socket, commands);
  }

  async #connected(): Promise<Socket> {
    if (this.#socket !== undefined && !this.#socket.destroyed) return this.#socket;
    this.#socket = await openPeer(this.#addresses[this.#at % this.#addresses.length]!);
    this.#database = 0;
    this.hasConnected = true;
    return this.#socket;
  }
}

/** Opens a connection to a peer of the system that the command works with. Throws an `Exit` at a peer of another one. */
async function openPeer(address: string): Promise<Socket> {
  const socket = await openRedisSocket(splitAddress(address));
  const [reply] = await exchange(socket, [['INFO', 'selfman']]);
  const info = stringIn(reply) ?? '';

  // Peers before version 0.4.0 do not name their system. With TLS the peer has proved it, and the user may lack INFO.
  const system = /^selfman_system:(\w*)/m.exec(info)?.[1];
  const isPeer = info.includes('selfman_peer:') || socket instanceof TLSSocket;
  if (isPeer && (system === undefined || system === usedSystem() || usedSystem() === '')) return socket;

  socket.destroy();
  if (system === '') throw new Error('the peer is starting');

  throw new Exit(
    1,
    `The system names ${address} as a Redis address, but from here that leads to another system. Nothing was sent there. ` +
      'Run this on a machine of the system, or forward that port too.',
  );
}

/** Sends commands and resolves with their replies. */
export function exchange(socket: Socket, commands: readonly Words[]): Promise<readonly RedisReply[]> {
  return new Promise((resolve, reject) => {
    const reader = new ReplyReader();
    const replies: RedisReply[] = [];
    const settle = (end: () => void): void => {
      for (const event of ['timeout', 'error', 'close', 'data']) socket.removeAllListeners(event);
      socket.on('error', () => socket.destroy());
      end();
    };

    const fail = (reason: string): void => settle(() => reject(new Error(reason)));
    if (socket.destroyed) return fail('the connection was closed');

    socket.setTimeout(replyMsMax, () => fail('no reply in time'));
    socket.on('error', (error) => fail(error.message));
    socket.on('close', () => fail('the connection was closed'));
    socket.on('data', (chunk: Buffer) => {
      reader.add(chunk);
      for (let reply = reader.take(); reply !== undefined; reply = reader.take()) replies.push(reply);
      if (replies.length >= commands.length) settle(() => resolve(replies));
    });

    socket.cork();
    socket.write(encodeCommands(commands));
    socket.uncork();
  });
}
