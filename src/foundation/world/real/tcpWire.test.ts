import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { type Bytes, parseAddress } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import { newPeerKey, PeerKey } from '../../security/index.ts';
import {
  bytes as bytesSchema,
  FrameWriter,
  frameStart,
  noSystemId,
  outboundBytesMax,
  type WireReport,
  wireSystem,
} from '../index.ts';
import { FrameSplitter } from './frameSplitter.ts';
import { inboundBytesMax, silentMs } from './limits.ts';
import { openPlatform } from './platform.ts';
import { TcpWire } from './tcpWire.ts';

const quiet = { note: () => undefined };
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function wire(peerKey?: PeerKey): Promise<{ wire: TcpWire; reports: WireReport[] }> {
  const opened = await TcpWire.open('127.0.0.1:0', quiet, undefined, { peerKey });
  if (!opened.ok) throw new Error(opened.error);
  ends.push(() => opened.value.close());
  const reports: WireReport[] = [];
  const hear: Ref<WireReport> = { tell: (report) => void reports.push(report), tellIf: () => undefined };
  opened.value.listen(hear);
  return { wire: opened.value, reports };
}

function frame(length: number, fill = 1): Bytes {
  const bytes = new Uint8Array(4 + length).fill(fill);
  new DataView(bytes.buffer).setUint32(0, length, true);
  return bytes;
}

/** Transmits a frame that contains a message of `length` bytes. */
function transmit(from: TcpWire, to: string, length: number): void {
  const messages = new FrameWriter();
  messages.add(200, bytesSchema, new Uint8Array(length));
  from.transmit(to, frameStart(wireSystem(noSystemId), from.address), messages);
}

async function dial(address: string): Promise<Socket> {
  const parsed = parseAddress(address);
  if (!parsed.ok) throw new Error(parsed.error);
  const socket = connect(parsed.value);
  socket.on('error', () => undefined);
  await new Promise((resolve) => socket.once('connect', resolve));
  ends.push(() => socket.destroy());
  return socket;
}

const until = (holds: () => boolean) => expect.poll(holds, { interval: 2 }).toBe(true);

const frames = (reports: readonly WireReport[]) => reports.filter((report) => report.kind === 'frame');

test('a stream is split into frames wherever its chunks end', () => {
  const sent = [0, 1, 5, 300, 70_000, 2].map((length, i) => frame(length, i));
  const stream = Buffer.concat(sent);
  for (const size of [1, 3, 4, 7, 1000, stream.length]) {
    const splitter = new FrameSplitter();
    const cut: Bytes[] = [];
    for (let at = 0; at < stream.length; at += size) cut.push(...splitter.push(stream.subarray(at, at + size))!);
    expect(Buffer.concat(cut).equals(stream)).toBe(true);
    expect(cut.map(({ length }) => length)).toEqual(sent.map(({ length }) => length));
  }
});

test('a stream that announces too long a frame is closed, and other streams are not affected', async () => {
  const { wire: peer, reports } = await wire();
  const good = await dial(peer.address);
  const bad = await dial(peer.address);
  bad.write(Buffer.from('GET / HTTP/1.1\r\nHost: me\r\n\r\n'));
  expect(await text(bad)).toContain('This port is for other peers');
  good.write(frame(10));
  await until(() => frames(reports).length === 1);
});

test('a peer stops reading while received frames are not handled', async () => {
  const { wire: peer, reports } = await wire();
  const eager = await dial(peer.address);
  const bytes = frame(256 * 1024);
  for (let i = 0; i < 100; i++) eager.write(bytes);
  await new Promise((resolve) => setTimeout(resolve, 300));
  const heard = frames(reports).length;
  expect(heard * bytes.length).toBeLessThan(inboundBytesMax + 1024 * 1024);
  let taken = 0;
  await until(() => {
    for (; taken < frames(reports).length; taken++) peer.taken(1, bytes.length);
    return taken === 100;
  });
});

test('the bytes waiting for a peer that does not read are limited, and further frames are dropped', async () => {
  const { wire: peer } = await wire();
  const sleeper = createServer((socket) => void socket.pause());
  await new Promise<void>((resolve) => sleeper.listen(0, '127.0.0.1', resolve));
  ends.push(() => sleeper.close());
  const bound = sleeper.address();
  const to = `127.0.0.1:${typeof bound === 'object' && bound !== null ? bound.port : 0}`;
  const messageBytes = 1024 * 1024;
  for (let i = 0; i < 100; i++) {
    transmit(peer, to, messageBytes);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(peer.dropped).toBeGreaterThan(20);
  expect(peer.dropped).toBeLessThan(100 - outboundBytesMax / messageBytes + 2);
});

test('an unreachable peer is reported as down, dialled again with back-off, and reached when it is back', async () => {
  const { wire: peer, reports } = await wire();
  const other = await wire();
  const { address } = other.wire;
  await other.wire.close();
  transmit(peer, address, 1);
  await until(() => reports.some(({ kind }) => kind === 'down'));
  const back = await TcpWire.open(address, quiet);
  if (!back.ok) throw new Error(back.error);
  ends.push(() => back.value.close());
  const heard: WireReport[] = [];
  back.value.listen({ tell: (report) => void heard.push(report), tellIf: () => undefined });
  transmit(peer, address, 2);
  await until(() => frames(heard).length === 1);
  expect(reports.map(({ kind }) => kind)).toEqual(['down', 'up']);
});

test('a silent peer keeps its connection while it can be reached, and is dialled again otherwise', async () => {
  const { wire: peer, reports } = await wire();
  let accepted = 0;
  const listenAt = async (port: number): Promise<{ server: Server; port: number }> => {
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => void accepted++);
    });
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    ends.push(() => server.close());
    const bound = server.address();
    return { server, port: typeof bound === 'object' && bound !== null ? bound.port : 0 };
  };
  const { server, port } = await listenAt(0);
  const to = `127.0.0.1:${port}`;
  const speakFor = async (ms: number): Promise<void> => {
    for (const end = Date.now() + ms; Date.now() < end; await new Promise((resolve) => setTimeout(resolve, 20)))
      transmit(peer, to, 1);
  };
  await speakFor(silentMs + 500);
  expect([accepted, reports.map(({ kind }) => kind)]).toEqual([1, ['up']]);
  // The connection is open, but no new one is accepted: this is how a machine without power looks from here.
  server.close();
  const stateAfterSpeaking = () => speakFor(20).then(() => [accepted, reports.at(-1)?.kind]);
  await expect.poll(stateAfterSpeaking).toEqual([1, 'down']);
  await listenAt(port);
  await expect.poll(stateAfterSpeaking).toEqual([2, 'up']);
});

test('addresses on which listening fails are refused with an error, and nothing stays open', async () => {
  const { wire: taken } = await wire();
  const folder = mkdtempSync(join(tmpdir(), 'selfman-wire-'));
  ends.push(() => rmSync(folder, { recursive: true }));
  const refusal = async (listen: string): Promise<string> => {
    const opened = await openPlatform({ data: join(folder, 'data'), name: 'a', listen, log: quiet });
    if (opened.ok) throw new Error('it was opened');
    return opened.error;
  };
  expect(await refusal(taken.address)).toBe(
    `${taken.address} is in use by another program: stop that program or choose another port`,
  );
  expect(await refusal('nonsense')).toContain('is not a valid address');
  expect(await refusal('127.0.0.1:99999')).toContain('is not a valid address');
  expect(await refusal('192.0.2.1:7000')).toContain('is not an address of this machine');
  const opened = await openPlatform({ data: join(folder, 'data'), name: 'a', listen: '127.0.0.1:0', log: quiet });
  expect(opened.ok).toBe(true);
  if (opened.ok) await opened.value.close();
});

test('an address that speaks HTTP is reported once, with the address to use instead', async () => {
  const page = createHttpServer((_, response) => void response.end('a page')).listen(0, '127.0.0.1');
  ends.push(() => page.close());
  await new Promise((resolve) => page.once('listening', resolve));
  const to = `127.0.0.1:${(page.address() as AddressInfo).port}`;
  const told: string[] = [];
  const opened = await TcpWire.open('127.0.0.1:0', { note: (_level, _topic, text) => void told.push(text()) });
  if (!opened.ok) throw new Error(opened.error);
  ends.push(() => opened.value.close());
  const reports: WireReport[] = [];
  opened.value.listen({ tell: (report) => void reports.push(report), tellIf: () => undefined });
  const isDown = (times: number) => () => reports.filter(({ kind }) => kind === 'down').length >= times;
  for (const times of [1, 2]) {
    transmit(opened.value, to, 10);
    await until(isDown(times));
  }
  expect(told).toEqual([
    `${to} speaks HTTP and is not an address for peers. Use the --listen address of that peer for --join`,
  ]);
  const browser = await dial(opened.value.address);
  browser.write('GET / HTTP/1.1\r\n\r\n');
  await until(() => told.length === 2);
  expect(told[1]).toBe(
    `closed the connection from 127.0.0.1: it speaks HTTP, but ${opened.value.address} is for peers. Clients use the --http address of this peer`,
  );
});

test('a peer that sends or receives a large frame is reported as busy during the transfer', async () => {
  const { wire: peer, reports } = await wire();
  const { wire: other } = await wire();
  const busy = () => reports.filter((report) => report.kind === 'busy');
  transmit(other, peer.address, 10);
  await until(() => frames(reports).length === 1);
  expect(busy()).toEqual([]);
  transmit(peer, other.address, 8 * 1024 * 1024);
  expect(busy()).toEqual([{ kind: 'busy', address: other.address, lateMs: expect.closeTo(2048, 0) }]);
  transmit(other, peer.address, 8 * 1024 * 1024);
  await until(() => frames(reports).length === 2);
  expect(busy().length).toBeGreaterThan(1);
});

test('KEY-1: frames without a proof are dropped, and their sender gets the demand for the key', async () => {
  const missing = new PeerKey(undefined);
  const demands: string[] = [];
  missing.onDemand = (address) => demands.push(address);
  const a = await wire(missing);
  const b = await wire(new PeerKey(newPeerKey()));

  transmit(a.wire, b.wire.address, 200_000);
  await until(() => demands.length > 0 || frames(b.reports).length > 0);

  expect(demands).toEqual([b.wire.address]);
  expect(frames(b.reports)).toEqual([]);
});

test('KEY-1: a peer with the key sends no frame to a listener without it', async () => {
  const a = await wire(new PeerKey(newPeerKey()));
  const b = await wire();

  transmit(a.wire, b.wire.address, 1);
  await until(() => a.reports.length > 0);

  expect(a.reports.map(({ kind }) => kind)).toEqual(['down']);
  expect(frames(b.reports)).toEqual([]);
});
