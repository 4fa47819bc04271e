import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { json, Peer, type StatusReport, textKey } from './index.ts';

let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-stop-'));
});

afterEach(() => {
  rmSync(data, { recursive: true });
});

function start(): Promise<Peer> {
  return Peer.start({ name: 'a', data });
}

test('writes during the stop are acknowledged, and are there after the next start', async () => {
  const peer = await start();
  const writing = Array.from({ length: 5 }, () => peer.store.increment('balance', 1));
  const first = peer.stop();
  expect(peer.stop()).toBe(first);
  await first;
  expect(await Promise.all(writing)).toEqual([1, 2, 3, 4, 5].map((value) => ({ ok: true, value })));
  const again = await start();
  expect(await again.store.get('balance')).toMatchObject({ ok: true, value: { value: 5 } });
  await again.stop();
});

test('calls to a stopped peer fail, and pending calls end', async () => {
  const peer = await start();
  const { store } = peer;
  const watch = await store.watch();
  if (!watch.ok) throw new Error(watch.error.message);
  const watching = (async () => {
    for await (const change of watch.value) expect(change.ok).toBe(true);
  })();
  const late = store.transact(async () => watching, { locks: 'eager' });
  await store.put('a', 1);
  await peer.stop();
  await watching;
  const refused = { ok: false, error: { kind: 'unavailable' } };
  expect([await store.get('a'), await store.put('a', 2), await late]).toMatchObject([refused, refused, refused]);
  expect(await store.transact(async (tx) => tx.put('a', 1), { locks: 'eager' })).toMatchObject(refused);
});

test('a peer that cannot write its addresses to its folder starts and stops nevertheless', async () => {
  await (await start()).stop();
  rmSync(join(data, 'addresses.json'));
  mkdirSync(join(data, 'addresses.json'));
  const peer = await start();
  expect(await peer.store.put('a', 1)).toEqual({ ok: true, value: true });
  await peer.stop();
});

test('an invalid argument is rejected by the call, and the peer keeps running', async () => {
  const peer = await start();
  const { store } = peer;
  const invalid = { ok: false, error: { kind: 'invalid' } };
  expect(await store.put('a', 1, { when: 'abscent' } as never)).toMatchObject(invalid);
  expect(await store.outcome({} as never)).toMatchObject(invalid);
  const noCodec = { encode: () => undefined, decode: () => undefined } as never;
  await expect(store.as(noCodec, json()).get('a')).rejects.toThrow(TypeError);
  const broken = store.as(textKey, noCodec).transact(async (tx) => tx.put('a', 1), { locks: 'eager' });
  await expect(broken).rejects.toThrow(TypeError);
  expect(await store.put('a', 1)).toEqual({ ok: true, value: true });
  await peer.stop();
});

test('the HTTP server answers requests without a host, and rejects a path whose search takes too long', async () => {
  const peer = await Peer.start({ name: 'a', data, http: '127.0.0.1:0' });
  const [host, port] = peer.http.split(':');
  const socket = connect(Number(port), host);
  socket.write('GET /health HTTP/1.0\r\n\r\n');
  expect((await socket.toArray()).join('')).toMatch(/^HTTP\/1.1 200 .*alive\n$/s);
  const nested = `${'//*['.repeat(8)}//*${']'.repeat(8)}`;
  const response = await fetch(`http://${peer.http}/components?${new URLSearchParams({ path: nested })}`);
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('visits more than')]);
  await peer.stop();
});

test('the HTTP server accepts the long resume token of a watch over many cells', async () => {
  const peer = await Peer.start({ name: 'a', data, http: '127.0.0.1:0' });
  const headers = { 'last-event-id': 'f'.repeat(500_000) };
  const response = await fetch(`http://${peer.http}/watch`, { headers });
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('invalid resume token')]);
  await peer.stop();
});

test('admin requests take a binary key in the form that the status shows', async () => {
  const peer = await Peer.start({ name: 'a', data, http: '127.0.0.1:0' });
  const border = '"\\x02user\\xff"';
  const ask = async (path: string): Promise<string> => {
    const url = `http://${peer.http}${path}?${new URLSearchParams({ key: border, peer: 'a' })}`;
    return (await fetch(url, { method: 'POST' })).text();
  };
  const borders = async (): Promise<string[]> => (await peer.status()).cells.map(({ from }) => from);
  expect(await ask('/split')).toBe(`A cell begins at ${border}.\n`);
  await expect.poll(borders).toEqual(['', border]);
  expect(await ask('/lead')).toBe(`a leads the cell with the key ${border}.\n`);
  expect(await ask('/merge')).toBe(`The keys before and after ${border} are in one cell now.\n`);
  await expect.poll(borders).toEqual(['']);
  await peer.stop();
});

test('of two peers the one without a vote knows the leader too, and accepts clients', async () => {
  const first = await Peer.start({ name: 'a', data: join(data, 'a') });
  const http = '127.0.0.1:0';
  const second = await Peer.start({ name: 'b', data: join(data, 'b'), http, join: [first.address] });
  const role = async () => (await second.status()).cells[0]?.copy?.role;
  await expect.poll(role).toBe('learner');
  expect((await second.status()).cells).toMatchObject([{ leader: 'a', survivesFailuresNow: 0 }]);
  expect((await fetch(`http://${second.http}/ready`)).status).toBe(200);
  await second.stop();
  await first.stop();
});

test('a peer that listens at every address of its machine reports an address that others can reach', async () => {
  const open = { listen: '127.0.0.2:0', redis: '0.0.0.0:0', http: '0.0.0.0:0', insecure: true };
  const peer = await Peer.start({ name: 'a', data, ...open });
  const { self, peers } = await peer.status();
  const places = [peer, self, peers[0]!].flatMap(({ redis, http }) => [redis, http]);
  expect(places).toEqual([1, 2, 3].flatMap(() => [peer.redis, peer.http]));
  expect(places.every((place) => /^127\.0\.0\.2:\d+$/.test(place))).toBe(true);
  expect((await fetch(`http://${peer.http}/health`)).status).toBe(200);
  await peer.stop();
});

test.each(['0.0.0.0:7401', '[::]:7401', '[0:0::0]:7401', '0:7401'])(
  '%s is rejected as an address for other peers',
  async (listen) => {
    const advice =
      /^Invalid option `listen`: .* use the address or name of this machine, such as 203\.0\.113\.7:7401\. Or give that address in `advertise`\.$/;
    await expect(Peer.start({ name: 'a', data, listen, insecure: true })).rejects.toThrow(advice);
  },
);

test('a peer without data serves its program, leaves when it stops, and can start again with the same folder', async () => {
  const first = await Peer.start({ name: 'a', data: join(data, 'a'), http: '127.0.0.1:0' });
  const options = { name: 'script', data: join(data, 'script'), join: [first.address], holds: false };
  for (const value of [1, 2]) {
    const script = await Peer.start(options);
    expect(await script.store.increment('runs', 1)).toEqual({ ok: true, value });
    expect(await first.leave()).toBe('alone');
    await script.stop();
  }
  const { peers, cells } = await first.status();
  const gone = { name: 'script', status: 'left', isWithoutData: true, isHidden: true };
  expect(peers.filter(({ name }) => name !== 'a')).toMatchObject([gone, gone]);
  expect(cells).toMatchObject([{ members: ['a'], learners: [], repairs: [], warnings: [] }]);
  const shown = (await (await fetch(`http://${first.http}/status`)).json()) as StatusReport;
  expect([shown.peers.map(({ name }) => name), shown.hiddenPeers]).toEqual([['a'], 2]);
  await first.stop();
  await expect(Peer.start({ ...options, data: join(data, 'a') })).rejects.toThrow(
    /has data of a system\. Use an empty/,
  );
  const again = await Peer.start({ name: 'a', data: join(data, 'a') });
  expect(await again.store.get('runs')).toMatchObject({ ok: true, value: { value: 2 } });
  await again.stop();
});

test.each([
  [{}, 'The option `join` is missing. A peer without data cannot create a system'],
  [
    { join: ['127.0.0.1:7401'], seats: 2 },
    'Invalid option `seats`: 2. A peer without data runs in a single thread. Remove the option.',
  ],
])('a peer without data rejects options that do not work for it: %j', async (options, message) => {
  await expect(Peer.start({ name: 'a', data, holds: false, ...options })).rejects.toThrow(message);
});
