import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { CopyLinks } from './copyLinks.ts';

const about = { id: 'x', term: 2, bytes: 5 };
const request = { kind: 'write', changes: [{ offset: 2 ** 42, length: 4_096, bytes: undefined }] };
const reply = {
  kind: 'stamps',
  stamps: new Map([
    [1, 'a'],
    [2, 'b'],
    [9, 'a'],
  ]),
};

/** Sends one request to a copy that is ready only at the second attempt. */
async function exchange(token) {
  const received = [];
  const accept = (greeting, link) => {
    if (received.push(greeting.term) === 1) return false;

    link.listen({ onMessage: (message) => link.send(received.push(message) && reply), onClose: () => undefined });
    return true;
  };

  const far = Object.assign(new CopyLinks({ accept }), { token: 'right' });
  const server = createServer((socket) => far.serve(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());

  const near = Object.assign(new CopyLinks({ connect: async () => connect(server.address().port, '127.0.0.1') }), {
    token,
  });
  const link = near.dial('b', about);
  link.send(request);

  const outcome = await new Promise((resolve) => link.listen({ onMessage: resolve, onClose: () => resolve('closed') }));
  link.close();
  return { received, outcome };
}

test('a link waits until its copy is ready', async () => {
  expect(await exchange('right')).toEqual({ received: [2, 2, request], outcome: reply });
});

test.each(['wrong', ''])('a link with the token "%s" reaches no copy', async (token) => {
  expect(await exchange(token)).toEqual({ received: [], outcome: 'closed' });
});
