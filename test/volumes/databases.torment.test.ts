import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { expectCleanFileSystem, imageIn } from '../fixtures/testBed/volumeFiles.ts';

const engines = ['mariadb', 'mongodb', 'etcd', 'rabbitmq', 'redis', 'sqlite', 'leveldb'];
const lossesWanted = sized({ small: 1, large: 5 });

/** Starts clients at all machines. Returns the numbers that each engine has acknowledged. */
function startLoad({ clients, machines }) {
  const acknowledged = Object.fromEntries(engines.map((engine) => [engine, []]));
  const hosts = machines.map(({ host }) => host).join(' ');
  const load = clients.spawn(`node ${join(import.meta.dirname, 'ledgerClient.mjs')} ${engines} ${hosts}`);

  createInterface(load.stdout).on('line', (line) => {
    const [engine, number] = line.split(' ');
    acknowledged[engine].push(Number(number));
  });

  return acknowledged;
}

async function untilAllWrite(acknowledged) {
  const wanted = engines.map((engine) => acknowledged[engine].length + 30);
  const silent = () => engines.filter((engine, i) => acknowledged[engine].length < wanted[i]);

  await expect.poll(silent, { timeout: commandMsMax, interval: 200 }).toEqual([]);
}

test('seven databases each lose their machine under load', { timeout: 3 * testMsMax }, async () => {
  const bed = bedForTest();
  await startWithImages(bed, { ledger: 'ledger' });

  for (const engine of engines) {
    const service = `{ image: ledger, command: [${engine}], init: true, ports: ["80"], volumes: ["data:/data"] }`;
    await deployFiles(bed.first, engine, { 'compose.yaml': `services: { web: ${service} }\nvolumes: { data: {} }` });
  }

  const acknowledged = startLoad(bed);
  const losses = Object.fromEntries(engines.map((engine) => [engine, 0]));

  while (Math.min(...Object.values(losses)) < lossesWanted) {
    await untilAllWrite(acknowledged);
    const volumes = await untilCopiesFollow(bed.first, commandMsMax);
    const on = ({ name }) => volumes.filter(({ primary }) => primary === name).map(({ app }) => app);
    const needOf = (machine) => on(machine).reduce((sum, app) => sum + Math.max(0, lossesWanted - losses[app]) ** 2, 0);
    const [lost, survivor] = bed.machines.toSorted((a, b) => needOf(b) - needOf(a));

    await lost.powerOff();
    await untilAllWrite(acknowledged);

    for (const engine of on(lost)) {
      const expected = [...acknowledged[engine]];
      const found = new Set(JSON.parse(await eventually(() => survivor.request(engine, '/all', undefined, 60_000))));
      expect(
        expected.filter((number) => !found.has(number)),
        engine,
      ).toEqual([]);

      expectCleanFileSystem(imageIn(join(lost.home, 'a'), `${engine}.web`));
      console.log(`${engine} has all ${expected.length} writes after loss ${++losses[engine]}.`);
    }

    await lost.powerOn();
  }
});
