import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import { recoverFromTotalLoss, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf, reportOf, writeFiles } from '../fixtures/containers/projects.ts';
import { noteDelay } from '../fixtures/delay.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { deployJournal } from '../fixtures/testBed/journalApp.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const options = { timeout: testMsMax };
const sleeps = 'sleep: 5 s';
const wakeMsMax = 60_000;

/** Waits until an application and its databases sleep. */
function untilAsleep(machine: Machine, app: string, limitMs = 90_000): Promise<AppReport> {
  return eventually(async () => {
    const report = await reportOf(machine, app);
    expect(report).toMatchObject({ sleep: 'asleep', instances: [] });
    for (const { data, engine } of report.services) if (engine) expect(data).toMatchObject({ isAsleep: true });

    return report;
  }, limitMs);
}

async function entriesAt(machine: Machine, app: string): Promise<{ rows: string[]; lines: string[] }> {
  return JSON.parse(await machine.request(app, '/', undefined, wakeMsMax));
}

async function programsOn({ machines, clients }: TestBed): Promise<string> {
  const pids = machines.flatMap(({ namespace }) => [...processesIn(namespace)]);
  return clients.run(`ps -o args= -p ${pids.join()}`);
}

async function expectNoAlerts(machine: Machine): Promise<void> {
  const { conditions } = JSON.parse(await machine.selfman('status --json')).health;

  // The machines share the cores of the test.
  const own = conditions.filter(({ kind }) => kind !== 'overload');
  expect(own.filter(({ severity }) => severity !== 'info')).toEqual([]);
}

test(
  'a sleeping application has no process, wakes for clients and operators, and survives its machines',
  options,
  async () => {
    const bed = bedForTest();
    const { first } = bed;
    await bed.startSystem();
    await deployJournal(first, 'diary', sleeps);
    await first.request('diary', '/', 'one', wakeMsMax);

    await untilAsleep(first, 'diary');
    await eventually(async () => expect(await programsOn(bed)).not.toMatch(/^postgres:|^node server/m));
    await expectNoAlerts(first);
    expect(await first.selfman('status --wait')).toContain('survives now: 1 failure');
    expect(await first.selfman('why diary')).toContain('falls asleep, because it has had no client for 5 s');

    expect(await first.selfman('exec diary.web -- cat data/entries.txt < /dev/null')).toBe('one\n');
    await untilAsleep(first, 'diary');
    expect(await first.selfman("run diary.db -- psql -Atc 'table entries' < /dev/null")).toBe('one\n');

    // An open request keeps it awake.
    expect(await bed.machine('b').request('diary', '/slow?ms=12000', undefined, wakeMsMax)).toBe('"done"');

    const drained = (await untilAsleep(first, 'diary')).services.find(({ engine }) => engine)!.data!.primary;
    await first.selfman(`drain ${drained}`);
    const moved = (await untilAsleep(first, 'diary')).services.find(({ engine }) => engine)!.data!;
    expect([moved.primary, moved.standby]).not.toContain(drained);
    await first.selfman(`drain ${drained} --undo`);
    await first.selfman('status --wait');

    const { primary } = (await untilAsleep(first, 'diary')).services.find(({ engine }) => engine)!.data!;
    const lost = bed.machine(primary);
    const survivor = bed.machines.find((one) => one !== lost)!;
    await lost.powerOff();
    await pause(10_000);
    await survivor.request('diary', '/', 'two', wakeMsMax);
    await untilAsleep(survivor, 'diary');

    // Without a client, a database fails over after a minute, and sleeps again.
    await lost.powerOn();
    await survivor.selfman('status --wait');
    const second = (await untilAsleep(survivor, 'diary')).services.find(({ engine }) => engine)!.data!.primary;
    const last = bed.machines.find(({ name }) => name !== second)!;
    await bed.machine(second).powerOff();
    await eventually(async () => {
      const database = (await last.data()).find(({ kind }) => kind === 'database');
      expect(database).toMatchObject({ isAsleep: true, state: 'ok' });
      expect(database!.primary).not.toBe(second);
    }, 150_000);

    expect(await entriesAt(last, 'diary')).toEqual({ rows: ['one', 'two'], lines: ['one', 'two'] });
  },
);

test('SLEEP-1: requests that race with falling asleep never fail', options, async () => {
  const bed = bedForTest();
  const apps = ['one', 'two', 'three'];
  await bed.startSystem();
  await Promise.all(apps.map((app) => deployJournal(bed.first, app, sleeps)));

  // Each step of falling asleep now takes long enough to be hit.
  await bed.network.shapeAll({ delayMs: 60 });

  const race = async (app: string, offset: number): Promise<void> => {
    const sent: string[] = [];
    for (let round = 0; round < 12; round++) {
      sent.push(`entry ${round}`);
      await bed.machines[(round + offset) % 3]!.request(app, '/', sent.at(-1), wakeMsMax);
      await pause(5_000 + 170 * (3 * round + offset));
    }

    expect(await entriesAt(bed.first, app)).toEqual({ rows: sent, lines: sent });
  };
  await Promise.all(apps.map(race));

  // Each sleep has ended an instance.
  for (const app of apps) {
    const { id } = await eventually(() => entriesAt(bed.first, app).then(() => instanceOf(bed.first, app, 'web')));
    console.log(`${app} ends with the instance ${id}.`);
    expect(Number(id.split('.')[1])).toBeGreaterThan(3);
  }
});

const alarmServer = `import { createServer } from 'node:http';
import { callable, openApp } from 'selfman/app';
import { connect } from 'selfman/client';

const Alarm = callable('alarm', {
  state: { lateMs: null },
  timers: { ring: ({ state }, dueMs) => void (state.lateMs = Date.now() - dueMs) },
  calls: {
    set: ({ setTimer }, dueMs) => void setTimer('ring', { at: dueMs, data: dueMs }),
    lateMs: ({ state }) => state.lateMs,
  },
});

const app = await openApp((await connect(process.env.REDIS_URL)).store);
const alarm = (await app.serve(Alarm)).get('clock');

createServer(async ({ url }, response) => {
  if (url === '/set') await alarm.set(Date.now() + 70_000);
  response.end(JSON.stringify(url === '/late' ? await alarm.lateMs() : 'ok'));
}).listen(process.env.PORT, process.env.HOST);`;

test('SLEEP-2: jobs and timers run on time', options, async () => {
  const bed = bedForTest();
  const { first } = bed;
  await bed.startSystem();

  const services =
    'services: { web: { command: node server.mjs, instances: 1, depends_on: [keys] }, keys: { store: redis } }';
  const dueMs = Math.ceil((Date.now() + 100_000) / 60_000) * 60_000;
  const schedule = `${new Date(dueMs).getUTCMinutes()} * * * *`;
  await Promise.all([
    deployFiles(first, 'alarm', { 'selfman.yaml': `${services}\n${sleeps}`, 'server.mjs': alarmServer }),
    deployJournal(
      first,
      'diary',
      `jobs: { note: { command: node server.mjs job, schedule: "${schedule}", depends_on: [db] } }\n${sleeps}`,
    ),
  ]);

  await first.request('alarm', '/set', undefined, wakeMsMax);
  const ringMs = Date.now() + 70_000;
  await Promise.all(['alarm', 'diary'].map((app) => untilAsleep(first, app, 38_000)));

  await pause(Math.max(dueMs, ringMs) + 8_000 - Date.now());
  await Promise.all(['alarm', 'diary'].map((app) => untilAsleep(first, app)));

  // Both ran before these requests woke their applications.
  const askedMs = Date.now();
  const [job] = (await entriesAt(first, 'diary')).rows;
  const jobMs = Number(job!.split(' ')[1]);
  const lateMs = JSON.parse(await first.request('alarm', '/late', undefined, wakeMsMax));
  expect(jobMs).toBeLessThan(askedMs);
  expect(lateMs).toBeLessThan(askedMs - ringMs);

  noteDelay('the job of a sleeping application', jobMs - dueMs, 8_000);
  noteDelay('the timer of a sleeping application', lateMs, 5_000);
  expect(await first.selfman('why diary')).toContain('wakes, because a job is due');
});

test('SLEEP-4: a sleeping database has all commits in its backups, and wakes for the next round', options, async () => {
  const bed = bedForTest();
  const { first, folder } = bed;
  await bed.startSystem();

  mkdirSync(join(folder, 'backups'));
  writeFiles(first.home, {
    'policy.yaml': `backup:\n  repository: ${folder}/repository\n  folder: ${folder}/backups\n  keep: 2\n`,
  });
  await first.selfman('policy set policy.yaml');
  writeFiles(first.home, { 'recovery.json': await first.selfman('backups key') });

  await deployJournal(first, 'diary', sleeps);
  await first.request('diary', '/', 'one', wakeMsMax);
  await untilAsleep(first, 'diary', commandMsMax);

  await first.selfman('backups now', commandMsMax);
  expect(await reportOf(first, 'diary')).toMatchObject({ sleep: 'asleep' });
  await untilAsleep(first, 'diary');

  await first.request('diary', '/', 'two', wakeMsMax);
  await untilAsleep(first, 'diary');
  await expectNoAlerts(first);

  await recoverFromTotalLoss(bed);
  expect((await eventually(() => entriesAt(first, 'diary'), commandMsMax)).rows).toEqual(['one', 'two']);
});

test('a container sleeps by the policy, and wakes for a connection to its published port', options, async () => {
  const bed = bedForTest();
  const { first, clients } = bed;
  await startWithImages(bed, { 'busybox:1': 'busybox' }, [7000]);

  writeFiles(first.home, { 'policy.yaml': sleeps });
  await first.selfman('policy set policy.yaml');

  const service =
    'image: busybox:1, command: [nc, -ll, -p, "7000", -e, echo, hello], x-selfman: { tcp: ["7000:7000"] }';
  await deployFiles(first, 'greeter', { 'compose.yaml': `services:\n  echo: { ${service} }\n` });
  await untilAsleep(first, 'greeter');

  expect(await clients.run(`curl -sS -m 60 telnet://${bed.machine('c').address}:7000 < /dev/null`)).toBe('hello\n');

  await deployFiles(first, 'greeter', {
    'compose.yaml': `x-selfman: { sleep: never }\nservices:\n  echo: { ${service} }\n`,
  });
  await pause(15_000);
  expect((await reportOf(first, 'greeter')).sleep).toBeUndefined();
});
