import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, duringRequests, HostedApps, processesWith } from '../fixtures/peers/hostedApps.ts';
import { until } from '../fixtures/peers/processes.ts';

let apps: HostedApps;
beforeAll(async () => {
  apps = await HostedApps.start();
});
afterAll(() => apps?.stop());

/** A server whose process ends at once when it is told to, also within an answer. */
const server = (handler: string): Readonly<Record<string, string>> => ({
  'shop.js': `require('http').createServer((request, response) => { ${handler} }).listen(process.env.PORT, process.env.HOST);\n`,
  'package.json': '{ "main": "shop.js" }',
});
const good = (text: string) => server(`setTimeout(() => response.end('${text}'), 20);`);

test('a folder with a server runs once after one command, and every peer serves it', async () => {
  expect(await apps.deploy('shop', good('v1'))).toMatch(/v1 is live: http:\/\/shop\.localhost:\d+/);
  const app = (await apps.app('shop'))!;
  expect(app.instances).toHaveLength(1);
  expect(new Set(app.instances.map(({ isolation }) => isolation))).toEqual(new Set(['jail']));
  for (const { address } of app.ingresses) expect(await ask(address, 'shop')).toBe('v1');
  expect(await ask(app.ingresses[0]!.address, 'other')).toBe('status 404');
  expect(await apps.selfman('apps')).toMatch(/shop +v1 +web +1 .* ok/);
});

test('two instances run on two peers', async () => {
  await apps.selfman('scale', 'shop.web=2');

  await until('two ready instances', async () => {
    const ready = (await apps.app('shop'))!.instances.filter(({ state }) => state === 'ready');
    return new Set(ready.map(({ peer }) => peer)).size === 2 || undefined;
  });
  expect(await apps.selfman('apps')).toMatch(/shop +v1 +web +2 .* ok/);
});

test('a good release replaces the old one without a lost request', async () => {
  const ingress = await apps.ingress('shop');
  const seen = await duringRequests(ingress, 'shop', () => apps.deploy('shop', good('v2')));
  expect(Object.keys(seen).sort()).toEqual(['v1', 'v2']);
  expect(await ask(ingress, 'shop')).toBe('v2');
  expect(await apps.selfman('why', 'shop')).toContain('v2 replaces v1, because it was deployed. Done in');
});

test('a release that fails, is slow or listens elsewhere is taken back, and the reason is said', async () => {
  const ingress = await apps.ingress('shop');
  const failing = server('response.statusCode = 500; setTimeout(() => response.end(), 20);');
  const seen = await duringRequests(ingress, 'shop', async () => {
    await expect(apps.deploy('shop', failing)).rejects.toThrow(/v3 was taken back: .* answers \/ with status 500/);
    const afterStart = `if (request.url === '/' && request.headers['x-request-id']) response.statusCode = 500; response.end('v4');`;
    await expect(apps.deploy('shop', server(afterStart))).rejects.toThrow(
      /v4 was taken back: \d+ of \d+ requests failed/,
    );
    const slow = server("setTimeout(() => response.end('slow'), 100);");
    await expect(apps.deploy('shop', slow)).rejects.toThrow(/v5 was taken back: nine of ten answers took up to/);
    const elsewhere = { 'server.js': "require('http').createServer(() => 0).listen(3999);" };
    await expect(apps.deploy('shop', elsewhere)).rejects.toThrow(
      /v6 was taken back: .*listens on port 3999, and not on PORT/,
    );
  });
  const { v2 = 0, slow = 0, 'status 500': failed = 0, ...others } = seen;
  expect(others).toEqual({});
  // A client that fails asks again at once, so their number says more about the machine than about the release.
  expect([v2 > 500, slow > 0, failed < v2 / 10]).toEqual([true, true, true]);
}, 180_000);

test('before a peer stops its instances run elsewhere, and after kill -9 they do soon', async () => {
  const victim = async () => {
    const { instances } = (await apps.app('shop'))!;
    return apps.processes.peers.find(({ name }) => instances.some(({ peer }) => peer === name))!;
  };
  const leaving = await victim();
  const ingress = await apps.ingress('shop', leaving.name);
  expect(Object.keys(await duringRequests(ingress, 'shop', () => leaving.stop()))).toEqual(['v2']);
  await leaving.start();
  const before = processesWith('node shop.js').length;
  const dying = await victim();
  dying.kill();
  await until('two instances on other peers', async () => {
    const found = (await apps.app('shop'))?.instances ?? [];
    return found.filter(({ peer, state }) => state === 'ready' && peer !== dying.name).length === 2 || undefined;
  });
  await until(
    'the end of what the dead peer ran',
    async () => processesWith('node shop.js').length <= before || undefined,
  );
  await dying.start();
});

test('what does not start is said with its last words, and what is removed ends', async () => {
  const bad = { 'server.js': "console.log('no database'); process.exit(3);" };
  await expect(apps.deploy('bad', bad)).rejects.toThrow(/exit code 3, no database\.\nThe peers keep trying/);
  await apps.selfman('apps', 'remove', 'bad');
  await apps.selfman('apps', 'remove', 'shop');
  await until('no instance', async () => processesWith('node shop.js').length === 0 || undefined);
  await apps.selfman('apps', 'remove', 'shop', '--forget');
  await expect(apps.selfman('apps', 'remove', 'shop')).rejects.toThrow(/there is no application shop/);
});

test('who cannot read the folder of a peer cannot change applications', async () => {
  const { http } = apps.processes.peers.find(({ isRunning }) => isRunning)!;
  for (const [method, path] of [
    ['PUT', 'apps/evil'],
    ['POST', 'apps/evil/run?command=true'],
    ['DELETE', 'apps/evil'],
    ['PUT', 'certificates'],
    ['PUT', 'certificates/example.org'],
    ['DELETE', 'certificates/example.org'],
  ]) {
    const response = await fetch(`http://${http}/${path}`, { method: method! });
    expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('Nothing was changed')]);
  }
});
