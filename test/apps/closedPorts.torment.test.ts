import { expect, test } from 'vitest';
import { processWith } from '../../src/apps/runner/machine/processTable.ts';
import { visit } from '../fixtures/containers/https.ts';
import { deployFiles, runIn, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';

/** Serves on all addresses. Its page lists the datagrams that it has got. */
const server = `const got = [];
const udp = require('dgram').createSocket('udp6').bind(5000);
udp.on('message', (text, from) => { got.push(String(text)); udp.send(text, from.port, from.address); });
for (const port of [process.env.PORT, 5000]) require('http').createServer((_, out) => out.end(got.join())).listen(port);`;

/** Prints the protocols by which a host answers. The pause lets the firewall list the port of the client. */
const client = `const [host, pauseMs = 0] = process.argv.slice(2);
const answers = [];
const end = () => { console.log(answers.sort().join()); process.exit(); };
const note = (name) => answers.push(name) === 2 && end();
const udp = require('dgram').createSocket(host.includes(':') ? 'udp6' : 'udp4').bind().on('message', () => note('udp'));
setTimeout(() => {
  udp.send('hello', 5000, host);
  require('net').connect(5000, host, () => note('tcp')).on('error', () => undefined);
  setTimeout(end, 2000);
}, pauseMs);`;

const files = {
  'selfman.yaml': 'services: { web: { command: node server.js, instances: 1 } }',
  'server.js': server,
  'client.js': client,
};

test.each([false, true])('JAIL-3: an instance reaches others, and they do not reach it (IPv6: %s)', async (isIpv6) => {
  const bed = bedForTest({ machines: 2, isOpen: true, isIpv6, hasVisitors: true });
  const [a, b] = bed.machines;
  const answersOfA = async () => (await b.run(`node client.js ${a.address}`)).trim();
  const ownRules = await a.run('nft list ruleset');

  writeFiles(b.home, files);
  b.spawn('env PORT=5001 node server.js');
  await bed.startSystem(undefined, 1);
  await deployFiles(a, 'shop', files, '--domain shop.test');

  expect(await runIn(a, 'shop', 'web', `node client.js ${b.address} 1500`)).toBe('tcp,udp');
  expect(await answersOfA()).toBe('');
  expect(await a.run('nft list table inet firewall')).toBe(ownRules);

  const nft = [...processesIn(a.namespace)].find((pid) => processWith(pid)?.name === 'nft');
  process.kill(nft, 'SIGKILL');
  await eventually(async () => expect(await a.run('nft list ruleset')).toContain('elements = { 5000 }'));
  await a.run('nft flush ruleset');

  expect(await answersOfA()).toBe('');
  expect(await visit(a, 'http://shop.test/')).toBe('');

  // In this namespace each SYN now gets a cookie, as with a full listen queue. Earlier attempts must not close the port.
  await a.run('sysctl net.ipv4.tcp_syncookies=2');
  await eventually(async () => expect(await a.run('nft list ruleset')).not.toMatch(/5000 timeout|5000 expires/));
  expect(await answersOfA()).toBe('');

  await a.stopPeer();
  await eventually(async () => expect(await a.run('nft list ruleset')).toBe(''));
});

test('a peer that cannot close ports names them, until it can', async () => {
  const bed = bedForTest({ machines: 1, isOpen: true });
  const { first } = bed;
  const status = () => first.selfman('status');

  await bed.startSystem();
  writeFiles(first.home, { 'bin/nft': '#!/bin/sh\necho "Error: no support"' });

  expect(await deployFiles(first, 'shop', files, '2>&1')).toMatch(/listens for other machines at .*UDP 5000.*HOST/);
  await eventually(async () => expect(await status()).toMatch(/Peer a cannot close the ports.*no support/));
  await eventually(async () => expect(await status()).toMatch(/web.1 of shop on a listens .*TCP 5000/));

  await first.run('rm bin/nft');
  await eventually(async () => expect(await status()).not.toMatch(/cannot close|listens/));
});

test('JAIL-2: without ID-mapped mounts the kernel settings stay read-only, and the status warns', async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;

  await bed.startSystem();
  await first.stopPeer();
  first.wrapper = `sh -c 'mkdir -p a/apps/releases; mount -t ramfs none a/apps/releases; exec "$@"' sh`;
  await first.startPeer();
  await deployFiles(first, 'shop', files);

  expect(await runIn(first, 'shop', 'web', 'find /proc/sys /proc/sysrq-trigger -writable 2>/dev/null; echo end')).toBe(
    'end',
  );
  await eventually(async () => expect(await first.selfman('status')).toMatch(/runs applications as root.*ID-mapped/));
});
