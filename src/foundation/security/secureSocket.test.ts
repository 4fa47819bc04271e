import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterEach, expect, test, vi } from 'vitest';
import { newAuthority, newKey, publicKeyHashOf } from './certificate.ts';
import { PeerCredential } from './peerCredential.ts';
import { dialSecured, refusePeer, SecureAcceptor, SortedConnections, welcomePeer } from './secureSocket.ts';

const nowMs = Date.now();
const authority = newAuthority(nowMs);
const ends: (() => void)[] = [];

afterEach(() => {
  for (const end of ends.splice(0)) end();
});

function credential(of = authority, wallMs?: () => number): PeerCredential {
  const made = new PeerCredential({ authority: of, key: newKey() }, [], wallMs);
  ends.push(() => made.close());
  return made;
}

const hashOf = ({ keys }: PeerCredential): string => publicKeyHashOf(keys.key);

/** Opens a port that echoes the data of peers in upper case, and tells other clients their status. */
async function listen(own: PeerCredential): Promise<number> {
  const acceptor = new SecureAcceptor(
    own,
    true,
    (socket) => {
      socket.on('error', () => undefined);
      const objection = own.objection(socket);
      if (objection !== undefined) return refusePeer(socket, objection);
      welcomePeer(socket);
      return socket.on('data', (text) => socket.write(String(text).toUpperCase()));
    },
    () => undefined,
  );
  const connections = new SortedConnections();
  const server = createServer((tcp) => {
    tcp.on('error', () => undefined);
    connections.sort(tcp, (isTls) => (isTls ? acceptor.accept(tcp) : tcp.end('plain')));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function dial(port: number): Promise<Socket> {
  const tcp = connect({ port, host: '127.0.0.1' });
  await new Promise((resolve) => tcp.once('connect', resolve));
  ends.push(() => tcp.destroy());
  return tcp;
}

function replyOf(socket: Socket): Promise<string> {
  return new Promise((resolve) => socket.once('data', (text) => resolve(String(text))).resume());
}

/** Returns the reply of the peer at a port, or the reason why there is none. */
async function say(port: number, own: PeerCredential): Promise<string> {
  const tcp = await dial(port);
  return new Promise((resolve) => {
    tcp.on('error', (error) => resolve(error.message));
    tcp.on('close', () => resolve('closed'));
    dialSecured(tcp, own, (socket: TLSSocket) => {
      socket.write('hello');
      void replyOf(socket).then(resolve);
    });
  });
}

test('peers of one system connect, and one port distinguishes them from plain clients', async () => {
  const port = await listen(credential());
  expect(await say(port, credential())).toBe('HELLO');
  const plain = await dial(port);
  plain.write('PING\r\n');
  expect(await replyOf(plain)).toBe('plain');
});

test('a peer of another system receives nothing, and rejects this one', async () => {
  const port = await listen(credential());
  expect(await say(port, credential(newAuthority(nowMs)))).toMatch(/did not prove that it belongs to this system/);
});

test('a clock that is a year off changes nothing, and a renewed certificate serves new connections', async () => {
  const yearMs = 365 * 86_400_000;
  const late = credential(authority, () => nowMs + yearMs);
  const early = credential(authority, () => nowMs - 0.99 * yearMs);
  const port = await listen(late);
  expect(await say(port, early)).toBe('HELLO');
  const before = late.options.cert;
  late.renew();
  expect(late.options.cert).not.toBe(before);
  expect(await say(port, early)).toBe('HELLO');
});

test('a peer whose clock is far off is refused, and the reason names both clocks', async () => {
  const port = await listen(credential());
  const old = credential(authority, () => 31 * 86_400_000);
  const dialling = credential();
  expect(await say(await listen(old), dialling)).toMatch(/its clock says about 1970-02-01, and this one 2\d{3}-/);
  expect(await say(port, old)).not.toBe('HELLO');
});

test('a peer that was removed is cut off at once and let in no more, and so is any key that is not known', async () => {
  const own = credential();
  const removed = credential();
  const other = credential();
  const port = await listen(own);
  const socket = await new Promise<TLSSocket>(
    (resolve) => void dial(port).then((tcp) => dialSecured(tcp, removed, resolve)),
  );
  const closed = new Promise((resolve) => socket.once('close', resolve));
  own.update(own.keys, { present: [hashOf(other)], expelled: [hashOf(removed)], isClosed: true });
  await closed;
  const onExpelled = vi.fn();
  removed.onExpelled = onExpelled;
  expect(await say(port, removed)).not.toBe('HELLO');
  expect(onExpelled).toHaveBeenCalled();
  expect(await say(port, credential())).not.toBe('HELLO');
  expect(await say(port, other)).toBe('HELLO');
});

test('a TCP error closes the TLS socket, and a TLS reset closes the TCP socket', async () => {
  const port = await listen(credential());
  const tcp = await dial(port);
  const socket = await new Promise<TLSSocket>((resolve) => dialSecured(tcp, credential(), resolve));
  const closed = new Promise((resolve) => socket.once('close', resolve));
  tcp.resetAndDestroy();
  await closed;
  const second = await dial(port);
  const above = await new Promise<TLSSocket>((resolve) => dialSecured(second, credential(), resolve));
  const below = new Promise((resolve) => second.once('close', resolve));
  above.destroy();
  await below;
});

test('a client that stalls in the handshake is disconnected', async () => {
  const client = await dial(await listen(credential()));
  const ended = new Promise((resolve) => client.once('end', resolve).resume());
  client.write(Buffer.of(0x16, 3, 1, 0));
  await ended;
});

test('after a new authority the old one admits known keys only, and a peer that missed the change still gets in', async () => {
  const next = newAuthority(nowMs);
  const own = credential();
  const missedIt = credential();
  const forger = credential();
  const admission = { present: [hashOf(own), hashOf(missedIt)], expelled: [], isClosed: false };
  own.update({ ...own.keys, authority: next, retired: [authority] }, admission);
  const port = await listen(own);
  expect(await say(port, missedIt)).toBe('HELLO');
  expect(await say(await listen(missedIt), own)).toBe('HELLO');
  expect(await say(port, credential(next))).toBe('HELLO');
  expect(await say(port, forger)).toBe('it refuses this peer');
  expect(forger.obstacle).toMatch(/the key was replaced.*selfman invite/);
});

test('a forger who shows the certificate of the new authority behind its own is refused', async () => {
  const next = newAuthority(nowMs);
  const own = credential();
  const forger = credential();
  own.update({ ...own.keys, authority: next, retired: [authority] }, { present: [], expelled: [], isClosed: false });
  Object.assign(forger.options, { cert: `${forger.options.cert}${next.certificate}` });
  expect(await say(await listen(own), forger)).not.toBe('HELLO');
});

test('a restarted peer accepts no new key until it has read the records, but calls such a peer', async () => {
  const restarted = new PeerCredential({ authority, key: newKey(), peers: { present: ['aa'], expelled: [] } }, []);
  ends.push(() => restarted.close());
  const port = await listen(restarted);
  const newcomer = credential();
  expect(await say(port, newcomer)).not.toBe('HELLO');
  expect(await say(await listen(newcomer), restarted)).toBe('HELLO');
  restarted.update(restarted.keys, { present: ['aa'], expelled: [], isClosed: false });
  expect(await say(port, newcomer)).toBe('HELLO');
});

test('a peer that started in 1970 names its clock, and gets in as soon as the clock is set', async () => {
  let clockMs = 0;
  const early = credential(authority, () => clockMs);
  const port = await listen(early);
  expect(early.obstacle).toMatch(/^the clock of this machine says 1970-01-01/);
  expect(await say(port, credential())).not.toBe('HELLO');
  clockMs = nowMs;
  await expect.poll(() => say(port, credential()), { interval: 200 }).toBe('HELLO');
  expect(early.obstacle).toBeUndefined();
});
