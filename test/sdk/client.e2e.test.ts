import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect, must } from '../../src/sdk/client/node/index.ts';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';
import { until } from '../fixtures/peers/processes.ts';

let apps: HostedApps;

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.processes.untilWhole();
});

afterAll(() => apps?.stop());

test('an application imports the client without a registry, and reaches only its own keys', async () => {
  const admin = await connect(apps.processes.peers[0]!.redis);
  must(await admin.store.put('other', 'classified'));
  const server = `
    import { createServer } from 'node:http';
    import { connect, must, Queue } from 'selfman';
    const { store } = await connect(process.env.REDIS_URL);
    createServer(async (request, response) => {
      if (request.url !== '/try') return response.end();
      const watch = must(await store.watch());
      must(await store.put('other', 'own'));
      const queue = new Queue(store, ['jobs']);
      must(await queue.put('job'));
      const job = must(await queue.take());
      const { key } = must((await watch[Symbol.asyncIterator]().next()).value);
      const { entries } = must(await store.range({ from: 'a' }));
      const { error } = await store.outcome({ session: 'a', sequence: 1 });
      response.end(JSON.stringify([job, key, entries.map(({ value }) => value), error.problem]));
    }).listen(process.env.PORT);`;
  await apps.deploy('own', {
    'selfman.yaml': 'services:\n  web: { command: node server.js, depends_on: [data] }\n  data: { store: redis }\n',
    'package.json': JSON.stringify({ type: 'module', dependencies: { selfman: '^0.4.0' } }),
    'server.js': server,
  });
  expect(await ask(await apps.ingress('own'), 'own', '/try')).toBe('["job","other",["own"],"denied"]');
  expect(must(await admin.store.get('other'))?.value).toBe('classified');
  await admin.close();
});

test('operators see the loops of an application, set their attributes and hold them', async () => {
  await apps.deploy('farm', {
    'selfman.yaml':
      'services:\n  worker: { command: node main.mjs, instances: 2, depends_on: [data] }\n  data: { store: redis }\n',
    'main.mjs': `
      import { connect } from 'selfman';
      import { loop, openApp } from 'selfman/app';
      import { attribute, wholeNumber } from 'selfman/component';
      const app = await openApp((await connect(process.env.REDIS_URL)).store);
      const rules = {
        everyMs: 1000, initial: 'closed', safe: 'closed', attributes: { dry: attribute(wholeNumber({ max: 80 }), 10) },
        measure: ({ name }) => { if (name === 'south') throw new Error('no \\x1b[2Jsensor'); return { moisture: 27 }; },
        decide: ({ moisture }, _, { dry }) => (moisture < dry ? 'open' : 'closed'),
        act: (valve, { tx, name }) => tx.put(name, valve),
      };
      for (const name of ['north', 'south']) app.run(name, loop('irrigate', rules));
      process.once('SIGTERM', () => app.close());`,
  });
  const wait = { timeout: 30_000 };
  const set = (value: string) => apps.selfman('components', 'set', '--app', 'farm', 'north/@dry', value);
  await expect
    .poll(() => apps.selfman('loops'), wait)
    .toMatch(/farm\/north .* acts\nfarm\/south .* failing: measure failed: no +\[2Jsensor/);
  await expect(set('99')).rejects.toThrow('99 is not a whole number up to 80');
  expect(await set('30')).toBe('Set one attribute to 30.\n');
  await expect.poll(() => apps.selfman('why', 'farm'), wait).toContain('north: closed -> open, moisture 27, dry 30');
  expect(await apps.selfman('components', '--app', 'farm', '//irrigate[@dry>25]')).toMatch(
    /^COMPONENT +INSTANCE.*\nnorth .* dry=30\n$/,
  );
  expect(await apps.selfman('hold', 'farm/*')).toBe('Held: farm/north, farm/south.\n');
  await expect.poll(() => apps.selfman('why', 'farm/north'), wait).toContain('north: open -> closed, the loop is held');
  await expect(apps.selfman('hold', 'farm/west')).rejects.toThrow('There is no loop farm/west');
  await apps.selfman('apps', 'stop', 'farm');
});

test.each(['kill', 'pause'] as const)(
  'clients of the leader go on after its %s, and watches miss nothing',
  async (fault) => {
    await apps.processes.untilWhole();
    const leader = await apps.processes.leader();
    const url = [leader, ...apps.processes.peers].map(({ redis }) => redis).join();
    const clients = await Promise.all(Array.from({ length: 8 }, () => connect(url)));
    const { store } = clients[0]!;
    const watch = must(await store.watch({ prefix: fault }));
    const seen: string[] = [];
    const watching = (async () => {
      for await (const change of watch) seen.push(must(change).key ?? 'missed');
    })();
    const acknowledged: string[] = [];
    const failures = new Set<string>();
    const after = new Set<number>();
    const writers = clients.map(async (client, id) => {
      for (let i = 0; after.size < clients.length; i++) {
        const key = `${fault}/${id}/${i}`;
        const result = await client.store.put(key, i);
        if (result.ok) acknowledged.push(key);
        else failures.add(result.error.kind);
        if (result.ok && client.address !== leader.redis) after.add(id);
      }
    });
    await until('some writes', async () => acknowledged.length > 100 || undefined);
    await leader[fault]();
    await Promise.all(writers);

    expect(failures).toContain('unknown');
    const stored: string[] = [];
    for await (const entry of store.scan({ prefix: fault })) stored.push(must(entry).key);
    expect(stored).toEqual(expect.arrayContaining(acknowledged));
    await expect.poll(() => seen.toSorted(), { timeout: 30_000 }).toEqual(stored);
    await Promise.all([...clients.map(({ close }) => close()), watching]);
    if (fault === 'kill') await leader.start();
  },
);
