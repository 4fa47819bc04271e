import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { bodyStartOf } from './bodyStart.ts';
import { bodySilenceMsMax } from './limits.ts';

test('a body that pauses for too long gets 408', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    vi.useRealTimers();
    server.close().closeAllConnections();
  });

  const upload = request({ host: '127.0.0.1', port: server.address().port, method: 'POST' });
  upload.on('error', () => undefined).setHeader('content-length', 3);
  upload.flushHeaders();
  const [incoming, response] = await once(server, 'request');

  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const waiting = bodyStartOf(response, 3);
  for (const part of ['a', 'b']) {
    vi.advanceTimersByTime(bodySilenceMsMax - 1);
    upload.write(part);
    await once(incoming, 'readable');
  }
  expect(response.headersSent).toBe(false);

  vi.advanceTimersByTime(bodySilenceMsMax);
  await waiting;
  expect((await once(upload, 'response'))[0].statusCode).toBe(408);
});
