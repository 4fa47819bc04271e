import { EventEmitter, once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { listen } from '../../links/listening.ts';
import { TrustedProxies } from '../trustedProxies.ts';
import { ConnectionGate } from './connectionGate.ts';
import { Refusals } from './refusals.ts';

test.each([
  [200, [], 80],
  [1_000, [], 90],
  [200, ['127.0.0.1'], 90],
])(
  'with %i descriptors and the proxies %j, an address keeps %i of 90 connections',
  async (descriptors, proxies, kept) => {
    const gate = new ConnectionGate(new TrustedProxies(proxies), new Refusals(), descriptors);
    gate.mode = 'act';

    const server = createServer((socket) => gate.onConnection(socket, () => undefined));
    await listen(server, '127.0.0.1', 0);
    onTestFinished(() => void server.close());

    const isAccepted = async (localAddress: string): Promise<boolean> => {
      const client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, localAddress });
      onTestFinished(() => void client.destroy());

      const [socket] = await once(server, 'connection');
      return !socket.destroyed;
    };

    for (let i = 0; i < 90; i++) expect(await isAccepted('127.0.0.1')).toBe(i < kept);
    expect(await isAccepted('127.0.0.2')).toBe(true);
  },
);

test.each([
  ['act', [], false],
  ['off', [], true],
  ['act', ['203.0.113.1'], true],
])(
  'in the mode %s with the proxies %j, a flood is served before a later visitor: %s',
  async (mode, proxies, isFirst) => {
    const gate = new ConnectionGate(new TrustedProxies(proxies), new Refusals(), 10_000);
    gate.mode = mode;

    const served = [];
    for (const remoteAddress of [...Array(100).fill('203.0.113.1'), '203.0.113.2'])
      gate.onConnection(Object.assign(new EventEmitter(), { remoteAddress }), () => served.push(remoteAddress));

    await expect.poll(() => served.length).toBe(101);
    expect(served.at(-1) === '203.0.113.2').toBe(isFirst);
  },
);

test('the requests of a heavy client wait while connections are accepted, and those of others do not', async () => {
  const gate = new ConnectionGate(new TrustedProxies([]), new Refusals(), 10_000);
  gate.mode = 'act';
  const socketOf = (remoteAddress) => Object.assign(new EventEmitter(), { remoteAddress, bytesWritten: 1 });
  for (let i = 0; i < 64; i++) gate.onConnection(socketOf('203.0.113.1'), () => undefined);

  const served = [];
  const request = (name, address, destroyed) =>
    gate.onRequest({ req: { socket: socketOf(address) }, destroyed }, () => served.push(name));
  request('aborted', '203.0.113.1', true);
  request('heavy', '203.0.113.1', false);
  request('visitor', '203.0.113.2', false);

  await expect.poll(() => served).toEqual(['visitor', 'heavy']);
});
