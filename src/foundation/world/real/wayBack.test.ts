import { connect, createServer, type Socket } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { type Bytes, parseAddress } from '../../base/index.ts';
import { FrameWriter, frameStart, noSystemId, type WireReport, wireSystem } from '../index.ts';
import { idleCheckMs, linkIdleMs } from './limits.ts';
import { TcpWire } from './tcpWire.ts';

const quiet = { note: () => undefined };
const ends: (() => unknown)[] = [];

afterEach(async () => {
  vi.useRealTimers();
  for (const end of ends.splice(0).reverse()) await end();
});

async function openWire(): Promise<{ wire: TcpWire; reports: WireReport[] }> {
  const opened = await TcpWire.open('127.0.0.1:0', quiet);
  if (!opened.ok) throw new Error(opened.error);
  ends.push(() => opened.value.close());
  const reports: WireReport[] = [];
  opened.value.listen({ tell: (report) => void reports.push(report), tellIf: () => undefined });
  return { wire: opened.value, reports };
}

const beginning = (from: string) => frameStart(wireSystem(noSystemId), from);

/** A frame without messages, from a peer that listens at this address. */
const frameOf = (from: string): Bytes => new FrameWriter().takeWhole(beginning(from));

/** Transmits such a frame. */
const transmit = (wire: TcpWire, to: string, from: string): void =>
  wire.transmit(to, beginning(from), new FrameWriter());

const until = (holds: () => boolean) => expect.poll(holds, { interval: 2 }).toBe(true);

const kinds = (reports: readonly WireReport[]) => reports.map(({ kind }) => kind);

test('a peer that cannot be dialled gets frames on its own connection until that closes', async () => {
  const { wire, reports } = await openWire();
  const parsed = parseAddress(wire.address);
  if (!parsed.ok) throw new Error(parsed.error);
  // No process listens at port 1, so this peer looks as if it were behind a firewall.
  const hidden = '127.0.0.1:1';
  const socket = connect(parsed.value);
  ends.push(() => socket.destroy());
  const heard: Buffer[] = [];
  socket.on('data', (chunk) => void heard.push(chunk));
  socket.write(frameOf(hidden));
  await until(() => kinds(reports).includes('frame'));

  transmit(wire, hidden, 'first');
  transmit(wire, hidden, 'second');
  await until(() => Buffer.concat(heard).includes('second'));
  expect(Buffer.concat(heard).toString('latin1')).toMatch(/first.*second/s);
  expect(kinds(reports)).toEqual(['frame']);

  socket.destroy();
  await until(() => {
    transmit(wire, hidden, 'third');
    return kinds(reports).includes('down');
  });
});

test('a peer that dials also receives on that connection', async () => {
  const { wire, reports } = await openWire();
  const answerer = createServer((socket: Socket) => {
    socket.on('data', () => socket.write(frameOf('answer')));
  });
  await new Promise<void>((resolve) => answerer.listen(0, '127.0.0.1', resolve));
  ends.push(() => answerer.close());
  const bound = answerer.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
  transmit(wire, `127.0.0.1:${port}`, 'question');
  await until(() => kinds(reports).includes('frame'));
  expect(kinds(reports)).toEqual(['up', 'frame']);
});

test.each([
  { dialsBack: true, connections: 2 },
  { dialsBack: false, connections: 1 },
])('an idle connection closes only if the peer can dial this one: %o', async ({ dialsBack, connections }) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { wire, reports } = await openWire();
  const accepted: Socket[] = [];
  const other = createServer((socket) => void accepted.push(socket.resume()));
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  ends.push(() => other.close());
  const address = `127.0.0.1:${(other.address() as { port: number }).port}`;
  const received = () => accepted.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  const send = async () => {
    const before = received();
    transmit(wire, address, 'self');
    while (received() === before) await new Promise((resolve) => setTimeout(resolve, 2));
  };
  await send();
  const reply = dialsBack ? connect(Number(wire.address.split(':')[1]), '127.0.0.1') : accepted[0]!;
  ends.push(() => reply.destroy());
  reply.write(frameOf(address));
  while (!kinds(reports).includes('frame')) await new Promise((resolve) => setTimeout(resolve, 2));

  vi.advanceTimersByTime(linkIdleMs);
  await send();
  expect(accepted).toHaveLength(1);
  vi.advanceTimersByTime(linkIdleMs + idleCheckMs);
  await send();
  expect(accepted).toHaveLength(connections);
  await until(() => accepted[0]!.closed === dialsBack);
  expect(kinds(reports)).not.toContain('down');
});
