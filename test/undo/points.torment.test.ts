import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import { pointContract } from '../contract/points.ts';
import { setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { WallClock } from '../fixtures/testBed/wallClock.ts';

vi.setConfig({ testTimeout: 2 * testMsMax });

const bed = bedForFile();
const pointCount = sized({ small: 4, large: 20 });
const server = await bundledProgram(join(import.meta.dirname, 'turns/server.ts'));

const selfman = (words, machine = bed.first) => machine.selfman(`${words} 2>&1`, commandMsMax);
const ask = async (path, machine = bed.first) => JSON.parse(await eventually(() => machine.request('shop', path)));

function deploy(words = '') {
  const appFile = `services:
  web: { command: node server.mjs ${words}, depends_on: [db, cache], keep: data, secrets: [LEVEL] }
  db: { store: postgres }
  cache: { store: redis }`;

  return deployFiles(bed.first, 'shop', { 'selfman.yaml': appFile, 'server.mjs': server }, '2>&1');
}

async function afterSomeTurns() {
  await ask('/start');
  await pause(500);

  return ask('/stop');
}

beforeAll(async () => {
  for (const machine of bed.machines) machine.clock = new WallClock(join(machine.home, 'clock'));
  await bed.startSystem();
  await setUpBackups(bed);
  await bed.first.run('echo one | selfman secrets set shop LEVEL');
  await deploy();

  await untilCopiesFollow(bed.first, commandMsMax);
  await selfman('backups now');
}, testMsMax);

test('POINT-2: a failed release takes all three parts back, and what it left can be restored', async () => {
  const before = await afterSomeTurns();

  const failure = await deploy('migrate').catch((error) => error.message);
  expect(failure).toMatch(
    /Restore point p1 has v1, shop.web, shop.db and shop.cache.*The data is back.*p2 has what v2 left.*v1 serves all/s,
  );
  expect(await ask('/stop')).toEqual(before);

  expect(await selfman('apps restore shop --point p2 --dry-run')).toContain('secrets and domains of v2');
});

test('POINT-2: a command of an operator keeps a failed release from taking the data back', async () => {
  const before = await afterSomeTurns();
  const shell = bed.first.spawn("selfman run shop -- 'echo open; sleep 600'");
  await new Promise((resolve) => shell.stdout.once('data', resolve));

  const failure = await deploy('migrate').catch((error) => error.message);
  expect(failure).toMatch(/stays, because a command of an operator was running.*rollback shop --with-data/s);
  expect(await ask('/stop')).toMatchObject({ file: 0, rows: 0, isMigrated: true });

  shell.kill('SIGINT');
  expect(await selfman('rollback shop --with-data')).not.toContain('keeps its present data');
  expect(await ask('/stop')).toEqual(before);
  expect((await reportOf(bed.first, 'shop')).rollout).toMatchObject({ isDataOnly: true });
});

test('rollback --with-data brings back the secrets and the data, and its undo the later ones', async () => {
  const before = await afterSomeTurns();
  await bed.first.run('echo two | selfman secrets set shop LEVEL', commandMsMax);
  const after = await afterSomeTurns();
  expect(after).toMatchObject({ level: 'two' });

  const output = await selfman('rollback shop --with-data');
  const [, undo] = /To undo this restore: selfman (.*)/.exec(output);
  expect(output).not.toContain('keeps its present data');
  expect(await ask('/stop')).toEqual(before);
  expect((await reportOf(bed.first, 'shop')).rollout).not.toHaveProperty('isDataOnly');

  await selfman(undo);
  expect(await ask('/stop')).toEqual(after);

  // The release stays, and it has come back by a rollback.
  await selfman(undo);
  expect((await reportOf(bed.first, 'shop')).rollout).not.toHaveProperty('isDataOnly');
});

test('a restore to a time takes the database and the store to the last backup of the volume', async () => {
  const saved = await afterSomeTurns();
  await selfman('backups now');
  await afterSomeTurns();

  expect(await selfman('apps restore shop --at 1s')).toContain('The backups of shop.web reach no later');
  expect(await ask('/stop')).toEqual(saved);
});

test('a restore under another name gets all three parts of a point, and leaves the original alone', async () => {
  const atPoint = await afterSomeTurns();
  const [, point] = /point (p\d+)/.exec(await selfman('points create shop'));
  const later = await afterSomeTurns();

  expect(await selfman(`apps restore shop --point ${point} --as old`)).toContain('old is stopped, because');
  await selfman('apps start old');
  expect(JSON.parse(await eventually(() => bed.first.request('old', '/stop')))).toEqual(atPoint);
  expect(await ask('/stop')).toEqual(later);

  await expect(selfman(`apps restore shop --point ${point} --as old`)).rejects.toThrow();
  await selfman('apps remove old --forget');
  await eventually(() => selfman('apps delete-data old.web'));
  await selfman('apps delete-data old.db');
});

let absent = null;
const running = () => bed.machines.find((machine) => machine !== absent);

const system = {
  write: afterSomeTurns,
  async has(write) {
    const present = await ask('/stop', running());

    return ['file', 'rows', 'counter'].map((part) => present[part] >= write[part]);
  },
  takePoint: async () => Number(/point p(\d+)/.exec(await selfman('points create shop'))[1]),
  restore: (point) =>
    selfman(`apps restore shop --point p${point}`, running()).then(
      (output) => Number(/To undo this restore: .* p(\d+)/.exec(output)[1]),
      (error) => console.log(error.message),
    ),
  async withoutPrimary(meanwhile) {
    const { primary } = (await untilCopiesFollow(bed.first, commandMsMax)).find(({ service }) => service === 'web');
    absent = bed.machine(primary);
    await absent.powerOff();
    await ask('/stop', running());
    await meanwhile();

    await absent.powerOn();
    absent = null;
    await untilCopiesFollow(bed.first, commandMsMax);
  },
};

test.each(Object.entries(pointContract))('%s', (_, run) => run(system));

test('POINT-1: each point is a state after a power loss, with three primaries on three clocks', async () => {
  const [{ leader }] = (await bed.first.status()).cells;
  const [ofVolume, ofDatabase] = bed.machines.filter(({ name }) => name !== leader);
  await untilCopiesFollow(bed.first, commandMsMax);
  for (const { service, primary } of await bed.first.data()) {
    const { name } = service === 'web' ? ofVolume : ofDatabase;
    if (primary !== name) await selfman(`apps promote shop.${service} ${name}`);
  }

  ofVolume.clock.setError(5_000);
  ofDatabase.clock.setError(-5_000);
  await ask('/start');

  const points = [];
  while (points.length < pointCount) {
    const output = await selfman('points create shop', bed.machines[points.length % 3]);
    points.push(/Restore point (p\d+) has v\d+, shop.web, shop.db and shop.cache/.exec(output)[1]);
  }

  const primaries = (await bed.first.data()).map(({ primary }) => primary);
  expect(new Set([leader, ...primaries]).size).toBe(3);
  expect(await selfman('disk shop')).toMatch(/^points /m);

  const counters = [];
  for (const [i, point] of points.entries()) {
    if (i === pointCount / 2) {
      await untilCopiesFollow(ofDatabase, commandMsMax);
      await ofVolume.powerOff();
      await ask('/stop', ofDatabase);
    }

    await selfman(`apps restore shop --point ${point}`, ofDatabase);
    const { file, rows, counter } = await ask('/stop', ofDatabase);
    console.log(point, { file, rows, counter });
    expect(
      [
        [0, 0],
        [1, 0],
        [0, 1],
      ],
      point,
    ).toContainEqual([file - rows, rows - counter]);
    counters.push(counter);
  }

  expect(counters).toEqual([...new Set(counters)].sort((a, b) => a - b));
});
