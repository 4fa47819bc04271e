import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { CheckRules } from '../../hosting/index.ts';
import { HealthProbe } from './healthProbe.ts';

const strict = { domains: ['example.org', 'shop.example.org'], isExplicit: true, isStrict: true };

/** A program that answers with `named` under the names that begin with shop, and with `other` under all others. */
async function probeOf(statuses: { named: number; other: number }, rules: Partial<CheckRules>): Promise<HealthProbe> {
  const server = createServer(({ headers }, response) =>
    response.writeHead(headers.host!.startsWith('shop.') ? statuses.named : statuses.other).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  const { port } = server.address() as AddressInfo;
  return new HealthProbe({ app: 'shop', path: '/healthz', port, rules: { ...strict, ...rules } });
}

test.each([
  ['works under its domain', 200, 400, {}, true],
  ['is broken under its domain', 500, 400, {}, false],
  ['is broken under its domain, at the default path', 500, 400, { isExplicit: false }, false],
  ['is broken under its default name', 500, 400, { domains: [] }, false],
  ['lacks the path of its check', 404, 404, {}, false],
  ['refuses its own domains', 400, 400, {}, false],
  ['lacks the default path', 404, 404, { isExplicit: false }, true],
  ['wants a login', 401, 401, {}, true],
  ['hides the path from visitors', 404, 200, { domains: ['shop.example.org'] }, true],
  ['accepts only a name that its file does not list', 400, 400, { domains: [] }, true],
])('a program that %s', async (_name, named, other, rules, passesAsNew) => {
  const fresh = await probeOf({ named, other }, rules);
  expect((await fresh.check()).isReady).toBe(passesAsNew);

  const served = await probeOf({ named, other }, { ...rules, isStrict: false });
  expect([await served.check(), await served.check()]).toMatchObject([{ isReady: true }, { isReady: true }]);
});

test.each([true, false])('a later error under the domain counts only at an explicit check: %s', async (isExplicit) => {
  const statuses = { named: 200, other: 400 };
  const probe = await probeOf(statuses, { isExplicit });
  await probe.check();

  statuses.named = 404;
  expect((await probe.check()).isReady).toBe(true);

  statuses.named = 500;
  expect((await probe.check()).isReady).toBe(!isExplicit);
});

test('an implied check keeps its session, and tries another path if its own gets no response', async () => {
  const cookies: unknown[] = [];
  const server = createServer(({ url, headers }, response) => {
    if (url === '/' && cookies.push(headers.cookie) > 3) response.destroy();
    else response.setHeader('set-cookie', ['session=7; HttpOnly', `large=${'x'.repeat(2_000)}`]).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  const probe = new HealthProbe({ app: 'shop', path: '/', port: (server.address() as AddressInfo).port });
  for (let i = 0; i < 3; i++) await probe.check();

  expect(cookies.at(-1)).toBe('session=7');
  expect([(await probe.check()).isReady, await probe.isAnswering()]).toEqual([false, true]);
});
