import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';

/** The hash of the password `grün:tee`. */
const hash = '$2y$05$abcdefghijklmnopqrstuuDsb8u2.M3Dg5e4uYYnE3zd1spQBb8Ba';
const patience = { timeout: 30_000, interval: 200 };

const file = `
services:
  web:
    command: node web.js
    instances: 1
    basic_auth: { alice: { secret: DOOR }, bob: "${hash}" }
  docs: { static: ./public, path: /docs, instances: 1, basic_auth: { alice: { secret: DOOR } } }
  front: { command: node front.js, path: /front, instances: 1, depends_on: [web] }
`;

const files = {
  'selfman.yaml': file,
  'web.js': `require('http').createServer((request, response) => {
    if (request.url === '/fail') console.log('Error: no paper');
    response.statusCode = request.url === '/fail' ? 500 : 200;
    response.end('web ' + process.env.DOOR + ' ' + request.headers.authorization);
  }).listen(process.env.PORT);`,
  'front.js': `require('http').createServer(async (request, response) => {
    response.end(request.url === '/front/web' ? await (await fetch(process.env.WEB_URL)).text() : 'front');
  }).listen(process.env.PORT);`,
  'public/index.html': 'docs',
};

let apps: HostedApps;
let ingresses: readonly string[];

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.selfmanWith('hush', 'secrets', 'set', 'shop', 'DOOR');
  await apps.deploy('shop', files);
  ingresses = (await apps.app('shop'))!.ingresses.map(({ address }) => address);
});
afterAll(() => apps?.stop());

async function visit(ingress: string, path: string, auth?: string) {
  const [host, port] = ingress.split(':');
  const sent = get({ host, port, path, auth, headers: { host: 'shop.localhost' } });
  const [response] = (await once(sent, 'response')) as [IncomingMessage];

  return { status: response.statusCode, id: String(response.headers['x-request-id']), text: await text(response) };
}

test('every peer asks for the password, and neither instances nor reports get it', async () => {
  const web = { status: 200, text: 'web undefined undefined' };

  for (const ingress of ingresses) {
    await expect.poll(() => visit(ingress, '/', 'alice:hush'), patience).toMatchObject(web);
    expect(await visit(ingress, '/', 'bob:grün:tee')).toMatchObject(web);
    expect(await visit(ingress, '/front/web')).toMatchObject(web);
    expect(await visit(ingress, '/docs/', 'alice:hush')).toMatchObject({ text: 'docs' });

    for (const path of ['/', '/docs/']) expect(await visit(ingress, path)).toMatchObject({ status: 401 });
    expect(await visit(ingress, '/front/../docs/')).toMatchObject({ status: 400 });
  }

  expect(await apps.selfman('apps', '--json')).not.toMatch(/hush|abcdefghijklmnop/);
});

test('the id of a failed request leads to its instance and its lines, from every peer', async () => {
  const instance = (await apps.app('shop'))!.instances.find(({ service }) => service === 'web')!;
  const failures = await Promise.all(ingresses.map((ingress) => visit(ingress, '/fail', 'alice:hush')));

  const found = () => apps.selfman('logs', 'shop.requests', '--grep', ' 500 ');
  for (const { id } of failures)
    await expect.poll(found, patience).toMatch(new RegExp(`instance=${instance.id} .*id=${id} `));

  expect(await apps.selfman('logs', 'shop', '--request', failures[0]!.id)).toContain(
    `${instance.id} ${instance.peer}  Error: no paper`,
  );
});

test('one service restarts, and the others go on', async () => {
  const idsOf = async (...services: string[]) =>
    (await apps.app('shop'))!.instances.flatMap(({ id, service }) => (services.includes(service) ? id : [])).sort();
  const [front] = await idsOf('front');
  const others = await idsOf('web', 'docs');

  await expect(apps.selfman('apps', 'restart', 'shop.nope')).rejects.toThrow('no service nope');
  await apps.selfman('apps', 'restart', 'shop', 'front');

  await expect.poll(() => idsOf('front'), patience).not.toContain(front);
  expect(await idsOf('front')).toHaveLength(1);
  expect(await idsOf('web', 'docs')).toEqual(others);
});

test('the report has the memory of each service', async () => {
  const memory = async () => (await apps.app('shop'))!.services.find(({ name }) => name === 'web')!.memoryBytes ?? 0;

  await expect.poll(memory, patience).toBeGreaterThan(1_000_000);
});
