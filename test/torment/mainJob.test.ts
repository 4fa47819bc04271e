import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { builtCommit } from '../../bench/builtCommit.mjs';
import type { StatusReport } from '../../src/httpApi/index.ts';
import { featureLevel } from '../../src/membership/index.ts';
import { outcomeOf, run, until } from '../e2e/processes.ts';

/* The lines of the README, on three machines without a route to anywhere else. Host 0 is that of the clients. */

const { Namespaces } = await import(new URL('../../bench/namespaces/network.mjs', import.meta.url).href);
const root = join(import.meta.dirname, '../..');
const folder = mkdtempSync(join(tmpdir(), 'selfman-job-'));
/** Caches of npm: with the packages of Selfman, and with those of the applications. */
const [cache, appCache] = [join(folder, 'cache'), join(folder, 'app-cache')];
const hosts = [1, 2, 3];
const addressOf = (host: number): string => `203.0.113.${host}`;
const longMs = 400_000;
const peers = new Map<number, ChildProcess>();
const children: ChildProcess[] = [];
/** The packed file of this checkout. */
let current: string;
let machines: InstanceType<typeof Namespaces>;

/** The line of a block of the README that begins with these words. Its first machine is host 1 here. */
function readme(begin: string): string {
  const lines = readFileSync(join(root, 'README.md'), 'utf8').split('\n');
  return lines
    .find((line) => line.startsWith(begin))!
    .replace(/ +#.*/, '')
    .replace('203.0.113.7', addressOf(1));
}

const homeOf = (host: number): string => join(folder, `host${host}`);

function onHost(host: number, line: string): readonly [string, string[], { cwd: string; env: NodeJS.ProcessEnv }] {
  const cwd = homeOf(host);
  const [command, words] = machines.command(host, 'sh', ['-c', line]);
  return [command, words, { cwd, env: { HOME: cwd, PATH: `${cwd}/global/bin:${process.env['PATH']}` } }];
}

async function shell(host: number, line: string): Promise<string> {
  const [command, words, options] = onHost(host, line);
  const { code, out, errors } = await outcomeOf(command, words, { ...options, timeout: longMs });
  if (code !== 0) throw new Error(`${line} ended with ${code}: ${out}${errors}`);
  return out;
}

function background(host: number, line: string): { child: ChildProcess; out: () => string } {
  const child = spawn(...onHost(host, `exec ${line}`));
  children.push(child);
  let out = '';
  child.stdout.on('data', (chunk) => (out += chunk));
  child.stderr.pipe(process.stderr);
  return { child, out: () => out };
}

async function startPeer(host: number, line: string): Promise<void> {
  const { child, out } = background(host, `${line} --ingress ${addressOf(host)}:8080`);
  peers.set(host, child);
  await until(`the peer of host ${host}`, async () => out().includes('is ready') || undefined, 60_000);
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode === null && child.signalCode === null && child.kill(signal)) await once(child, 'exit');
}

/** Installs the file that `npm pack` has made of a checkout. */
async function install(host: number, tarball: string): Promise<void> {
  const line = readme('npm install -g');
  cpSync(tarball, join(homeOf(host), line.split(' ').at(-1)!));
  await shell(host, line);
}

async function packed(checkout: string): Promise<string> {
  const printed = await run('npm', ['pack', '--json', '--pack-destination', folder], longMs, checkout);
  const tarball = join(folder, JSON.parse(printed)[0].filename);
  await run('npm', ['install', '--global', '--prefix', `${tarball}.trial`, '--cache', cache, tarball], longMs);
  return tarball;
}

/** Three peers, by `start`, `invite` and `join`. Each gets the packages that applications need. */
async function startSystem(tarball: string): Promise<void> {
  await Promise.all(hosts.map((host) => install(host, tarball)));
  for (const host of hosts) {
    await startPeer(
      host,
      host === 1
        ? readme('selfman start')
        : `${/selfman join \S+/.exec(await shell(1, readme('selfman invite')))![0]} --name p${host} --data ./a`,
    );
    cpSync(appCache, join(homeOf(host), 'a/apps/npm'), { recursive: true });
  }
  await shell(1, 'selfman status --wait --data ./a');
}

const status = async (host: number): Promise<StatusReport> =>
  JSON.parse(await shell(host, 'selfman status --json --data ./a'));

/** Starts clients. `untilMore` waits for further acknowledged writes, `stop` resolves with all of them. */
function load(app: string) {
  const { child, out } = background(0, `node load.mjs ${app} ${hosts.map(addressOf).join(' ')}`);
  const acknowledged = (): string[] => out().split('\n').slice(0, -1);
  return {
    untilMore: async (): Promise<void> => {
      const before = acknowledged().length;
      const clients = () =>
        new Set(
          acknowledged()
            .slice(before)
            .map((name) => name[0]),
        ).size;
      await until(
        'writes of all clients',
        async () => (clients() === 6 && acknowledged().length > before + 100) || undefined,
        120_000,
      );
    },
    stop: async (): Promise<string[]> => {
      child.stdin!.end();
      await once(child, 'close');
      return acknowledged();
    },
  };
}

beforeAll(async () => {
  for (const host of [0, ...hosts]) mkdirSync(homeOf(host));
  const [chat, shop] = [join(homeOf(1), 'chat'), join(homeOf(1), 'shop')];
  cpSync(join(import.meta.dirname, 'mainJob/chat'), chat, { recursive: true });
  cpSync(join(import.meta.dirname, 'mainJob/load.mjs'), join(homeOf(0), 'load.mjs'));
  cpSync(join(root, 'examples/shop'), shop, { recursive: true });
  const manifest = {
    ...{ name: 'chat', type: 'module', scripts: { start: 'node server.js', prepare: 'husky' } },
    ...{ dependencies: { redis: '6.3.1', 'socket.io': '4.8.4' }, devDependencies: { husky: '9.1.7' } },
  };
  writeFileSync(join(chat, 'package.json'), JSON.stringify(manifest));
  await run('git', ['init', '--quiet', chat]);
  // With the addresses in the lock file, npm needs nothing but the cached packages.
  const words = ['install', '--cache', appCache, '--omit-lockfile-registry-resolved=false'];
  for (const project of [chat, shop]) await run('npm', words, longMs, project);
  await run('npm', ['install', '--prefix', homeOf(0), '--cache', cache, 'socket.io-client@4.8.4'], longMs);
  const registry = (await run('npm', ['config', 'get', 'registry'])).trim();
  for (const host of hosts) {
    const settings = { registry, offline: true, cache, prefix: join(homeOf(host), 'global') };
    writeFileSync(
      join(homeOf(host), '.npmrc'),
      Object.entries(settings)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
  }
  current = await packed(root);
  machines = new Namespaces(3, { prefix: 'selfjob', nets: ['203.0.113'], isApart: true });
}, longMs);

afterEach(async () => {
  await Promise.all(children.splice(0).map((child) => end(child, 'SIGKILL')));
  for (const host of hosts) rmSync(join(homeOf(host), 'a'), { recursive: true, force: true, maxRetries: 10 });
});

afterAll(() => {
  machines?.remove();
  rmSync(folder, { recursive: true, force: true });
});

test(
  'a packed file becomes a system whose Socket.IO application loses no acknowledged message when the leader is killed',
  async () => {
    await startSystem(current);
    const url = /rediss:\S+/.exec(await shell(1, readme('selfman user add')))![0];
    const ca = Buffer.from(await shell(1, 'selfman ca --data ./a')).toString('base64');
    writeFileSync(join(homeOf(1), 'chat/.env'), `GREETING=hello "all"\nSTORE_URL=${url}\nSTORE_CA=${ca}\n`);
    await shell(1, readme('selfman secrets set'));
    await shell(1, readme('selfman deploy'));
    expect(await shell(1, readme('selfman service'))).toContain('start --data');
    const clients = load('chat');
    await clients.untilMore();
    const { cells, peers: known } = await status(1);
    const leader = hosts.find((host) =>
      known.some(({ name, address }) => name === cells[0]!.leader && address.startsWith(addressOf(host))),
    )!;
    await end(peers.get(leader)!, 'SIGKILL');
    const other = hosts.find((host) => host !== leader)!;
    await until(
      'another leader',
      async () => !['', cells[0]!.leader].includes((await status(other)).cells[0]!.leader) || undefined,
    );
    await startPeer(leader, 'selfman start --data ./a');
    await clients.untilMore();
    const acknowledged = await clients.stop();
    const stored = new Set((await shell(other, 'selfman redis --data ./a SMEMBERS messages')).split('\n'));
    expect(acknowledged.filter((name) => !stored.has(name))).toEqual([]);
  },
  3 * longMs,
);

test(
  'the shop loses no acknowledged order while its peers are upgraded from commit 1c2f2605',
  async () => {
    await startSystem(await packed(builtCommit('1c2f2605')));
    await shell(1, 'selfman deploy ./shop --data ./a');
    const clients = load('shop');
    await clients.untilMore();
    for (const host of hosts) {
      expect((await status(host)).featureLevel).toBe(2);
      await end(peers.get(host)!, 'SIGTERM');
      await install(host, current);
      await startPeer(host, 'selfman start --data ./a');
      await shell(host, 'selfman status --wait --data ./a');
      await clients.untilMore();
    }
    await until('the new feature level', async () => (await status(1)).featureLevel === featureLevel || undefined);
    await shell(2, 'selfman ca rotate --data ./a');
    await clients.untilMore();
    const acknowledged = await clients.stop();
    const stored = new Set(
      (await shell(3, 'selfman redis --data ./a HKEYS selfman:store:shop.orders:sold')).split('\n'),
    );
    expect(acknowledged.filter((name) => !stored.has(name))).toEqual([]);
  },
  3 * longMs,
);
