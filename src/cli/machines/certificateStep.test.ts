import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { certificateStep } from './certificateStep.ts';

test.each([
  ['unset', [], true],
  ['unset', [{ name: 'shop' }], false],
  ['off', [], false],
  ['on', [], false],
])('a laptop without a login, orders %s and the applications %j: changes %s', async (orders, apps, changes) => {
  const methods = [];
  await using peer = createServer(({ method, url }, response) => {
    methods.push(method);
    response.setHeader('content-type', 'application/json').end(JSON.stringify(url === '/apps' ? apps : orders));
  }).listen(0, '127.0.0.1');
  await once(peer, 'listening');

  const step = await certificateStep({ hasLogin: false, flags: { http: [`127.0.0.1:${peer.address().port}`] } }, {});
  await step.run();

  expect(methods.some((method) => method !== 'GET')).toBe(changes);
});
