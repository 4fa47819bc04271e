import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { formatAddress } from '../../foundation/base/index.ts';
import { trusting } from '../../foundation/security/index.ts';
import type { PeerLogin } from '../../management/httpApi/client/index.ts';
import { isHandshakeError, loginFor } from '../connection/peerLogin.ts';
import { localAddressOf } from '../connection/sshForwarding.ts';
import { connectMsMax } from '../core/limits.ts';

export interface RedisAddress {
  readonly host: string;
  readonly port: number;
}

/** Opens a connection to a Redis port. Where the system has passwords, this machine logs in as its peers do. */
export async function openRedisSocket(at: RedisAddress): Promise<Socket> {
  const login = loginFor(formatAddress(at));
  if (login !== undefined) {
    try {
      return await loggedIn(at, login);
    } catch (error) {
      if (!isHandshakeError(error)) throw error;
    }
  }
  return opened(connect(at), 'connect');
}

async function loggedIn(at: RedisAddress, { user, password, isToken, authority }: PeerLogin): Promise<Socket> {
  if (isToken) throw new Error('a token is for applications, and this command needs the login of a user');

  const socket = await opened(connectTls({ ...(await localAddressOf(at)), ...trusting(authority) }), 'secureConnect');
  socket.write(`AUTH ${user} ${password}\r\n`);

  const reply = await new Promise<string>((resolve, reject) => {
    socket.once('data', (chunk: Buffer) => resolve(chunk.toString()));
    socket.once('error', reject);
  });

  socket.removeAllListeners('error');
  if (reply.startsWith('+OK')) return socket;

  socket.destroy();
  throw new Error(`the peer refused the login of this machine: ${reply.slice(1).trim()}`);
}

export function opened(socket: Socket, event: 'connect' | 'secureConnect'): Promise<Socket> {
  return new Promise((resolve, reject) => {
    socket.setTimeout(connectMsMax, () => socket.destroy(new Error('no answer')));
    socket.once('error', reject);
    socket.once(event, () => {
      socket.setTimeout(0).removeAllListeners('timeout').off('error', reject);
      resolve(socket);
    });
  });
}
