/** Real peers and PostgreSQL pass the contract of the hosting world. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { DataSystem, databaseApp, query } from '../../bench/hosting/data/dataSystem.mjs';
import { type HostedSystem, hostingContract } from '../contract/hosting.ts';

const apps = new DataSystem();
const patience = { timeout: 120_000, interval: 200 };
/** The end of the last restore. A restored database needs a base backup of its own. */
let restoredMs = 0;
let lastId = 0;

const migration = `
psql -c 'create table if not exists migrations (id serial, version int)'
psql -c "insert into migrations (version) select $1 where not exists (select from migrations where version = $1)"
`;

/** Repeats a statement while the database fails over. */
function rowsOf(text: string, app = 'shop') {
  return vi.waitFor(async () => query(await apps.urlAt(apps.running[0], app), text), patience);
}

function succeeds(command: Promise<unknown>): Promise<boolean> {
  return command.then(
    () => true,
    (error) => {
      console.log(error.message);
      return false;
    },
  );
}

const system: HostedSystem = {
  async write() {
    await rowsOf(`insert into orders values (${++lastId})`);
    return lastId;
  },
  has: async (id) => (await rowsOf(`select from orders where id = ${id}`)).length > 0,
  schemas: async () => (await rowsOf('select version from migrations order by id')).map(({ version }) => version),

  deploy: ({ schema, isFaulty }) =>
    succeeds(
      apps.deployFiles({
        'selfman.yaml': `${databaseApp['selfman.yaml']}release: sh -e migrate.sh ${schema}\n`,
        'server.cjs': isFaulty ? 'process.exit(1)' : databaseApp['server.cjs'],
        'migrate.sh': migration,
      }),
    ),

  async restore(atMs) {
    const beganMs = Date.now();
    const isDone = await succeeds(
      apps.selfman(['restore', '--database', 'shop.db', '--at', new Date(atMs).toISOString()]),
    );
    if (isDone) restoredMs = beganMs;

    return isDone;
  },

  undoMs: async () => (await apps.data()).restore.undoMs,

  async deployCopy(rows) {
    const folder = join(apps.folder, 'copy');
    mkdirSync(folder);
    for (const [name, text] of Object.entries(databaseApp)) writeFileSync(join(folder, name), text);
    await apps.selfman(['deploy', folder, '--data-from', 'shop', '--expires', '1h']);

    const found = await rowsOf('select id from orders', 'copy');
    return rows.map((id) => found.some((row) => row.id === id));
  },

  async beginRestore(atMs) {
    const before = (await apps.data()).restore?.id;
    restoredMs = Date.now();
    void succeeds(apps.selfman(['restore', '--database', 'shop.db', '--at', new Date(atMs).toISOString()]));
    await expect.poll(async () => (await apps.data()).restore?.id, { ...patience, interval: 20 }).not.toBe(before);

    return (await apps.data()).restore.peer;
  },

  untilRestored: () =>
    expect.poll(() => apps.data(), patience).toMatchObject({ state: 'ok', restore: { state: 'done' } }),

  async untilWhole() {
    await expect.poll(async () => (await apps.data())?.backupAtMs, patience).toBeGreaterThan(restoredMs);

    return (await apps.untilWhole()).primary;
  },

  async whileDown(name, meanwhile) {
    const peer = apps.peer(name);
    await apps.crash(peer, true);
    await meanwhile();
    await apps.system.start(peer);
  },
};

beforeAll(async () => {
  const folder = join(apps.folder, 'backups');
  const policy = join(apps.folder, 'policy.yaml');
  mkdirSync(folder);
  writeFileSync(policy, `backup: { folder: ${folder}, keep: 7 }\n`);

  await apps.start();
  await apps.selfman(['policy', 'set', policy]);
  expect(await system.deploy({ schema: 1, isFaulty: false })).toBe(true);
  await rowsOf('create table orders (id int)');
});
afterAll(() => apps.stop());

test.each(Object.entries(hostingContract))('%s', { timeout: 300_000 }, (_, run) => run(system));
