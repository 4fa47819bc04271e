import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { dialLocalPort, LocalPort } from './localPort.ts';

test('only a client with the secret is served, with its note and its first bytes', async () => {
  const notes = [];
  const port = new LocalPort((socket, note) => {
    notes.push(note);
    socket.pipe(socket);
  });
  onTestFinished(() => port.close());
  const address = await port.open();

  const stranger = dialLocalPort({ ...address, secret: '0'.repeat(address.secret.length) }, 'stranger');
  await once(stranger.resume(), 'end');
  stranger.destroy();

  expect(await text(dialLocalPort(address, { app: 'a\nb' }).end('first\nsecond'))).toBe('first\nsecond');
  expect(notes).toEqual([{ app: 'a\nb' }]);
});
