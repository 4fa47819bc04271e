import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { checkHost, lastLiveInstance } from '../../../../test/fixtures/rigs/checkHost.ts';
import { Guard } from '../machine/guard.ts';
import { freePort } from '../machine/ports.ts';
import { ProcessGroup } from '../machine/processGroup.ts';
import { runHealthChecks } from './healthCheck.ts';

const host = checkHost();
const explicit = { domains: [], isExplicit: true, isStrict: false };
const program = `
const server = require('node:http').createServer((request, response) => response.end('ready', () => server.close()));
server.listen(process.env.PORT, '127.0.0.1');
setInterval(() => 0, 1000);`;

test('an instance that stops responding to its explicit check has failed, although its process runs', async () => {
  const folder = mkdtempSync(`${tmpdir()}/selfman-ready-`);
  const port = await freePort();
  const launch = { words: [process.execPath, '-e', program], uid: undefined };
  const group = new ProcessGroup(launch, { cwd: folder, env: { PORT: `${port}` } }, new Guard(folder), () => undefined);
  const told: string[] = [];
  const failure = await runHealthChecks(
    { path: '/', port, group, host, rules: explicit, startMsMax: 60_000, hungMsMax: 1_000 },
    (isReady) => told.push(`${isReady}`),
  );
  expect([failure, told[0], group.hasEnded]).toEqual(['it did not answer / for 1 s', 'true', false]);
  await group.end(0);
  rmSync(folder, { recursive: true });
});

test('the error for a slow start names the setting that extends the timeout', async () => {
  const folder = mkdtempSync(`${tmpdir()}/selfman-ready-`);
  const launch = { words: ['/bin/sleep', '600'], uid: undefined };
  const group = new ProcessGroup(launch, { cwd: folder, env: {} }, new Guard(folder), () => undefined);
  const check = { path: '/', port: await freePort(), group, host, startMsMax: 100, hungMsMax: 1_000 };
  expect(await runHealthChecks(check, () => undefined)).toMatch(/within 0.1 s.* set start_timeout/);

  const third = { ...check, host: checkHost({ lateStarts: 2 }) };
  expect(await runHealthChecks(third, () => undefined)).toContain('within 0.4 s');
  await group.end(0);
  rmSync(folder, { recursive: true });
});

test('a new release fails to start if its explicit check gets status 404', async () => {
  const folder = mkdtempSync(`${tmpdir()}/selfman-ready-`);
  const server = createServer((_request, response) => response.writeHead(404).end());
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');

  const launch = { words: ['/bin/sleep', '600'], uid: undefined };
  const group = new ProcessGroup(launch, { cwd: folder, env: {} }, new Guard(folder), () => undefined);
  const rules = { domains: [], isExplicit: true, isStrict: true };
  const check = { app: 'shop', path: '/healthz', port, rules, group, host, startMsMax: 100, hungMsMax: 1_000 };
  expect(await runHealthChecks(check, () => undefined)).toMatch(/^it answers .healthz with status 404. Set check/);

  server.close();
  await group.end(0);
  rmSync(folder, { recursive: true });
});

test('SLOW-1: the last instance of a live release gets requests after a restart, although its home page fails', async () => {
  const server = createServer((_request, response) => response.writeHead(500).end());
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');

  const group = { hasEnded: false, membersIn: () => [] };
  const check = { app: 'shop', path: '/', port, group, host: checkHost(lastLiveInstance), startMsMax: 0 };
  const result = await new Promise((resolve) => runHealthChecks(check, (...told) => resolve(told)).then(resolve));
  expect(result).toEqual([true, 'it answers / with status 500', '127.0.0.1']);

  group.hasEnded = true;
  server.close();
});
