import { spawn } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { freePort, outcomeOf, Processes, portOf, run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

/* Peers behind mapped ports and tunnels. */

const { Namespaces } = await import(new URL('../../bench/namespaces/network.mjs', import.meta.url).href);
const ends: (() => unknown)[] = [];

afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

/** Forwards a port of this machine, as a tunnel or the NAT of a container does. */
async function forward(from: string, to: string): Promise<void> {
  const server = createServer((near) => {
    const far = connect(Number(portOf(to)), to.split(':')[0]!);
    for (const socket of [near, far])
      socket.on('error', () => undefined).on('close', () => [near, far].map((one) => one.destroy()));
    near.pipe(far).pipe(near);
  });
  await new Promise<void>((resolve) => server.listen(Number(portOf(from)), from.split(':')[0], resolve));
  ends.push(() => server.close());
}

test('a peer behind a mapped port joins with --advertise, and starts again by its folder', async () => {
  const peers = new SecuredPeers();
  ends.push(() => peers.stop());
  await peers.begin(
    'a',
    'start',
    '--secure',
    '--name',
    'a',
    '--data',
    'a',
    '--new',
    ...peers.at(1),
    '--ingress',
    '127.0.0.1:0',
  );
  const inner = `127.0.0.2:${peers.port}`;
  const outer = `127.0.0.3:${await freePort()}`;
  await forward(outer, inner);
  await peers.begin(
    'b',
    'join',
    await peers.invite('a'),
    '--name',
    'b',
    '--data',
    'b',
    ...peers.at(2),
    '--advertise',
    outer,
    '--ingress',
    '127.0.0.1:0',
  );
  await peers.end('b');
  await peers.begin('b', 'start', '--data', 'b');
  expect(await peers.selfman('a', 'status', '--wait')).toMatch(new RegExp(`^b +b +alive .* ${outer} `, 'm'));
  expect(await peers.invite('b')).toContain(`@${outer},`);
});

test('through a tunnel, commands use the named server or fail, although another system runs here at its addresses', async () => {
  const here = await Processes.start(1);
  ends.push(() => here.stop());
  const [local] = here.peers;
  const machines = new Namespaces(1, { prefix: 'selftun', nets: ['10.78.2'] });
  ends.push(() => machines.remove());
  const server = new SecuredPeers((_, words) => machines.command(1, process.execPath, words));
  ends.push(() => server.stop());
  await server.begin(
    's',
    'start',
    '--name',
    'a',
    '--data',
    'a',
    '--new',
    '--insecure',
    '--redis',
    local!.redis,
    '--http',
    local!.http,
  );
  const relay = `require('net').createServer((near) => { const far = require('net').connect(${portOf(local!.http)}, '127.0.0.1');
    for (const socket of [near, far]) socket.on('error', () => near.destroy()); near.pipe(far).pipe(near); }).listen(9000, '10.78.2.1');`;
  const [command, words] = machines.command(1, process.execPath, ['-e', relay]);
  const relaying = spawn(command, words, { stdio: 'ignore' });
  ends.push(() => relaying.kill());
  const tunnel = `127.0.0.1:${await freePort()}`;
  await forward(tunnel, '10.78.2.1:9000');
  await until(
    'the tunnel',
    async () =>
      (await fetch(`http://${tunnel}/ready`, { signal: AbortSignal.timeout(2_000) }).catch(() => undefined))?.ok ||
      undefined,
  );
  await server.selfman('s', 'redis', 'SET', 'where', 'server');
  await run('redis-cli', ['-p', portOf(local!.redis), 'SET', 'where', 'here']);

  const through = (input: string, ...rest: string[]) =>
    outcomeOf(process.execPath, [program, ...rest, '--http', tunnel], { input, cwd: here.folder });
  expect(await through('', 'export', '-')).toMatchObject({ code: 0, out: '{"key":"where","value":"server"}\n' });
  expect(await through('', 'backup', join(here.folder, 'server.backup'))).toMatchObject({ code: 0 });
  for (const rest of [
    ['import', '-'],
    ['restore', join(here.folder, 'server.backup')],
  ]) {
    const refused = await through('{"key":"where","value":"imported"}', ...rest, '--into-filled');
    expect(refused).toMatchObject({ code: 1, errors: expect.stringContaining('leads to another system') });
  }
  expect(await run('redis-cli', ['-p', portOf(local!.redis), 'GET', 'where'])).toBe('here\n');
});
