import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { auditShownMax } from '../../management/httpApi/index.ts';
import { readEntries } from './audit.ts';

const trail = Array.from({ length: 1_200 }, (_, i) => ({ number: 1_200 - i }));

test.each([500, 501, 1_100, 5_000])('a limit of %i returns each of the newest entries once', async (limit) => {
  const server = createServer((request, response) => {
    const query = new URLSearchParams(request.url!.split('?')[1]);
    const older = trail.filter(({ number }) => !query.has('before') || number < Number(query.get('before')));

    response.end(JSON.stringify(older.slice(0, Math.min(Number(query.get('limit')), auditShownMax))));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const http = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await readEntries({ http, data: '/no such folder', limit })).toEqual(trail.slice(0, limit));
});
