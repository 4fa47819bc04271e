import { beforeAll, expect, test } from 'vitest';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';

/* One root peer without passwords. The test starts every server that an application tries, within the test bed. */

const bed = bedForFile({ machines: 2, isOpen: true });
const linkLocal = '169.254.7.7';

/** Prints whether each `HOST:PORT` accepts a connection. It opens the port 7001 itself, just before. */
const probe = `const { connect, createServer } = require('net');
const reach = (at) => new Promise((done) => {
  const [, host, port] = /(.*):(\\d+)/.exec(at);
  connect(port, host, () => done('open')).on('error', () => done('closed'));
});
createServer().listen(7001, async () => {
  console.log('reached:', ...(await Promise.all(process.argv.slice(2).map(reach))));
  process.exit();
});`;

/** Prints the replies of its store to a client without a login, and to one with it. */
const storeProbe = `const { hostname, port, username, password } = new URL(process.env.REDIS_URL);
const socket = require('net').connect(port, hostname);
socket.write('KEYS *\\r\\nAUTH ' + username + ' ' + password + '\\r\\nKEYS *\\r\\nQUIT\\r\\n');
socket.pipe(process.stdout);`;

const web = { command: 'busybox httpd -p 7002; exec busybox httpd -f -p $PORT' };
const files = { 'probe.cjs': probe, 'store.cjs': storeProbe, 'index.html': 'hello' };

const deploy = (app, file) => deployFiles(bed.first, app, { ...files, 'selfman.yaml': JSON.stringify(file) });
const reached = (output: string) => /^reached: (.*)/m.exec(output)?.[1]?.split(' ');
const reach = async (app, ...targets) =>
  reached(await bed.first.selfman(`run ${app} -- node probe.cjs ${targets.join(' ')} < /dev/null`));

beforeAll(async () => {
  const [a, b] = bed.machines;
  await bed.linkProgram();
  await a.startPeer('selfman start --name a --data ./a');

  await a.clients.run(`ip address add ${linkLocal}/32 dev lo`);
  for (const place of [a, b, a.clients]) place.spawn('busybox httpd -f -p 3306');
  await eventually(() => a.run(`curl --silent http://${linkLocal}:3306 http://127.0.0.1:3306`));

  const queue = { command: 'exec busybox httpd -f -p $PORT', tcp: [1883] };
  await deploy('shop', { services: { web: { ...web, depends_on: ['cache'] }, queue, cache: { store: 'redis' } } });
}, testMsMax);

test('JAIL-4: a process reaches its own ports, the ingress, published ports and the outside', async () => {
  const own = ['127.0.0.1:7001', '::1:7001', `${bed.first.host}:7002`];
  const shared = ['127.0.0.1:80', `${bed.first.host}:1883`, `${bed.machine('b').host}:3306`];

  expect(await reach('shop', ...own, ...shared)).toEqual(Array(6).fill('open'));
});

test('JAIL-4: builds and commands reach no other application, no port of the peer or the machine, and no link-local address', async () => {
  const ofPeer = ['127.0.0.1:6401', '127.0.0.1:7401', '127.0.0.1:8401'];
  const others = ['127.0.0.1:7002', '::1:7002', `${bed.first.host}:3306`, '0.0.0.0:3306', `${linkLocal}:3306`];
  const targets = [...ofPeer, ...others];
  const closed = targets.map(() => 'closed');

  const services = { web: { command: 'exec busybox httpd -f -p $PORT' } };
  expect(reached(await deploy('blog', { build: `node probe.cjs ${targets.join(' ')}`, services }))).toEqual(closed);
  expect(await reach('blog', ...targets)).toEqual(closed);
});

test('JAIL-4: the port of a process is closed at the address by which containers reach the machine', async () => {
  const get = (host: string) => bed.first.run(`curl --silent --connect-timeout 1 http://${host}:7002`);

  expect(await get('127.0.0.1')).toBe('hello');
  await expect(get(bed.first.host)).rejects.toThrow('ended with 28');
});

test('JAIL-4: the address of a store leads to no other keys', async () => {
  await bed.first.selfman('redis SET foreign 1');

  const replies = await bed.first.selfman('run shop -- node store.cjs < /dev/null');
  expect(replies).toMatch(/^-NOAUTH.*\r\n\+OK\r\n\*0\r\n/);
});

test('local_ports opens only what it names, and the status shows a grant of all ports', async () => {
  const targets = ['127.0.0.1:3306', `${linkLocal}:3306`, '127.0.0.1:8401'];
  const grant = (...ports) =>
    deploy('tool', { services: { web: { command: 'exec busybox httpd -f -p $PORT', local_ports: ports } } });

  await grant('all');
  expect(await reach('tool', ...targets)).toEqual(['open', 'open', 'open']);
  await expect.poll(() => bed.first.selfman('status --json'), { timeout: 30_000 }).toContain('local-ports/tool');

  await grant(3306, 'link-local');
  expect(await reach('tool', ...targets)).toEqual(['open', 'open', 'closed']);
});
