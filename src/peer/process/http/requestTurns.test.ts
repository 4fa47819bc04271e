import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { takeTurn } from './requestTurns.ts';

test('one early request waits for the response before it, and further ones are refused', async () => {
  const server = createServer(async (request, response) => {
    const hasTurn = await takeTurn(request.socket, response);
    response.end(hasTurn ? `[served ${response.socket !== null}]` : '[refused]');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  const client = connect(server.address().port, '127.0.0.1');
  const request = 'GET / HTTP/1.1\r\nHost: a\r\n';
  client.write(`${request}\r\n${request}\r\n${request}Connection: close\r\n\r\n`);

  expect((await text(client)).match(/\[.*?\]/g)).toEqual(['[served true]', '[served true]', '[refused]']);
});
