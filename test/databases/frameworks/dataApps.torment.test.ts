import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hangMs } from '../../fixtures/hangLimit.ts';

const { DataSystem } = await import(new URL('../../../bench/hosting/data/dataSystem.mjs', import.meta.url).href);

const run = promisify(execFile);
const limitMs = 1_200_000;
/** A crash may lose writes of this age that were not synced. */
const unsyncedMsMax = 3_000;
/** The applications, each in the folder of its name. All store a note with `POST /notes`, and list them with `GET`. */
const names = ['drizzle', 'django', 'sqlite'] as const;
type Name = (typeof names)[number];
const acknowledged: Record<Name, string[]> = { drizzle: [], django: [], sqlite: [] };
const debianFiles = {
  make: '/usr/bin/make',
  'g++': '/usr/bin/g++',
};
const apps = new DataSystem();

beforeAll(async () => {
  await installDebianPackages();
  for (const name of names) cpSync(join(import.meta.dirname, name), join(apps.folder, name), { recursive: true });
  await prepareCompilation(join(apps.folder, 'sqlite'));
  await apps.start();
}, limitMs);

afterAll(() => apps.stop());

async function installDebianPackages(): Promise<void> {
  const missing = Object.entries(debianFiles).flatMap(([name, file]) => (existsSync(file) ? [] : [name]));
  if (missing.length === 0) return;
  const command = `apt-get update && apt-get install -y --no-install-recommends ${missing.join(' ')}`;
  if (!existsSync('/etc/debian_version') || process.getuid?.() !== 0)
    throw new Error(`This test needs ${missing.join(' and ')}. Install them, on Debian as root with: ${command}`);
  await run('sh', ['-c', command], { env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });
}

/** Each peer compiles `better-sqlite3` with the headers of this Node. Without optimization that takes under a minute. */
async function prepareCompilation(folder: string): Promise<void> {
  const settings = [
    'build-from-source=true',
    `nodedir=${dirname(dirname(process.execPath))}`,
    "node-options=--import=data:text/javascript,process.env.CPPFLAGS='-O0'",
  ];
  writeFileSync(join(folder, '.npmrc'), settings.join('\n'));
  // A project without a lock file is built first, which is one more compilation.
  await run('npm', ['install', '--package-lock-only', '--ignore-scripts'], { cwd: folder });
}

/** Returns the value of a response; undefined after a failure. With a body the request is a POST. */
function send(name: Name, ingress: string, path: string, body?: string): Promise<unknown> {
  const method = body === undefined ? 'GET' : 'POST';
  const options = { method, headers: { host: `${name}.localhost` }, signal: AbortSignal.timeout(hangMs), agent: false };
  return new Promise((resolve) => {
    const sent = request(`http://${ingress}${path}`, options, async (response) => {
      const json = await text(response).catch(() => undefined);
      resolve(response.statusCode === 200 && json !== undefined ? JSON.parse(json) : undefined);
    });
    sent.on('error', () => resolve(undefined)).end(body);
  });
}

/** Waits until five notes in a row are acknowledged. */
function untilServing(name: Name, ingress: string): Promise<unknown> {
  const isServing = async (): Promise<boolean> => {
    for (let i = 0; i < 5; i++) {
      const note = randomUUID().repeat(100);
      if ((await send(name, ingress, '/notes', note)) === undefined) return false;
      acknowledged[name].push(note);
    }
    return true;
  };
  return apps.system.until(`${name} serves at ${ingress}`, isServing, hangMs);
}

async function ingressesOf(name: Name, except = ''): Promise<string[]> {
  const { ingresses }: { ingresses: { peer: string; address: string }[] } = await apps.app(name);
  return ingresses.filter(({ peer }) => peer !== except).map(({ address }) => address);
}

async function expectAllNotes(name: Name, ingress: string): Promise<void> {
  let stored: unknown;
  // A request can still meet a connection to the former primary.
  await apps.system.until(`${name} lists notes`, async () => (stored = await send(name, ingress, '/notes')), hangMs);
  expect(acknowledged[name].filter((note) => !(stored as string[]).includes(note)).length, `lost by ${name}`).toBe(0);
}

/** Waits until each peer has compiled `better-sqlite3`, which peers without the instance do in advance. */
function untilCompiled(): Promise<unknown> {
  const hasAddon = ({ data }: { data: string }): Promise<boolean> =>
    run('find', [data, '-path', '*/Release/better_sqlite3.node']).then(
      ({ stdout }) => stdout !== '',
      () => false,
    );
  const isDone = async (): Promise<boolean> => (await Promise.all(apps.system.peers.map(hasAddon))).every(Boolean);
  return apps.system.until('better-sqlite3 on all peers', isDone, limitMs);
}

test.each(names)(
  'the application %s is deployed by one command, and stores notes',
  async (name) => {
    expect(await apps.selfman(['deploy', join(apps.folder, name)])).toContain('v1 is live');
    const ingresses = await ingressesOf(name);
    expect(ingresses).toHaveLength(3);
    for (const ingress of ingresses) await untilServing(name, ingress);
    await expectAllNotes(name, ingresses[0]!);
  },
  limitMs,
);

test.each(['a', 'b', 'c'])(
  'after kill -9 of peer %s all applications serve again, with their rows and uploads',
  async (peer) => {
    await untilCompiled();
    for (const name of names) await apps.untilWhole(name, hangMs);
    await pause(unsyncedMsMax);
    const before = await Promise.all(
      names.map(async (name) => ({ name, data: await apps.data(name), ingresses: await ingressesOf(name, peer) })),
    );
    const killedMs = performance.now();
    await apps.crash(apps.peer(peer), false);
    const recoveries = before.map(async ({ name, data: { primary, standby }, ingresses }) => {
      await Promise.all(ingresses.map((ingress) => untilServing(name, ingress)));
      const seconds = ((performance.now() - killedMs) / 1_000).toFixed(1);
      const role = primary === peer ? 'primary' : standby === peer ? 'named standby' : 'other copy';
      console.log(`Node ${process.version}, peer ${peer} (${role}): ${name} serves again after ${seconds} s`);
      await expectAllNotes(name, ingresses[0]!);
      if (name === 'sqlite') expect(await send(name, ingresses[0]!, '/integrity')).toBe('ok');
    });
    await Promise.all(recoveries).finally(() => apps.system.start(apps.peer(peer)));
  },
  limitMs,
);
