import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { PieceWriter } from '../../src/management/backup/index.ts';
import { ask, HostedApps, program } from '../fixtures/peers/hostedApps.ts';
import { outcomeOf, portOf } from '../fixtures/peers/processes.ts';

const soon = { timeout: 30_000 };
const keyFileOf = ({ data }) => join(data, 'peer-key.json');

/** At its start it sends a frame to each peer, asks each for the key, and tries the folders that they name. */
const intruder = (addresses) => `
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { once } from 'node:events';

async function send(address, bytes) {
  const socket = connect(address.split(':')[1], '127.0.0.1');
  socket.write(bytes);
  return String(await once(socket, 'data'));
}
function canRead(folder) {
  try {
    return readFileSync(folder + '/peer-key.json').length > 0;
  } catch {
    return false;
  }
}
const results = await Promise.all(${JSON.stringify(addresses)}.map(async (address) => {
  const reply = await send(address, Buffer.of(1, 0, 0, 0, 0));
  const { verdict, key, folders } = JSON.parse(await send(address, 'SELFMAN/1 key\\n'));
  return { reply, verdict, key, readable: folders.filter(canRead) };
}));
createServer((_, response) => response.end(JSON.stringify(results))).listen(process.env.PORT);`;

let apps: HostedApps;
let hadKeyBefore: boolean;

beforeAll(async () => {
  apps = await HostedApps.start();
  const { peers } = apps.processes;
  hadKeyBefore = peers.map(keyFileOf).some(existsSync);

  // Without this grant the firewall would refuse it before a peer can.
  const ports = peers.map(({ address }) => portOf(address)).join(', ');
  await apps.deploy('intruder', {
    'selfman.yaml': `services: { web: { command: node web.mjs, instances: 1, local_ports: [${ports}] } }`,
    'web.mjs': intruder(peers.map(({ address }) => address)),
  });
});
afterAll(() => apps.stop());

test('a system without applications has no peer key', () => {
  expect(hadKeyBefore).toBe(false);
});

test('KEY-5: from the first moment of the first application, no peer admits it or gives it the key', async () => {
  const results = JSON.parse(await ask(await apps.ingress('intruder'), 'intruder'));

  const refusal = { reply: 'SELFMAN/1 key required\n', verdict: 'refused', readable: [] };
  expect(results).toEqual([refusal, refusal, refusal]);
});

test('no backup has the key', async () => {
  const [peer] = apps.processes.peers;
  const { key } = JSON.parse(readFileSync(keyFileOf(peer), 'utf8'));
  const { reservedCell } = await peer.status();
  const records = await (await fetch(`http://${peer.http}/backup?cell=${reservedCell.cell}`)).text();

  expect(records).toContain('app/intruder');
  expect(records).not.toContain(key);
});

test('restoring an application needs the deploy key, and the command has it', async () => {
  const { peers, folder } = apps.processes;
  const value = Buffer.from(JSON.stringify({ name: 'copy', releases: [] }));
  const body = Buffer.from(new PieceWriter().write({ kind: 'records', records: [{ name: 'app/copy', value }] }));

  const response = await fetch(`http://${peers[0].http}/records`, { method: 'PUT', body });
  expect(response.status).toBe(403);

  await apps.selfman('backup', join(folder, 'all.backup'));
  await apps.selfman('restore', join(folder, 'all.backup'), '--with-system', '--into-filled');
  expect(await apps.app('copy')).toBeUndefined();
});

test('another peer of the same user joins without being given the key, and stores it', async () => {
  const peer = await apps.processes.startPeer('d');

  await expect.poll(() => existsSync(keyFileOf(peer)), soon).toBe(true);
  expect(peer.said).not.toMatch(/peer.key/);
});

test('a peer that sees no folder says what to do, and joins when the file is copied', async () => {
  const { peers, folder } = apps.processes;
  const data = join(mkdtempSync(join(tmpdir(), 'selfman-e2e-')), 'e');
  const ports = ['--listen', '--redis', '--http'].flatMap((option) => [option, '127.0.0.1:0']);
  const start = [program, 'start', '--name', 'e', '--data', data, '--join', peers[0].address, ...ports];

  const hiding = ['--die-with-parent', '--dev-bind', '/', '/', '--tmpfs', folder];
  const newcomer = spawn('bwrap', [...hiding, process.execPath, ...start]);
  onTestFinished(async () => {
    newcomer.kill();
    await once(newcomer, 'close');
    rmSync(dirname(data), { recursive: true, maxRetries: 5 });
  });

  let said = '';
  for (const stream of [newcomer.stdout, newcomer.stderr]) stream.on('data', (chunk) => (said += chunk));
  await expect.poll(() => said, soon).toContain(`copy peer-key.json from the folder of any peer to ${data}`);

  copyFileSync(keyFileOf(peers[0]), keyFileOf({ data }));
  await expect.poll(() => said, soon).toContain('Peer e is ready');
});

test('a damaged file stops the start with advice', async () => {
  const data = join(apps.processes.folder, 'f');
  mkdirSync(data);
  writeFileSync(keyFileOf({ data }), '{');

  const { code, errors } = await outcomeOf(process.execPath, [program, 'start', '--name', 'f', '--data', data]);
  expect(errors).toContain('peer-key.json is damaged: replace it by the file of another peer, or remove it');
  expect(code).toBe(2);
});
