import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DataSystem, databaseApp } from '../../bench/hosting/data/dataSystem.mjs';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import { pause } from '../fixtures/peers/processes.ts';

const elements = 1_000_000;
const elementsPerCall = 10_000;
/** The loops that replace a primary or an instance act within this time after a turn. */
const reactionMs = 4_000;
const testMsMax = 900_000;
const apps = new DataSystem();
let clients: Redis[] = [];

beforeAll(async () => {
  await apps.start();
  await apps.deployFiles({
    ...databaseApp,
    'selfman.yaml': `${databaseApp['selfman.yaml']}  mailer: { command: sleep 9999, instances: 1 }\n`,
  });
  await apps.untilWhole();
  // A split or a move for load would change leaders on purpose.
  await apps.selfman(['policy', 'set', '-'], { input: 'loops: { tune: off }' });
  clients = [...apps.running, apps.running[1]].map(({ redis }) => new Redis(`redis://${redis}`));
}, testMsMax);

afterAll(async () => {
  for (const client of clients) client.disconnect();
  await apps.stop();
});

/** Returns everything that a failover would change. */
async function roles(): Promise<object> {
  const read = async (http: string, path: string): Promise<string> => (await fetch(`http://${http}${path}`)).text();
  const metrics = await Promise.all(apps.running.map(({ http }) => read(http, '/metrics')));
  const [app]: AppReport[] = JSON.parse(await read(apps.running[0].http, '/apps'));
  const { primary, standby } = await apps.untilWhole();

  return {
    elections: metrics.map((text) => text.match(/^\w*elections.*/gm)!.join()),
    instances: app.instances.map(({ id, peer, sinceMs }) => ({ id, peer, sinceMs })),
    primary,
    standby,
  };
}

/** Runs `act` while a client at each peer writes and reads. No command may fail, and no role may move. */
async function undisturbed(act: (client: Redis) => Promise<void>): Promise<void> {
  const before = await roles();
  let isOver = false;

  const bystanders = clients.slice(0, -1).map(async (client, i) => {
    for (; !isOver; await pause(100)) {
      const count = await client.incr(`count${i}`);
      expect(await client.get(`count${i}`)).toBe(String(count));
    }
  });
  const acting = act(clients.at(-1)!)
    .then(() => pause(reactionMs))
    .finally(() => (isOver = true));
  await Promise.all([acting, ...bystanders]);

  expect(await roles()).toEqual(before);
}

async function fill(client: Redis, command: string, key: string, elementAt: (index: number) => number): Promise<void> {
  for (let first = 0; first < elements; first += elementsPerCall)
    await client.call(command, key, ...Array.from({ length: elementsPerCall }, (_, i) => elementAt(first + i)));
}

test.each(['EVAL', 'EVAL_RO'])('%s with a million commands', { timeout: testMsMax }, (command) =>
  undisturbed(async (client) => {
    const script = "for i = 1, 1e6 do redis.call('hget', 'missing' .. i, 'field') end return 1";
    expect(await client.call(command, script, 0)).toBe(1);
  }),
);

test('a script that keeps all its memory', { timeout: testMsMax }, () =>
  undisturbed(async (client) => {
    await expect(client.eval('local t while true do t = {t} end', 0)).rejects.toThrow('memory limit');
  }),
);

test('SUNIONSTORE and COPY of a million members', { timeout: testMsMax }, () =>
  undisturbed(async (client) => {
    await fill(client, 'SADD', 'set', (index) => index);
    expect(await client.sunionstore('union', 'set', 'missing')).toBe(elements);
    expect(await client.copy('set', 'copy')).toBe(1);
    await client.del('set', 'union', 'copy');
  }),
);

test('SORT and LREM of a million elements', { timeout: testMsMax }, () =>
  undisturbed(async (client) => {
    await fill(client, 'RPUSH', 'list', (index) => (index % 4 === 0 ? index : -1));
    expect(await client.sort('list', 'DESC', 'LIMIT', 0, 1)).toEqual([String(elements - 4)]);
    expect(await client.lrem('list', 0, -1)).toBe(0.75 * elements);
  }),
);
