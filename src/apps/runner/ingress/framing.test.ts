import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ask, echo, hello, http2To, Place, say, serve, toShop } from '../../../../test/fixtures/rigs/ingressRig.ts';
import { pipelinedMax } from './limits.ts';

const host = 'Host: shop.test';
const get = `GET / HTTP/1.1\r\n${host}\r\n\r\n`;

/** Starts an ingress whose instance responds with these bytes. */
const responding = (head: string): Promise<Place> => serve((request) => request.socket.end(`${head}\r\n\r\n`));

test.each([
  'hello',
  'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nContent-Length: 1',
  'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nTransfer-Encoding: chunked',
  'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Name: a\x01b',
  'HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0',
  'HTTP/1.1 099 Low\r\nContent-Length: 0',
  'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0',
  'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket',
])('the response %j becomes 502 after one retry, also through another peer', async (head) => {
  const place = await responding(head);
  const other = await Place.start([], [{ others: [{ peer: 'b', relay: place.relay, releases: [1] }] }]);
  for (const { port } of [place, other])
    expect(await ask(port)).toMatchObject({ status: 502, text: 'The application sent an invalid response.\n' });
  expect(place.instances[0]!.tracker.figures).toMatchObject({ requests: 4, failures: 4 });
});

test('a GET is sent again if the connection ends in the middle of the head', async () => {
  let requests = 0;
  const { port } = await serve((request, response) =>
    ++requests === 1
      ? request.socket.end('HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Le')
      : hello(request, response),
  );
  expect(await ask(port)).toMatchObject({ status: 200, text: 'hello' });
});

test('after one invalid response a GET is sent again, and a POST is not', async () => {
  let requests = 0;
  const { port } = await serve((request, response) =>
    ++requests % 2 === 1 ? request.socket.write('surplus') : hello(request, response),
  );
  expect([(await ask(port)).status, (await ask(port, { method: 'POST' })).status, requests]).toEqual([200, 502, 3]);
});

test('a status above 599 passes in HTTP/1.1, and becomes 502 in HTTP/2', async () => {
  const place = await responding('HTTP/1.1 999 Denied\r\nContent-Length: 0');
  expect((await ask(place.port)).status).toBe(999);
  const [headers] = await once((await http2To(place)).request(toShop).resume(), 'response');
  expect(headers[':status']).toBe(502);
});

test.each([
  [400, ['GET / HTTP/1.1', host, 'host: other.test']],
  [400, ['POST / HTTP/1.0', host, 'Connection: keep-alive', 'Transfer-Encoding: chunked', '', '0']],
  [501, ['POST / HTTP/1.1', host, 'Transfer-Encoding: gzip, chunked', '', '0']],
])('%i ends the connection of the request %j, and no later one is passed on', async (status, lines) => {
  const place = await serve(echo);
  const response = await say(place.port, ...lines, '', 'GET / HTTP/1.1', host);
  expect(response.match(/^HTTP\/1\.1 \d+/gm)).toEqual([`HTTP/1.1 ${status}`]);
  expect(place.instances[0]!.tracker.figures.requests).toBe(0);
});

test('a pipelined request reaches the application after the response to the one before', async () => {
  let stored = 'old';
  const { port } = await serve(async ({ method }, response) => {
    if (method === 'DELETE') stored = await pause(30, 'deleted');
    response.end(`<${stored}>`);
  });
  const response = await say(port, 'DELETE / HTTP/1.1', host, '', 'GET / HTTP/1.1', host, 'Connection: close');
  expect(response.match(/<\w+>/g)).toEqual(['<deleted>', '<deleted>']);
});

test('a client that leaves with pipelined requests leaves none open at the instance', async () => {
  const place = await serve((_request, response) => response.write(Buffer.alloc(200_000)));
  const socket = connect({ port: place.port, host: '127.0.0.1' });
  socket.write(get.repeat(3));
  await once(socket, 'data');
  socket.destroy();
  await expect.poll(() => place.instances[0]!.tracker.inFlight).toBe(0);
});

test('the limit of pipelined requests counts only those that wait', async () => {
  const { port } = await serve(() => undefined);
  const socket = connect({ port, host: '127.0.0.1' }).on('error', () => undefined);
  let received = '';
  socket.on('data', (chunk) => (received += chunk));
  for (const count of [1, 2]) {
    socket.write(get.replace('shop', 'other').repeat(pipelinedMax));
    while (received.match(/ 404 /g)?.length !== count * pipelinedMax) await once(socket, 'data');
  }
  socket.write(get.repeat(pipelinedMax + 2));
  await expect.poll(() => socket.destroyed).toBe(true);
});
