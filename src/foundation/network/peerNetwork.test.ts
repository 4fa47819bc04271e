import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { hangMs } from '../../../test/fixtures/hangLimit.ts';
import { newAuthority, newKey, newPeerKey, PeerCredential, PeerKey, publicKeyHashOf } from '../security/index.ts';
import { authenticate } from './authentication.ts';
import { Channel } from './channel.ts';
import { dial, ignoreErrors, introduce, joinStreams, newToken } from './connection.ts';
import { neighboursMax } from './limits.ts';
import { PeerNetwork } from './peerNetwork.ts';

const systemId = '0123456789abcdef';
const authority = newAuthority(Date.now());
const ends = [];
afterAll(() => {
  for (const end of ends) end();
});

const until = (check) => vi.waitUntil(check, { timeout: hangMs });
const closed = (socket) => until(() => socket.resume().destroyed);

function credentialOf(signer) {
  const credential = new PeerCredential({ authority: signer, key: newKey() }, []);
  ends.push(() => credential.close());
  return credential;
}

async function listen(accept) {
  const server = createServer((tcp) => {
    ends.push(() => tcp.destroy());
    accept(ignoreErrors(tcp));
  });
  ends.push(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${server.address().port}`;
}

/** A peer that echoes the bytes of each stream. */
async function startPeer(name, credential, peerKey) {
  const host = {
    onStream: (_service, one) => accept(one),
    onPaths: () => undefined,
    onLinkBroken: () => undefined,
    isUsedElsewhere: () => false,
  };
  const network = new PeerNetwork(name, credential, host, peerKey);
  ends.push(() => network.close());

  const peer = { name, credential, network, served: 0, address: await listen((tcp) => network.accept(tcp)) };
  const accept = network.streams.acceptor((stream) => {
    peer.served++;
    stream.pipe(stream);
  });
  return peer;
}

/** Each peer dials each other one through a proxy. `blocked` has entries such as `ab`: a cannot dial b. */
async function startSystem(names, blockedAtFirst = [], hasTls = true) {
  const peers = await Promise.all(
    [...names].map((name) => startPeer(name, hasTls ? credentialOf(authority) : undefined)),
  );
  const blocked = new Set(blockedAtFirst);
  const connections = [];

  const proxy = (pair, address) =>
    listen(async (near) => {
      const far = blocked.has(pair) ? undefined : await dial(address).catch(() => undefined);
      if (far === undefined) return near.destroy();
      connections.push({ pair, near, far });
      joinStreams(near, far);
    });
  for (const peer of peers) {
    const members = peers
      .filter((other) => other !== peer)
      .map(async ({ name, address }) => ({ name, address: await proxy(peer.name + name, address), isDialled: true }));
    peer.network.follow(systemId, await Promise.all(members));
  }

  /** Open connections lose their bytes without an error. */
  const cut = (...pairs) => {
    for (const pair of pairs) blocked.add(pair);
    for (const { near, far } of connections.filter(({ pair }) => pairs.includes(pair))) {
      near.unpipe();
      far.unpipe();
    }
  };
  return { ...Object.fromEntries(peers.map((peer) => [peer.name, peer])), cut, heal: () => blocked.clear() };
}

async function streamOver(kind, from, to, options) {
  await until(() => from.network.pathTo(to)?.kind === kind);
  return from.network.open(to, 'runner', options);
}

async function expectEcho(stream) {
  const sent = randomBytes(200_000);
  const chunks = [];
  stream.on('data', (chunk) => chunks.push(chunk)).resume();
  stream.write(sent);

  await until(() => Buffer.concat(chunks).length >= sent.length);
  expect(Buffer.concat(chunks).equals(sent)).toBe(true);
}

/** Opens a channel to a peer under any name and with any key. */
async function channelTo(peer, credential, hello) {
  const tcp = await dial(peer.address);
  await introduce(tcp, { kind: 'channel' });

  const channel = new Channel(await authenticate(tcp, credential));
  channel.send({ kind: 'hello', systemId, to: peer.name, channel: newToken(), padding: new Uint8Array(), ...hello });
  await channel.first(() => undefined);
  return channel;
}

describe.concurrent('paths', () => {
  test.each([
    ['direct', [], true],
    ['dial-back', ['ab'], true],
    ['forwarded', ['ab', 'ba', 'ca', 'cb'], true],
    ['forwarded', ['ab', 'ba', 'ac'], false],
  ])('streams take a %s path if %j cannot dial (TLS: %s), and lose no byte (NET-4)', async (kind, blocked, hasTls) => {
    const { a } = await startSystem('abc', blocked, hasTls);
    const streams = await Promise.all(Array.from({ length: 20 }, () => streamOver(kind, a, 'b')));
    await Promise.all(streams.map(expectEcho));
  });

  test('streams on a cut link end, and resumable ones leave the third peer after it has healed', async () => {
    const { a, cut, heal } = await startSystem('abc');
    const direct = await streamOver('direct', a, 'b');

    cut('ab', 'ba');
    await closed(direct);
    const session = await streamOver('forwarded', a, 'b');
    const resumable = await streamOver('forwarded', a, 'b', { isResumable: true });

    heal();
    await expectEcho(await streamOver('direct', a, 'b'));
    await closed(resumable);
    await expectEcho(session);
  });

  test('in a large system a peer opens a path when it needs one', async () => {
    const { a } = await startSystem('abcdefghijklmnopqr', [], false);
    await until(() => a.network.pathTo('b'));
    expect(a.network.links).toHaveLength(neighboursMax);
    expect(a.network.pathTo('j')).toBeUndefined();

    await expectEcho(await a.network.open('j', 'runner'));
  });

  test('a stranger opens no channel and no stream, even with an overheard preamble (NET-1)', async () => {
    const { a, b } = await startSystem('ab');
    const { channel } = await until(() => a.network.pathTo('b'));

    const guessed = [
      { kind: 'ticket', ticket: newToken() },
      { kind: 'stream', service: 'runner', channel: newToken() },
    ];
    for (const preamble of guessed) await expect(introduce(await dial(b.address), preamble)).rejects.toThrow('refused');

    for (const preamble of [{ kind: 'channel' }, { kind: 'stream', service: 'runner', channel }])
      for (const certificate of [{}, credentialOf(newAuthority(Date.now())).options]) {
        const socket = await dial(b.address);
        await introduce(socket, preamble);
        const received = [];
        const tls = connectTls({ ...certificate, socket, rejectUnauthorized: false });
        await closed(ignoreErrors(tls).on('data', (chunk) => received.push(chunk)));
        expect(received).toEqual([]);
      }
    expect(b.served).toBe(0);
  });

  test('an expelled peer loses its streams, and opens none through a peer that does not know it yet (NET-1)', async () => {
    const { a, b } = await startSystem('abc', ['ab', 'ba']);
    const stream = await streamOver('forwarded', a, 'b');
    const prepared = await a.network.connect('b');

    const expelled = [publicKeyHashOf(a.credential.keys.key)];
    b.credential.update(b.credential.keys, { present: [], expelled, isClosed: false });

    await closed(stream);
    await expect(a.network.streams.open(prepared, 'runner')).rejects.toThrow();
    await expect(channelTo(b, a.credential, { from: 'a' })).rejects.toThrow();
    expect(b.served).toBe(1);
  });

  test('a peer forwards only to members, over one hop, and once for a ticket (NET-2)', async () => {
    const { a, b, c } = await startSystem('abc');
    await until(() => c.network.pathTo('b'));

    const forwarded = await channelTo(c, a.credential, { from: 'a', via: 'b' });
    expect(await forwarded.query({ kind: 'forward', peer: 'b' })).toEqual({ kind: 'refused' });

    const channel = await channelTo(c, a.credential, { from: 'a' });
    for (const peer of [b.address, 'c', 'd'])
      expect(await channel.query({ kind: 'forward', peer })).toEqual({ kind: 'refused' });

    const ticket = await channel.query({ kind: 'forward', peer: 'b' });
    await introduce(await dial(c.address), ticket);
    await expect(introduce(await dial(c.address), ticket)).rejects.toThrow('refused');
  });

  test.each([{ from: 'd' }, { from: 'a', to: 'c' }, { from: 'a', systemId: 'another' }])(
    'a channel with %j is refused',
    async (hello) => {
      const { a, b } = await startSystem('ab');
      await expect(channelTo(b, a.credential, hello)).rejects.toThrow('closed');
    },
  );
});

test.for([
  ['is opened until', undefined, 'pong'],
  ['is refused after', newPeerKey(), 'closed'],
])('KEY-1: a channel without a proof %s the system has a peer key', async ([, key, outcome]) => {
  const peer = await startPeer('a', undefined, new PeerKey(key));
  peer.network.follow(systemId, [{ name: 'b', address: '127.0.0.1:1', isDialled: false }]);

  const tcp = await dial(peer.address);
  await introduce(tcp, { kind: 'channel' });
  const channel = new Channel(tcp);
  channel.send({ kind: 'hello', systemId, from: 'b', to: 'a', channel: newToken(), padding: new Uint8Array() });

  let reply = 'closed';
  await channel.first(({ kind }) => (reply = kind)).catch(() => undefined);
  expect(reply).toBe(outcome);
});
