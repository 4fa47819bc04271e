import { once } from 'node:events';
import { expect, test } from 'vitest';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { Terminal } from '../fixtures/testBed/terminal.ts';

/* The faults of the test bed itself, without peers. A fault that has no effect would let the other tests pass. */

const server = `require("http").createServer((request, response) => {
  if (request.url === "/source") return response.end(request.socket.remoteAddress);
  if (request.url === "/bulk") return response.end(Buffer.alloc(25e6));
  setInterval(() => response.write("tick"), 50);
})`;
const curlTimeoutCode = 28;
const timeout = `ended with ${curlTimeoutCode}`;

async function serve(machine: Machine, port: number): Promise<string> {
  const child = machine.spawn(`node -e '${server}.listen(${port}, console.log)'`);
  await once(child.stdout, 'data');

  return `http://${machine.host}:${port}`;
}

const sourceOf = (from: Terminal, url: string, seconds = 10) => from.run(`curl -sg -m ${seconds} ${url}/source`);

test.each([{ isIpv6: false }, { isIpv6: true }])('firewalls, cuts and shapes take effect: %o', async (layout) => {
  const bed = bedForTest(layout);
  const other = bed.machine('b');
  const peerUrl = await serve(bed.first, 7401);
  const ingressUrl = await serve(bed.first, 80);

  await sourceOf(bed.clients, ingressUrl);
  await expect(sourceOf(bed.clients, peerUrl, 0.5)).rejects.toThrow(timeout);
  await expect(sourceOf(other, ingressUrl, 0.5)).rejects.toThrow(timeout);

  bed.network.cutOneWay('a', 'b');
  await sourceOf(bed.machine('c'), peerUrl);
  await expect(sourceOf(other, peerUrl, 0.5)).rejects.toThrow(timeout);
  expect(bed.network.sentBytes('a', 'b')).toBe(0);
  bed.network.heal();

  await bed.network.shapeAll({ delayMs: 40, megabitsPerSecond: 100 });
  const transfer = JSON.parse(await other.run(`curl -sg -m 60 -o /dev/null -w '%{json}' ${peerUrl}/bulk`));
  expect(transfer.time_connect).toBeGreaterThan(0.08);
  expect(transfer.time_total).toBeGreaterThan(2);
  expect(bed.network.sentBytes('a', 'b')).toBeGreaterThan(25e6);

  await bed.network.shape('a', 'b', { loss: 1 });
  await expect(sourceOf(other, peerUrl, 0.5)).rejects.toThrow(timeout);
});

test('a machine behind NAT connects from the address of its router, and accepts no connection', async () => {
  const bed = bedForTest({ nat: { b: '192.168.1', c: '192.168.1' }, hasVisitors: true });
  const home = bed.machine('c');

  expect(await sourceOf(home, await serve(bed.first, 7401))).toContain('203.0.113.3');
  expect(await sourceOf(home.clients, await serve(home, 80))).toContain('192.168.1.1');

  await expect(sourceOf(bed.first, await serve(home, 7401), 0.5)).rejects.toThrow(timeout);
  await expect(sourceOf(bed.first, 'http://203.0.113.3:7401', 0.5)).rejects.toThrow(timeout);
});

test.each(['closed firewall', 'power loss'])('a %s silences an established connection', async (fault) => {
  const bed = bedForTest({ isOpen: true });
  const url = await serve(bed.first, 9000);
  const client = bed.machine('b').spawn(`curl -sN --speed-limit 20 --speed-time 1 ${url}`);
  const exit = once(client, 'exit');
  await once(client.stdout, 'data');

  if (fault === 'power loss') await bed.first.powerOff();
  else bed.network.closeFirewalls();

  expect(await exit).toEqual([curlTimeoutCode, null]);
});
