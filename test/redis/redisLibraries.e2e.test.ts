import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { pause, until } from '../fixtures/peers/processes.ts';
import { bull } from './libraries/bull.ts';
import { bullmq } from './libraries/bullmq.ts';
import { connectRedis } from './libraries/connectRedis.ts';
import { rateLimiter } from './libraries/rateLimiter.ts';
import { redlock } from './libraries/redlock.ts';
import { resque } from './libraries/resque.ts';
import type { Setting } from './libraries/setting.ts';
import { socketIo } from './libraries/socketIo.ts';

type Library = (setting: Setting) => Promise<void>;
type Run = readonly [Library, Setting['urls']];

const libraries = [bullmq, bull, rateLimiter, redlock, connectRedis, socketIo];
/** The steps of each library before a fault, and again after it. */
const steps = 8;
/** A loaded machine outlasts a short lock, so only the test that loses replies has one. */
const lockMs = { usual: 30_000, killed: 5_000 };
let apps: HostedApps;

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.processes.untilWhole();
});
afterAll(() => apps?.stop());

function urlsOf([first, second]: readonly PeerProcess[], login = '', path = ''): Setting['urls'] {
  return [`redis://${login}${first!.redis}${path}`, `redis://${login}${second!.redis}${path}`];
}

/** Runs libraries at the same time, and `fault` when all are at work. Returns the errors that they reported as events. */
async function runAll(name: string, runs: readonly Run[], fault?: () => Promise<void>): Promise<string[]> {
  const errors = new Set<string>();
  const working = new Set<number>();
  let isOver = false;
  const outcomes = runs.map(async ([library, urls], run) => {
    const closers: (() => unknown)[] = [];
    const repeat: Setting['repeat'] = async (step) => {
      let index = 0;
      for (let after = 0; after < steps; after += isOver ? 1 : 0) {
        await step(index++);
        if (index === steps) working.add(run);
        await pause(isOver || index < steps ? 0 : 20);
      }
      return index;
    };
    const onError = (error: Error): void => void errors.add(`${library.name}: ${error.message}`);
    try {
      await library({
        urls,
        name: `${name}${run}`,
        lockMs: name === 'killed' ? lockMs.killed : lockMs.usual,
        repeat,
        onError,
        defer: (close) => closers.unshift(close),
      });
    } finally {
      working.add(run);
      for (const close of closers) await close();
    }
  });
  const faulting = until('all libraries at work', async () => working.size === runs.length || undefined, 90_000)
    .then(fault)
    .finally(() => (isOver = true));
  await Promise.all([...outcomes, faulting]);
  return [...errors];
}

function allAt(urls: Setting['urls']): Run[] {
  return libraries.map((library) => [library, urls]);
}

test('libraries do their jobs through two peers', async () => {
  const urls = urlsOf(apps.processes.peers);
  expect(await runAll('plain', [...allAt(urls), [resque, urls]])).toEqual([]);
});

test('libraries continue while the leader is killed, and queues lose no job', async () => {
  const leader = await apps.processes.leader();
  const others = apps.processes.peers.filter((peer) => peer !== leader);
  const direct = urlsOf([leader, leader]);
  const runs: Run[] = [...allAt(urlsOf(others)), [bullmq, direct], [bull, direct]];
  const errors = await runAll('killed', runs, async () => {
    await leader.kill();
    await leader.start();
    await apps.processes.untilWhole();
  });
  // On a loaded machine the election can outlast a command's timeout and a job's lock. Workers recover from both.
  const recovered = /^bull(mq)?: .*(ECONNREFUSED|ECONNRESET|EPIPE|UNKNOWN outcome|Missing lock|Lock mismatch)/;
  expect(errors.filter((error) => !recovered.test(error))).toEqual([]);
});

test("libraries work as the user of an application's store", async () => {
  await apps.deploy('shop', {
    'selfman.yaml':
      'services:\n  web: { command: node web.js, instances: 1, depends_on: [data] }\n  data: { store: redis }',
    'web.js':
      "require('http').createServer((_, response) => response.end(process.env.REDIS_URL)).listen(process.env.PORT);",
  });
  const { username, password } = await until('the address of the store', async () => {
    const text = await ask(await apps.ingress('shop'), 'shop');
    return text.startsWith('redis://') ? new URL(text) : undefined;
  });
  const login = `${username}:${password}@`;
  const { peers } = apps.processes;
  expect(await runAll('store', [...allAt(urlsOf(peers, login)), [bullmq, urlsOf(peers, login, '/3')]])).toEqual([]);
});

test('bullmq works in database 3, and with cell borders among the keys of its queues', async () => {
  const { peers } = apps.processes;
  const split = (key: string): Promise<boolean> =>
    until(`a border at ${key}`, async () => {
      const response = await fetch(`http://${peers[0]!.http}/split?key=${key}`, { method: 'POST' });
      return response.ok || undefined;
    });
  await split('bull:cells1-retries:f');
  await split('bull:cells1-steady:j3');
  const runs: Run[] = [
    [bullmq, urlsOf(peers, '', '/3')],
    [bullmq, urlsOf(peers)],
  ];
  expect(await runAll('cells', runs, async () => void (await split('bull:cells1-steady:e')))).toEqual([]);
});
