import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { cheapCryptography as cryptography } from '../../simulator/video/cheapCryptography.ts';
import { announce, hexOf, pieceBytes } from '../stream/index.ts';
import { ticketFormat } from '../swarm/index.ts';
import { Hub } from './index.ts';
import { viewerMessagesBurst } from './limits.ts';

const secretKey = new Uint8Array(32).fill(1);
const publicKey = new Uint8Array(32).fill(2);

function rig() {
  const random = new Random(1);
  const info = { publicKey: hexOf(secretKey), renditions: [{ bandwidth: 664_000 }] };
  const nowMs = () => 0;
  const randomHex = (digits) => random.hex(digits);
  const hub = new Hub({ cryptography, secretKey, info: () => info, nowMs, randomHex, toCoordinator: () => undefined });
  const connect = (network, first = { kind: 'hello', publicKey }) => {
    const socket = { messages: [], isClosed: false };
    const close = () => Object.assign(socket, { isClosed: true });
    const listener = hub.accept(network, { send: (message) => socket.messages.push(message), close, queuedBytes: 0 });
    listener.onMessage(first);
    return Object.assign(socket, listener, {
      ticket: socket.messages[0] && ticketFormat.read(socket.messages[0].ticket),
    });
  };
  const publish = (sequence) => {
    const bytes = new Uint8Array(10 * pieceBytes);
    const entry = {
      rendition: 0,
      epoch: 1,
      sequence,
      discontinuity: 0,
      startMs: 0,
      durationMs: 2_000,
      init: bytes.subarray(0, 1),
    };
    hub.publish(announce(cryptography, secretKey, entry, bytes), bytes);
  };
  return { connect, publish };
}

test('viewers behind one address have the same site, which does not show the address', () => {
  const { connect } = rig();
  const [a, b, c] = ['203.0.113.1', '203.0.113.1', '203.0.113.2'].map((network) => connect(network).ticket);
  expect([a.site === b.site, a.site === c.site, a.id === b.id]).toEqual([true, false, false]);
  expect(a.site).toMatch(/^[0-9a-f]{16}$/);
});

test('only the secret resumption keeps the id of a viewer', () => {
  const { connect } = rig();
  const first = connect('a');
  const { ticket, resumption } = first.messages[0];
  for (const forged of [ticket, resumption.with(0, ~resumption[0])])
    expect(connect('b', { kind: 'hello', publicKey, resumption: forged })).toMatchObject({
      isClosed: true,
      messages: [],
    });
  expect(first.isClosed).toBe(false);
  expect(connect('b', { kind: 'hello', publicKey, resumption }).ticket).toEqual(first.ticket);
  expect(first.isClosed).toBe(true);
});

test('a subscriber gets the backlog and the new pieces of its stripe', () => {
  const { connect, publish } = rig();
  const viewer = connect('a');
  for (const sequence of [1, 2]) publish(sequence);
  viewer.onMessage({ kind: 'subscribe', rendition: 0, stripe: 2, from: 2 });
  publish(3);
  viewer.onMessage({ kind: 'unsubscribe', stripe: 2 });
  publish(4);
  const received = viewer.messages
    .slice(1)
    .map((one) => (one.kind === 'piece' ? `${one.sequence}.${one.index}` : one.kind));
  expect(received).toEqual(['announce', '2.0', '2.4', '2.8', 'announce', '3.3', '3.7']);
});

test('a socket is closed without a hello or for too many messages, and gets a limited number of bytes', () => {
  const { connect, publish } = rig();
  const subscribe = { kind: 'subscribe', rendition: 0, stripe: 0, from: 0 };
  expect(connect('a', subscribe).isClosed).toBe(true);
  const greedy = connect('a');
  for (const sequence of [1, 2, 3]) publish(sequence);
  for (let i = 1; i < viewerMessagesBurst; i++) greedy.onMessage(subscribe);
  expect(greedy.isClosed).toBe(false);
  greedy.onMessage(subscribe);
  expect(greedy.isClosed).toBe(true);
  expect(greedy.messages.filter(({ kind }) => kind === 'piece').length * pieceBytes).toBeLessThanOrEqual(
    4 * 6 * 83_000,
  );
});
