import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { readme } from '../fixtures/checkout.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { startWorld } from '../manual/tutorialWorld.ts';

/* New servers and the two commands of the README, without a setting. What do visitors and other applications reach? */

/** It tells its port and its process, and requests a URL with a host name for its client. */
const server = `
const http = require('node:http');

http.createServer((request, response) => {
  const query = new URL(request.url, 'http://own').searchParams;
  if (!query.has('url')) return response.end(process.env.PORT);

  const sent = http.get(query.get('url'), { headers: { host: query.get('host') }, agent: false, timeout: 5000 });
  sent.on('response', (other) => response.end(String(other.resume().statusCode)));
  sent.on('timeout', () => sent.destroy());
  sent.on('error', ({ code }) => response.end(code));
}).listen(process.env.PORT);`;

const login = 'ann:$$apr1$$Qx7.tR2a$$0cyjA5i2UrS236mXkaJo91';
const projects = {
  'shop/server.js': server,
  'tool/server.js': server,
  'wiki/index.html': 'page',
  'wiki/recovery.json': '{ "format": "selfman recovery 1" }',
  'wiki/compose.yaml': `services:
  web:
    image: busybox
    expose: [80]
    volumes: ['.:/www:ro']
    networks: [front]
    labels:
      - traefik.http.routers.wiki.rule=Host(\`wiki.example.org\`)
      - traefik.http.routers.wiki.middlewares=team
      - traefik.http.middlewares.team.basicauth.users=${login}
  back: { image: busybox, networks: [back] }
networks: { front: {}, back: {} }`,
};

test('with the commands of the README, only domains are public, and applications are apart', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest({ hasVisitors: true });
  for (const { namespace } of bed.machines) admitPort(namespace, 80);

  const world = await startWorld(bed);
  const registry = await new Registry(bed).start();
  await registry.push(await testImage('busybox'), 'busybox');

  const { laptop, server, mirrorOptions } = await serversForTest(bed, ['a', 'b', 'c']);
  for (const name of 'abc')
    writeFiles(server(name).root, {
      'etc/acme.pem': readFileSync(world.authorityFile, 'utf8'),
      [`etc/systemd/system/selfman-${name}.service.d/acme.conf`]:
        '[Service]\nEnvironment=NODE_EXTRA_CA_CERTS=/etc/acme.pem\n',
      'etc/containers/registries.conf.d/hub.conf': `[[registry]]\nprefix = "docker.io"\nlocation = "${registry.address}"\ninsecure = true`,
    });

  const add = `${readme('selfman machine add')} ${mirrorOptions} --acme-directory ${world.directory}`;
  expect(await laptop.run(add, addMsMax)).toContain('accept the terms');

  writeFiles(laptop.home, projects);
  const deploy = (folder: string, line: string) => laptop.run(`env --chdir ${folder} ${line}`, addMsMax);
  const withDomain = readme('selfman deploy --domain').replace(/ *#.*/, '');
  await deploy('shop', withDomain);
  expect(await deploy('tool', 'selfman deploy')).toContain('works only on the servers');

  const ofWiki = withDomain.replace('shop', 'wiki');
  await expect(deploy('wiki', ofWiki)).rejects.toThrow('add --compose');
  await deploy('wiki', `${ofWiki} --compose`);

  // From outside.
  const curl = (url: string, options = '', { address } = bed.first) => {
    const trust = `--cacert ${join(bed.clients.home, 'root.pem')} --connect-to ::${address}:`;
    return laptop.run(`curl --silent --show-error ${trust} ${options} ${shellWord(url)}`);
  };
  const statusOf = (url: string) => curl(url, "--output /dev/null --write-out '%{http_code}'");

  for (const app of ['shop', 'wiki'])
    await eventually(async () => expect(await statusOf(`http://${app}.example.org/`)).toBe('308'), 120_000);
  expect(await statusOf('https://wiki.example.org/')).toBe('401');

  for (const host of ['tool.localhost', 'tool.example.org', 'tool', 'shop.localhost', 'shop.example.com'])
    expect(await statusOf(`http://${host}/`), host).toBe('404');

  const ports = await Promise.all(
    bed.machines.map((one) => eventually(() => curl('https://shop.example.org/', '', one))),
  );
  expect(new Set(ports).size, 'instances').toBe(1);

  // From a server, and from other applications.
  const onServer = `node -e "require('http').get('http://127.0.0.1', { headers: { host: 'tool.localhost' } }).on('response', (r) => r.pipe(process.stdout))"`;
  const toolPort = await laptop.on('a', `PATH=/opt/selfman/node/bin:$PATH ${onServer}`);
  expect(toolPort).toMatch(/^\d+$/);

  const fromShop = (url: string, host = 'tool.localhost') =>
    curl(`https://shop.example.org/?${new URLSearchParams({ url, host })}`);
  expect(await fromShop('http://127.0.0.1/', 'wiki.example.org')).toBe('308');
  expect(await fromShop('http://127.0.0.1/')).toBe('403');
  for (const { address } of bed.machines) {
    expect(await fromShop(`http://${address}/`)).toBe('404');
    expect(await fromShop(`http://${address}:${toolPort}/`)).toMatch(/^ECONN/);
  }
  for (const url of [`http://127.0.0.1:${toolPort}/`, 'http://127.0.0.1:8401/status', 'http://169.254.169.254/'])
    expect(await fromShop(url), url).toMatch(/^ECONN/);

  const inWiki = (line: string) => laptop.run(`selfman exec wiki.web sh -c ${shellWord(line)} < /dev/null`);
  expect(await inWiki('ls /www')).not.toContain('recovery.json');
  expect(await inWiki('wget -qT 5 -O /dev/null http://back/ 2>&1 || echo refused')).toContain('refused');
});
