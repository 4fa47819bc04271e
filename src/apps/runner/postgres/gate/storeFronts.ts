import { createHash, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import { splitAddress } from '../../../../foundation/base/index.ts';
import { encodeCommands } from '../../../../redis/resp/index.ts';
import type { DatabaseOwner } from '../../../hosting/index.ts';
import { splice } from '../../links/index.ts';
import { connectTo } from '../../machine/index.ts';
import { loginMsMax } from '../limits.ts';
import { askForPassword, readBytes, readGreeting, refuse } from './gateLogin.ts';
import { int32, message, requestCodes, startupMessage } from './wireMessages.ts';

const redisOk = Buffer.from('+OK\r\n');
const nothing = Buffer.alloc(0);

/** Leads a container to its store at `url`, and to no other keys. It logs in with `password`; empty: it need not. */
export function frontRedis(client: Socket, url: URL, password = url.password): Promise<void> {
  return splice(client, dial(url, encodeCommands([['AUTH', url.username, url.password, password]]), redisOk));
}

/** Accepts the login of a replaced image, and passes the session to the gate at `url`. An empty password admits all. */
export async function frontPostgres(socket: Socket, url: URL, owner: DatabaseOwner, password: string): Promise<void> {
  socket.on('error', () => socket.destroy());
  const timeout = setTimeout(() => socket.destroy(), loginMsMax);
  const greeting = await readGreeting(socket, password !== '');
  clearTimeout(timeout);
  if (greeting === undefined) return;

  const { client } = greeting;
  if (greeting.kind === 'cancel')
    return splice(client, dial(url, message('', int32(requestCodes.cancel), greeting.key), nothing));

  const { version, parameters } = greeting;
  const user = parameters.get('user') ?? '';
  if (user !== owner.role || !isPassword(greeting.password, password))
    return refuse(client, '28P01', `password authentication failed for user "${user}"`);

  // A database keeps the names with which it was created, also if the file has others now.
  const database = parameters.get('database') || user;
  parameters.set('user', url.username);
  parameters.set('database', database === owner.database ? url.pathname.slice(1) : database);

  const gate = await dial(url, startupMessage(version, parameters), askForPassword);
  gate?.write(message('p', url.password));
  return splice(client, Promise.resolve(gate));
}

/** As in the official image, the line end of a password file does not count. */
function isPassword(given: string, expected: string): boolean {
  const hashOf = (text: string, encoding: 'latin1' | 'utf8'): Buffer =>
    createHash('sha256').update(text, encoding).digest();
  return timingSafeEqual(hashOf(given, 'latin1'), hashOf(expected.replace(/[\r\n].*/s, ''), 'utf8'));
}

/** Connects and sends a request. Returns undefined unless the reply is the expected one. */
async function dial(url: URL, request: Uint8Array, expected: Buffer): Promise<Socket | undefined> {
  const { host, port } = splitAddress(url.host);
  const server = await connectTo(host, port);
  if (server === undefined) return undefined;

  server.write(request);
  if (expected.length === 0 || (await readBytes(server, expected.length))?.equals(expected)) return server;

  server.destroy();
  return undefined;
}
