import { readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import {
  addOrders,
  countOrders,
  DatabaseSystem,
  damage,
  damages,
  moment,
  newFolder,
  pathsIn,
  untilMarked,
  verifiedChain,
} from './databaseSystem.ts';

/* A system is lost after it has written a chain with two timelines. A new one has only the backup folder. */
const backups = newFolder();
const lost = new DatabaseSystem();
const apps = new DatabaseSystem();
const rows = 70_000;
let chain: string;
let at: string;

const inBase = (name: string) => join(pathsIn(chain, /^base-/)[0]!, name);
const segments = () => pathsIn(join(chain, 'wal'), /^\w{24}/);
const restore = (...words: string[]) => apps.restore('--snapshot', basename(chain), ...words);

beforeAll(async () => {
  await lost.open(3);
  await lost.sql(addOrders(1, 1_000));
  await lost.setBackup({ folder: backups, keep: 1 });
  chain = await verifiedChain(backups);

  await lost.sql(addOrders(1_001, 2_000));
  await lost.selfman(['apps', 'lead', 'shop', 'db', (await lost.data()).standby]);
  await lost.sql(addOrders(2_001, rows));
  at = await moment();
  await untilMarked(chain, at);
  await lost.stop();

  await apps.open(1);
}, 300_000);

afterAll(async () => {
  await Promise.all([lost.stop(), apps.stop()]);
  rmSync(backups, { recursive: true });
});

test('the new database neither removes the chain of the lost one, nor takes it unasked', async () => {
  const files = readdirSync(chain, { recursive: true });
  await apps.setBackup({ folder: backups, keep: 1 });
  await verifiedChain(backups, [chain]);

  expect(readdirSync(chain, { recursive: true })).toEqual(files);
  await expect(apps.restore('--at', at)).rejects.toThrow(`add --snapshot ${basename(chain)}`);
});

test('the named chain restores to its end, and then serves for earlier times', async () => {
  expect(await restore()).toContain('is restored, with the commits up to');
  expect(await apps.sql(countOrders)).toBe(String(rows));

  await apps.sql('drop table orders');
  await apps.restore('--at', at);
  expect(await apps.sql(countOrders)).toBe(String(rows));
});

test('a time after the end of the chain is refused, and the time that the refusal names works', async () => {
  const refusal = await restore('--at', await moment()).catch(String);

  await restore('--at', /The nearest that they have is (\S+Z)/.exec(refusal)![1]!);
  expect(await apps.sql(countOrders)).toBe(String(rows));
});

test('a chain without notes, as version 0.4.0 wrote them, restores to a time', async () => {
  for (const path of [join(chain, 'owner'), join(chain, 'mark'), inBase('verified')])
    onTestFinished(damage(path, 'removed'));
  await apps.sql('drop table orders');

  const refusal = await restore().catch(String);
  await restore('--at', /add --at (\S+Z)/.exec(refusal)![1]!);
  expect(await apps.sql(countOrders)).toBe(String(rows));
});

const files = {
  'base.tar': () => inBase('base.tar'),
  'pg_wal.tar': () => inBase('pg_wal.tar'),
  'the manifest': () => inBase('backup_manifest'),
  'first-segment': () => inBase('first-segment'),
  verified: () => inBase('verified'),
  owner: () => join(chain, 'owner'),
  mark: () => join(chain, 'mark'),
  'the history': () => pathsIn(join(chain, 'wal'), /history$/).at(-1)!,
  'the last segment of the old timeline': () => segments().find((path) => path.endsWith('.partial'))!,
  'a middle segment': () => segments().at(-2)!,
  'the last segment': () => segments().at(-1)!,
};
const cases = Object.entries(files).flatMap(([file, pathOf]) => damages.map((how) => ({ file, how, pathOf })));
const sample = cases.filter(({ file, how }) =>
  ['base.tar altered', 'a middle segment removed', 'the last segment truncated'].includes(`${file} ${how}`),
);

test.each(sized({ small: sample, large: cases }))(
  'with $file $how, a restore is right or changes nothing',
  async ({ how, pathOf }) => {
    onTestFinished(damage(pathOf(), how));
    await apps.sql('delete from orders where n > 5');

    for (const words of [[], ['--at', at]]) {
      const output = await restore(...words).catch(String);
      const isRefused = output.includes('Nothing was restored');

      expect(await apps.sql(countOrders), output).toBe(String(isRefused ? 5 : rows));
      if (!isRefused) return;
    }
  },
);
