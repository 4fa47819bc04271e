import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { getRequestListener } from '@hono/node-server';
import { Hono } from 'hono';
import { afterAll, expect, test } from 'vitest';
import { bodyLimit } from './bodyLimit.ts';

const app = new Hono().post('/', bodyLimit({ maxSize: 4 }), async (context) =>
  context.text(`got "${await context.req.text()}"`),
);
const server = createServer(getRequestListener(app.fetch, { overrideGlobalObjects: false })).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(() => void server.close());

test.each([
  ['a length', 'content-length: 2\r\n\r\nab', /200 OK.*got "ab"/s],
  ['no length and no body, as from curl -X POST', '\r\n', /200 OK.*got ""/s],
  ['chunks', 'transfer-encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\n\r\n', /200 OK.*got "ab"/s],
  ['chunks above the limit', 'transfer-encoding: chunked\r\n\r\n5\r\nabcde\r\n0\r\n\r\n', /^HTTP\/1.1 413/],
])('a request with %s', async (_, rest, response) => {
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write(`POST / HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n${rest}`);
  expect(await text(socket)).toMatch(response);
});
