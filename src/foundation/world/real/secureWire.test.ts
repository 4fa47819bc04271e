import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import type { Ref } from '../../component/index.ts';
import { newAuthority, newKey, PeerCredential } from '../../security/index.ts';
import { bytes as bytesSchema, FrameWriter, frameStart, noSystemId, type WireReport, wireSystem } from '../index.ts';
import { redisProbe } from './protocol.ts';
import { TcpWire } from './tcpWire.ts';

const authority = newAuthority(Date.now());
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function wire(of: typeof authority | 'plain' = authority) {
  const credential = of === 'plain' ? undefined : new PeerCredential({ authority: of, key: newKey() }, []);
  const notes: string[] = [];
  const log = { note: (_: string, __: string, text: () => string) => void notes.push(text()) };
  const opened = await TcpWire.open(
    '127.0.0.1:0',
    log,
    credential && { credential, newcomer: (socket) => socket.destroy() },
  );
  if (!opened.ok) throw new Error(opened.error);
  ends.push(() => opened.value.close());
  ends.push(() => credential?.close());
  const reports: WireReport[] = [];
  const hear: Ref<WireReport> = { tell: (report) => void reports.push(report), tellIf: () => undefined };
  opened.value.listen(hear);
  return { wire: opened.value, reports, notes };
}

function transmit(from: TcpWire, to: string, length: number): void {
  const messages = new FrameWriter();
  messages.add(200, bytesSchema, new Uint8Array(length).fill(7));
  from.transmit(to, frameStart(wireSystem(noSystemId), from.address), messages);
}

const received = (reports: readonly WireReport[]) =>
  reports.reduce((sum, report) => sum + (report.kind === 'frame' ? report.bytes.length : 0), 0);

const until = (holds: () => boolean) => expect.poll(holds, { interval: 2 }).toBe(true);

test('peers of a secured system exchange small and large frames', async () => {
  const a = await wire();
  const b = await wire();
  for (let i = 0; i < 100; i++) transmit(a.wire, b.wire.address, i);
  transmit(a.wire, b.wire.address, 5_000_000);
  transmit(b.wire, a.wire.address, 10);
  await until(() => received(b.reports) > 5_000_000 && received(a.reports) > 0);
  expect(a.reports).toContainEqual({ kind: 'up', address: b.wire.address });
});

test('who listens between two peers hears nothing of what they say', async () => {
  const a = await wire();
  const b = await wire();
  const heard: Buffer[] = [];
  const between = createServer((near) => {
    const far = connect(Number(b.wire.address.split(':')[1]), '127.0.0.1');
    for (const socket of [near, far]) socket.on('error', () => undefined).on('data', (chunk) => heard.push(chunk));
    near.pipe(far).pipe(near);
  });
  await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve));
  ends.push(() => between.close());
  const messages = new FrameWriter();
  messages.add(200, bytesSchema, new TextEncoder().encode('planted'.repeat(100)));
  const { port } = between.address() as AddressInfo;
  a.wire.transmit(`127.0.0.1:${port}`, frameStart(wireSystem(noSystemId), a.wire.address), messages);
  await until(() => received(b.reports) > 700);
  expect(Buffer.concat(heard).length).toBeGreaterThan(700);
  expect(Buffer.concat(heard).includes('planted')).toBe(false);
});

test('a peer of another system, or of one without TLS, never counts as connected, and the log says why', async () => {
  const own = await wire();
  const strangers = [await wire(newAuthority(Date.now())), await wire('plain')];
  for (const { wire: stranger } of strangers) transmit(stranger, own.wire.address, 10);
  await until(() => own.notes.length >= 2);
  expect(own.notes.join('\n')).toMatch(/a connection did not become secure/);
  expect(own.notes.join('\n')).toMatch(/does not use TLS, and this system does/);
  transmit(own.wire, strangers[0]!.wire.address, 10);
  await until(() => own.reports.length > 0);
  expect(received(own.reports)).toBe(0);
  expect(own.reports[0]).toMatchObject({ kind: 'down', address: strangers[0]!.wire.address });
});

test('the probe of a peer that waits for others causes no warning, and a Redis client is told which port to use', async () => {
  const own = await wire();
  const replyTo = (request: string): Promise<string> =>
    text(connect(Number(own.wire.address.split(':')[1]), '127.0.0.1').end(request));
  expect(await replyTo(redisProbe)).toBe('');
  expect(await replyTo('*1\r\n$4\r\nPING\r\n')).toMatch(/^-ERR this port is for other peers/);
  expect(own.notes).toEqual([]);
});
