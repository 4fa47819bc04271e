import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, HostedApps, processesWith, program } from '../fixtures/peers/hostedApps.ts';
import { portOf, run, until } from '../fixtures/peers/processes.ts';

let apps: HostedApps;
beforeAll(async () => {
  apps = await HostedApps.start();
});
afterAll(() => apps?.stop());

const file = `
services:
  web:
    command: node web.js
    instances: 2
    depends_on: [api, data]
    secrets: [TOKEN]
  api: { command: node api.js, instances: 1 }
  docs: { static: ./public, path: /docs }
  data: { store: redis }
  worker: { command: node work.js, instances: 1 }
release: echo prepared by $APP_NAME
jobs:
  tick: { command: echo ticked, schedule: "* * * * *" }
  hang: { command: sleep 9999, schedule: "* * * * *" }
  print: { command: "echo 'Error: no paper'; exit 2", schedule: "* * * * *" }
`;

const web = `
const { createServer } = require('node:http');
const { connect } = require('node:net');
const { hostname, port, username, password } = new URL(process.env.REDIS_URL);
const redis = (line) => new Promise((resolve) => {
  const socket = connect(port, hostname, () => socket.write('AUTH ' + username + ' ' + password + '\\r\\n' + line + '\\r\\n'));
  socket.on('data', (text) => { if (/:\\d+/.test(text)) { resolve(String(text).match(/:(\\d+)/)[1]); socket.end(); } });
});
const server = createServer(async (request, response) => {
  if (request.url === '/api') return response.end(await (await fetch(process.env.API_URL)).text());
  if (request.url === '/count') return response.end(await redis('INCR visits'));
  if (request.url === '/token') return response.end(process.env.TOKEN);
  if (request.url === '/events') {
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    return setInterval(() => response.write('data: ' + process.env.APP_RELEASE + '\\n\\n'), 100);
  }
  response.end('web');
});
server.on('upgrade', (request, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: echo\\r\\n\\r\\n');
  socket.on('data', (text) => socket.write(String(text).toUpperCase()));
  socket.on('error', () => socket.destroy());
});
server.listen(process.env.PORT, process.env.HOST);
`;

const files = {
  'selfman.yaml': file,
  'web.js': web,
  'api.js': "require('http').createServer((a, b) => b.end('api of ' + process.env.APP_NAME)).listen(process.env.PORT);",
  'work.js': "console.log('working'); setInterval(() => 0, 1000);",
  'public/index.html': '<p>Read this</p>',
};

test('services find each other and their store, have their secrets, and one serves files', async () => {
  await expect(apps.deploy('shop', files)).rejects.toThrow(/the secret TOKEN has no value yet/);
  await apps.selfmanWith('hush', 'secrets', 'set', 'shop', 'TOKEN');
  await apps.deploy('shop', files);
  expect(JSON.parse(await apps.selfman('apps', '--json'))).toMatchObject([{ name: 'shop', release: 1 }]);
  expect(JSON.parse(await apps.selfman('secrets', 'list', 'shop', '--json'))).toEqual(['TOKEN']);
  expect(JSON.parse(await apps.selfman('certificate', 'list', '--json'))).toEqual([]);
  const ingress = await apps.ingress('shop');
  expect(await ask(ingress, 'shop', '/api')).toBe('api of shop');
  expect(await ask(ingress, 'shop', '/token')).toBe('hush');
  expect(await ask(ingress, 'shop', '/docs/')).toBe('<p>Read this</p>');
  expect([await ask(ingress, 'shop', '/count'), await ask(ingress, 'shop', '/count')]).toEqual(['1', '2']);
  expect(await run('redis-cli', ['-p', portOf(apps.processes.peers[0]!.redis), 'GET', 'visits'])).toBe('\n');
  const { runs, instances } = (await apps.app('shop'))!;
  expect(runs).toContainEqual(expect.objectContaining({ id: 'prepare@v1', state: 'done' }));
  expect(instances.map(({ service }) => service).sort()).toEqual(['api', 'docs', 'docs', 'web', 'web', 'worker']);
});

test('a bad file is explained as a whole, and nothing is deployed', async () => {
  const bad = { 'selfman.yaml': 'services:\n  web:\n    comand: x\n    instances: two\n' };
  const said = await apps.deploy('bad', bad).catch(String);
  expect(said).toContain(
    'selfman.yaml:3:5: Unknown field comand in service web. Did you mean command?\n     3 |     comand: x',
  );
  expect(said).toContain('selfman.yaml:4:16: Invalid instances in service web: two.');
  expect(said).toContain('2 problems. Nothing was deployed.');
  expect(await apps.app('bad')).toBeUndefined();
});

/** A connection that leaves HTTP. `told` collects what the application says. */
async function open(ingress: string, path: string, upgrade: boolean) {
  const [host = '', port] = ingress.split(':');
  const socket = connect(Number(port), host);
  const state = { told: '', closedMs: 0 };
  socket.on('data', (text) => (state.told += text)).on('error', () => undefined);
  socket.on('close', () => (state.closedMs = performance.now()));
  const lines = [
    `GET ${path} HTTP/1.1`,
    'Host: shop.localhost',
    ...(upgrade ? ['Connection: Upgrade', 'Upgrade: echo'] : []),
  ];
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
  await until('an answer', async () => state.told !== '' || undefined);
  return { socket, state };
}

test('websockets and event streams go through, and a new release does not cut them at once', async () => {
  const ingress = await apps.ingress('shop');
  const before = (await apps.app('shop'))!.instances.map(({ id }) => id);
  const { socket, state } = await open(ingress, '/', true);
  expect(state.told).toContain('101 Switching Protocols');
  socket.write('hello');
  await until('an echo', async () => state.told.includes('HELLO') || undefined);
  const events = await open(ingress, '/events', false);
  await until('events', async () => events.state.told.includes('data: 1') || undefined);
  // They are closed one after the other, so that their clients do not all come back together.
  const others = await Promise.all(Array.from({ length: 12 }, () => open(ingress, '/', true)));
  await apps.selfman('apps', 'restart', 'shop');
  await until('new instances', async () => {
    const { instances } = (await apps.app('shop'))!;
    const ready = instances.filter((one) => one.service === 'web' && one.state === 'ready');
    return (ready.length === 2 && ready.every(({ id }) => !before.includes(id))) || undefined;
  });
  expect(others.filter((one) => one.state.closedMs === 0).length).toBeGreaterThan(6);
  for (const one of [...others, events]) one.socket.destroy();
  socket.destroy();
});

test('commands run with the files and settings of the application', async () => {
  expect(await apps.selfman('run', 'shop', '--', 'cat', 'api.js')).toContain('createServer');
  await expect(apps.selfman('run', 'shop', 'echo $TOKEN; exit 3')).rejects.toMatchObject({ code: 3 });
  expect(await apps.selfmanWith('pear\napple\n', 'run', 'shop', 'sort; echo a warning >&2')).toBe('apple\npear\n');
  expect(await apps.selfman('run', 'shop', 'head -c 900000 /dev/zero | tr "\\0" x')).toHaveLength(900_000);
});

test('a command ends when its client is interrupted', async () => {
  const client = spawn(
    process.execPath,
    [program, 'run', '--data', apps.processes.folder, 'shop', 'exec sleep 4321.5'],
    {
      stdio: 'ignore',
    },
  );
  const running = (): number => processesWith('sleep 4321.5').filter((line) => !line.includes('selfman')).length;
  await expect.poll(running, { timeout: 20_000 }).toBeGreaterThan(0);
  client.kill('SIGINT');
  await expect.poll(running, { timeout: 20_000 }).toBe(0);
});

test('no command has a file of its peer open, and a runner ends even if its peer stops before it has begun', async () => {
  expect(await apps.selfman('run', 'shop', 'ls -l /proc/self/fd')).not.toContain(apps.processes.folder);
  const folder = mkdtempSync(join(tmpdir(), 'selfman-runner-'));
  const settings = { folder: join(folder, 'apps'), ingress: [], relayHost: '127.0.0.1', keys: '' };
  const runner = fork(join(import.meta.dirname, '../../dist/apps/runner/main.js'), [JSON.stringify(settings)]);
  runner.disconnect();
  await once(runner, 'exit');
  rmSync(folder, { recursive: true });
});

test('commands take APP.SERVICE, or say that they act on the whole application', async () => {
  expect(await apps.selfman('run', 'shop.web', 'echo "[$API_URL]"')).toContain('[http://');
  expect(await apps.selfman('run', 'shop.worker', 'echo "[$API_URL]"')).toContain('[]');
  expect((await apps.selfman('apps', 'shop.api')).match(/(?<=^shop +v\d+ +)\w+/gm)).toEqual(['api']);
  await expect(apps.selfman('open', 'shop.worker')).rejects.toThrow('shop has no public service worker');
  await expect(apps.selfman('rollback', 'shop.web')).rejects.toThrow('acts on a whole application. Use shop');
});

test('an operator sets numbers, goes back to an earlier release, and sees why', async () => {
  await apps.selfman('scale', 'shop', 'api=3');
  await until('three instances', async () => {
    const { instances } = (await apps.app('shop'))!;
    return instances.filter(({ service, state }) => service === 'api' && state === 'ready').length === 3 || undefined;
  });
  await expect(apps.selfman('scale', 'shop', 'apo=3')).rejects.toThrow(/shop has no service apo. There are web, api/);
  await apps.deploy('shop', { ...files, 'api.js': files['api.js'].replace('api of', 'second api of') });
  const ingress = await apps.ingress('shop');
  expect(await ask(ingress, 'shop', '/api')).toBe('second api of shop');
  expect(await apps.selfman('rollback', 'shop')).toContain('v1 is live');
  expect(await apps.selfman('why', 'shop')).toContain('v1 replaces v2, because an operator at 127.0.0.1 rolled back');
  expect(await ask(ingress, 'shop', '/api')).toBe('api of shop');
});

test('jobs run by themselves, and one that fails is shown with its reason', async () => {
  const ended = (begin: string, end: string) => async () =>
    (await apps.app('shop'))?.runs.find(({ id, state }) => id.startsWith(begin) && state === end);
  await until('a job', ended('tick@', 'done'), 90_000);
  await until('a job that fails', ended('print@', 'failed'), 90_000);
  expect(await apps.selfman('apps')).toMatch(
    /shop +v1 +print +job +failed\n.*shop\.print failed: exit code 2, Error: no paper\..* See selfman logs shop.print/s,
  );
});

test('what has ended can still be read', async () => {
  expect(await apps.selfman('logs', 'shop', 'print')).toMatch(
    /print@\S+Z \S+ {2}Error: no paper\n.* print@\S+ \S+ {2}The run ended: exit code 2/,
  );
  expect(await apps.selfman('logs', 'shop', 'prepare@v1')).toMatch(
    /^\S+ [\d:.]+ prepare@v1 \S+ {2}prepared by shop\n$/,
  );
  expect(await apps.selfman('logs', 'shop', 'worker')).toMatch(/ worker\.\d+ \S+ {2}The instance was stopped\.$/m);
  expect((await apps.selfman('logs', 'shop', '-n', '5')).trimEnd().split('\n')).toHaveLength(5);
  expect(await apps.selfman('logs', 'shop', 'prepare', '--since', '1s')).toBe('');
  expect(await apps.selfman('logs', 'shop', 'prepare', '--since', '1h')).toContain('prepared by shop');
  expect(await apps.selfman('logs', 'shop', 'requests')).toMatch(/ requests \S+ {2}web GET \/\S* 200 \d+ ms client=/m);
  const all = await apps.selfman('logs', 'shop');
  for (const one of ['ticked', 'no paper', 'prepared by shop', 'working']) expect(all).toContain(one);
  await expect(apps.selfman('logs', 'shop', 'wep')).rejects.toThrow(/shop has no logs of wep/);
});

test('without a file, the values of .env reach a program that starts from a Procfile in bash', async () => {
  const server =
    "require('http').createServer((a, b) => b.end(process.env.MODE + process.env.GREETING)).listen(process.env.PORT);";
  const files = {
    'server.js': server,
    'settings.sh': 'export MODE=live',
    Procfile: 'release : echo migrated\nweb: source ./settings.sh && node server.js',
  };
  const folder = mkdtempSync(join(tmpdir(), 'selfman-env-'));
  writeFileSync(join(folder, '.env'), 'PORT=3000\nGREETING=" and well"');
  await apps.selfman('secrets', 'set', 'plain', '--file', join(folder, '.env'));
  rmSync(folder, { recursive: true });
  expect(await apps.deploy('plain', files)).toContain('Unused secrets: PORT.');
  expect(await ask(await apps.ingress('plain'), 'plain')).toBe('live and well');
  expect(await apps.selfman('logs', 'plain', 'prepare')).toContain('migrated');
});

test('a job that hangs is shown in apps, why and the metrics', { timeout: 240_000 }, async () => {
  // The rollback has ended its first run. The next begins within a minute, and is stuck a minute later.
  await expect
    .poll(() => apps.selfman('apps'), { timeout: 180_000, interval: 2_000 })
    .toMatch(/hang +job +stuck.* is stuck since/s);
  const why = /runs of the job hang are left out, because hang@\S+ is stuck .*last success: none/;
  await expect.poll(() => apps.selfman('why', 'shop'), { timeout: 10_000 }).toMatch(why);
  const metrics = async () => (await fetch(`http://${apps.processes.peers[0]!.http}/metrics`)).text();
  await expect
    .poll(metrics, { timeout: 10_000 })
    .toMatch(/^selfman_app_job_skipped_runs\{app="shop",name="hang"\} [1-9]/m);
  expect(await metrics()).toMatch(/^selfman_app_job_last_success_timestamp_seconds\{app="shop",name="tick"\} \d{10}/m);
});

test('apps stop returns when the instances have ended, and ends a job that hangs', async () => {
  const running = () => ['sleep 9999', 'node work.js'].map((words) => processesWith(words).length > 0);
  expect(running()).toEqual([true, true]);

  expect(await apps.selfman('apps', 'stop', 'shop')).toMatch(/shop is stopped\.\n$/);
  expect(running()).toEqual([false, false]);
  expect((await apps.app('shop'))!.runs.findLast(({ id }) => id.startsWith('hang@'))).toMatchObject({
    state: 'failed',
    problem: 'an operator at 127.0.0.1 stopped its application',
  });
});

test('after Ctrl-C an operator is told that the rollout goes on', async () => {
  const client = spawn(process.execPath, [program, 'secrets', 'set', '--data', apps.processes.folder, 'plain', 'MORE']);
  client.stdin.end('value');
  client.stdout.on('data', (chunk) => String(chunk).includes('v2') && !client.killed && client.kill('SIGINT'));
  expect(await text(client.stderr)).toContain('v2 is still being rolled out');
});

test('while the store is unreachable, a secret is not called missing, and a command whose peer dies says so', async () => {
  const [first, ...others] = apps.processes.peers;
  const words = [
    program,
    'run',
    '--data',
    apps.processes.folder,
    '--http',
    others[0]!.http,
    'plain',
    'echo; sleep 600',
  ];
  const client = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'pipe'] });
  await once(client.stdout, 'data');
  for (const peer of others) peer.kill();
  expect(await text(client.stderr)).toBe('The peer stopped before it was done: the command may have run in part.\n');
  await until('no majority', async () => !(await fetch(`http://${first!.http}/ready`)).ok || undefined);
  await expect(apps.deploy('shop', files)).rejects.toThrow(/the store is unreachable/);
});
