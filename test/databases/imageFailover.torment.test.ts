import { once } from 'node:events';
import { beforeAll, expect, test, vi } from 'vitest';
import { recoverFromTotalLoss, setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { compose, project, psqlLine, sqlAt, startWithoutPostgres } from './imageSystem.ts';

vi.setConfig({ testTimeout: testMsMax });

const clerk = 'user=clerk password=other dbname=orders';
const insertsMax = 100_000;

const bed = bedForFile();
let registry: Registry;
let nextId = 0;

const selfman = (words: string) => bed.first.selfman(words, commandMsMax);
const sql = (statement: string, machine = bed.first) => eventually(() => sqlAt(machine, statement), commandMsMax);

async function roles(): Promise<{ primary: Machine; standby: Machine }> {
  const [{ primary, standby }] = await untilCopiesFollow(bed.first, commandMsMax);
  return { primary: bed.machine(primary), standby: bed.machine(standby) };
}

/** Inserts rows in one session, until that breaks. */
function startWriter(machine: Machine) {
  const writer = machine.clients.spawn(psqlLine(machine, clerk));
  const ended = once(writer, 'close');
  const ids = Array.from({ length: insertsMax }, () => nextId++);
  let output = '';

  writer.stdout.on('data', (chunk) => (output += chunk));
  writer.stdin
    .on('error', () => undefined)
    .end(ids.map((id) => `insert into items values (${id}) returning id;\n`).join(''));

  const acknowledged = () => output.split('\n').slice(0, -1);
  return {
    async progress() {
      const before = acknowledged().length;
      await eventually(async () => expect(acknowledged().length).toBeGreaterThan(before + 100));
    },
    async expectAllStored() {
      writer.kill();
      await ended;

      const stored = new Set((await sql(`select id from items where id >= ${ids[0]}`, machine)).split('\n'));
      expect(acknowledged().filter((id) => !stored.has(id))).toEqual([]);
    },
  };
}

beforeAll(async () => {
  registry = await startWithoutPostgres(bed);
  await deployFiles(bed.first, 'shop', project);
}, testMsMax);

test('the session of any role follows a planned move', async () => {
  const { standby } = await roles();
  const writer = startWriter(standby);

  await writer.progress();
  await selfman(`apps promote shop.db ${standby.name}`);
  await writer.progress();
  await writer.expectAllStored();
});

test.each([30, 300])('the standbys go on after max_connections has become %i', async (count) => {
  await deployFiles(bed.first, 'shop', { ...project, 'compose.yaml': compose.replace('=60', `=${count}`) });

  await eventually(async () => expect(await sql('show max_connections')).toBe(String(count)));
  await roles();
});

test.each([1, 2])('failover %i keeps all commits, and the settings of ALTER SYSTEM', async (round) => {
  const { primary, standby } = await roles();
  await sql(`alter system set random_page_cost = ${round}`);
  await eventually(() => standby.run(`grep "cost = '${round}'" a/stores/shop.db.*/own/*/postgresql.auto.conf`));

  const writer = startWriter(standby);
  await writer.progress();
  await primary.powerOff();

  expect(await sql('show random_page_cost', standby)).toBe(String(round));
  await writer.expectAllStored();
  await primary.powerOn();
});

test('it is restored to a time, and after the loss of all machines and of the registry', async () => {
  const nearest = "select name from items order by place <-> '[9,9]' limit 1";
  await roles();
  await setUpBackups(bed);
  await selfman('backups now');

  await sql("insert into items values (-1, 'last', '[8,8]')");
  const time = new Date().toISOString();
  await sql('drop table items');
  await selfman(`backups restore --database shop.db --at ${time}`);
  expect(await sql(nearest)).toBe('last');

  await selfman('backups now');
  registry.stop();
  await recoverFromTotalLoss(bed);
  expect(await eventually(() => sqlAt(bed.first, nearest, clerk), commandMsMax)).toBe('last');
});
