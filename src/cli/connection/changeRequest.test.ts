import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sendChange } from './changeRequest.ts';

const busy = (response) => response.writeHead(423).end('Nothing has changed: it must wait for the restore of shop.db.');

/** Each change gets the next of the handlers. */
async function peerWith(...handlers) {
  const server = createServer(({ method }, response) =>
    method === 'POST' ? handlers.shift()(response) : response.end('{"cells":[],"peers":[],"troubles":[]}'),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return { http: `127.0.0.1:${server.address().port}`, data: '/no such folder' };
}

test('a change is repeated while it must wait, and says so once', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());

  expect(await sendChange('/x', await peerWith(busy, busy, (response) => response.end('7')))).toBe(7);
  expect(log.mock.calls).toEqual([['Waiting for the restore of shop.db']]);
});

test.each([
  ['may not wait', busy, 1, 'Nothing has changed'],
  ['loses its connection', (response) => response.destroy(), 3, 'The outcome is open'],
])('a change that %s is sent once', async (_, handler, code, words) => {
  const sent = sendChange('/x', await peerWith(handler), { mayWait: () => false });

  await expect(sent).rejects.toMatchObject({ code, message: expect.stringContaining(words) });
});
