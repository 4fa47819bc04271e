import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../fixtures/checkout.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { configure } from '../fixtures/testBed/namespaceShell.ts';

/** It starts a real peer for each contact, from its first moment on, and serves what those print. */
const intruder = (contacts) => `
import { execSync, spawn } from 'node:child_process';
import { createServer } from 'node:http';
import { networkInterfaces } from 'node:os';

execSync('tar xzf selfman.bin -C /tmp');
const outputs = ${JSON.stringify(contacts)}.map((contact, i) => {
  const ports = ['--listen', networkInterfaces().eth0[0].address + ':0', '--redis', '127.0.0.1:0', '--http', '127.0.0.1:0'];
  const words = ['start', '--name', 'intruder' + i, '--data', '/tmp/peer' + i, '--insecure', '--join', contact];
  const peer = spawn('node', ['/tmp/bin/selfman.js', ...words, ...ports]);

  const output = [];
  for (const stream of [peer.stdout, peer.stderr]) stream.on('data', (chunk) => output.push(chunk));
  return output;
});
createServer((_, response) => response.end(JSON.stringify(outputs.map((all) => all.join(''))))).listen(process.env.PORT);`;

const startLine = ({ name, host }, more = '') =>
  `selfman start --name ${name} --data ./a --listen ${host}:7401 --insecure ${more}`;
const namesIn = async (machine) =>
  (await machine.status()).peers
    .filter(({ status }) => status === 'alive')
    .map(({ name }) => name)
    .sort();

async function deployIntruder(machine, contacts) {
  writeFiles(join(machine.home, 'app'), {
    'selfman.yaml': 'services: { web: { command: node web.mjs, instances: 2, memory: 2 GB, local_ports: [all] } }',
    'web.mjs': intruder(contacts),
  });

  const dependencies = await machine.run(`npm ls --prefix ${root} --omit dev --all --parseable`);
  const packages = dependencies
    .trim()
    .split('\n')
    .slice(1)
    .map((path) => path.slice(root.length + 1));
  await machine.run(`tar czf app/selfman.bin -C ${root} --exclude '*.map' bin dist package.json ${packages.join(' ')}`);
  await machine.selfman('deploy ./app');
}

test('without TLS an application cannot join, and other machines and peers still can', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 4 });
  const [a, b, c, d] = bed.machines;
  await bed.linkProgram();
  await a.startPeer(startLine(a, '--new'));
  for (const machine of [b, c]) await machine.startPeer(startLine(machine, `--join ${a.host}:7401`));
  await a.selfman('status --wait');

  // Peer c misses the making of the key, and is then needed for a majority.
  await c.stopPeer();
  await deployIntruder(
    a,
    [a, b].map(({ host }) => `${host}:7401`),
  );
  await eventually(async () => {
    const outputs = JSON.parse(await a.request('app', '/'));
    expect(outputs).toEqual([a, b].map(() => expect.stringContaining('applications run at this address')));
  });
  expect(await namesIn(a)).toEqual(['a', 'b']);

  await b.stopPeer('SIGKILL');
  await c.startPeer(startLine(c));
  await b.startPeer(startLine(b));

  // Another machine needs nothing but an address.
  await d.startPeer(startLine(d, `--join ${b.host}:7401`));
  await eventually(async () => expect(await namesIn(d)).toEqual(['a', 'b', 'c', 'd']));
  await a.selfman('redis set kept yes');

  // So does a machine that ran applications and has lost its folder.
  await a.stopPeer('SIGKILL');
  await a.run('rm -r a');
  await a.startPeer(startLine(a, `--join ${b.host}:7401`));
  expect(await a.selfman('redis get kept')).toContain('yes');
  expect(await namesIn(a)).toEqual(['a', 'b', 'c', 'd']);
});

/** Prints the verdict on a request for the key: ask.cjs FROM TO. */
const asker = `const [localAddress, host] = process.argv.slice(2);
const socket = require('net').connect({ localAddress, host, port: 7401 });
socket.on('data', (line) => console.log(JSON.parse(line).verdict)).write('SELFMAN/1 key\\n');`;

test('no address of a machine with applications gets the key, not even while its peer stalls', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 3, isOpen: true });
  const [a, b, c] = bed.machines;
  await bed.linkProgram();
  await a.startPeer(startLine(a, '--new'));
  for (const machine of [b, c]) await machine.startPeer(startLine(machine, `--join ${a.host}:7401`));
  await a.selfman('status --wait');

  writeFiles(join(a.home, 'app'), { 'selfman.yaml': 'services: { work: { command: sleep 900, instances: 3 } }' });
  await a.selfman('deploy ./app');
  writeFiles(b.home, { 'ask.cjs': asker });
  const verdictOf = async (from, { host }) => (await b.run(`node ask.cjs ${from} ${host}`)).trim();

  // No list of interfaces shows the address of a bridge that is down.
  await b.run('ip link add idle type bridge');
  await b.run('ip address add 198.51.100.1/32 dev idle');
  configure(bed.network.hub, [`ip route add 198.51.100.1 via ${b.host}`]);
  for (const peer of [a, b]) expect(await verdictOf('198.51.100.1', peer)).toBe('refused');

  const { processId } = (await b.status()).self;
  process.kill(processId, 'SIGSTOP');
  const verdicts = new Set();
  for (const endMs = Date.now() + 40_000; Date.now() < endMs;) verdicts.add(await verdictOf(b.host, a));
  process.kill(processId, 'SIGCONT');
  expect([...verdicts]).toEqual(['refused']);

  // In a young system no checkpoint names the other peers yet. A start without the option must still not add TLS.
  for (const machine of [a, c]) await machine.stopPeer('SIGKILL');
  for (const machine of [a, c]) await expect(machine.selfman('start')).rejects.toThrow('several peers without TLS');
});
