import { beforeAll, expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { version } from '../../src/management/httpApi/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { recoverFromTotalLoss, setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles, runIn, shellOf } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { startNpmMirror } from '../fixtures/testBed/mirror.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { expectVersion, upgradeMsMax } from '../maintenance/maintainedBed.ts';
import { CounterApp, counterFiles } from '../sdk/callables/counterApp.ts';
import { standInForKernelThread } from './kernelThread.ts';

/* Machines of commit 36fe1ad8 store each kind of data that it released, and continue with `selfman upgrade`. */

const settleMsMax = 180_000;
const recordedMs = 12_000;

const boxCompose = `services:
  web: { image: busybox, command: serve 80, ports: ['80:80'], volumes: ['data:/data'] }
volumes: { data: {} }`;

const bankCompose = `services:
  db: { image: postgres, environment: { POSTGRES_PASSWORD: pw }, x-selfman: { store: false } }
  client: { image: postgres, entrypoint: [sleep, infinity], init: true, depends_on: [db] }`;

const sql = (machine: Machine, text: string) =>
  runIn(machine, 'bank', 'client', `echo "${text}" | psql -qAt -v ON_ERROR_STOP=1 postgres://postgres:pw@db`);

const countersAt = (machine: Machine) =>
  new CounterApp('counters', (path, body) => machine.request('counters', path, body));

/** Returns the checksums of the frames of the recording. */
function framesAt(machine: Machine): Promise<string> {
  const url = `http://${machine.host}/.tv/talk/master.m3u8`;

  return machine.clients.run(`ffmpeg -v error -xerror -i '${url}' -map 0:v:0 -f framecrc -`, 60_000);
}

async function startReleased(bed: TestBed): Promise<Registry> {
  const registry = await new Registry(bed).start();
  for (const image of ['busybox', 'postgres'] as const) await registry.push(await testImage(image), image);

  await startNpmMirror(bed);
  await bed.installSystem(builtCommit('36fe1ad8'));
  await setUpBackups(bed);
  return registry;
}

async function record(machine: Machine): Promise<string> {
  await machine.selfman('tv publish --test --name talk --record --renditions 180');
  await pause(recordedMs);
  await machine.selfman('tv end talk');

  return eventually(() => framesAt(machine), settleMsMax);
}

async function write(machine: Machine, note: number): Promise<void> {
  await shellOf(machine, 'box', `echo ${note} >> /data/notes; sync`);
  await sql(machine, `create table if not exists notes (note int); insert into notes values (${note})`);
  await countersAt(machine).request('/add', 'notes', note);
}

async function expectData(machine: Machine, notes: readonly number[], frames: string): Promise<void> {
  await eventually(async () => {
    expect(await shellOf(machine, 'box', 'cat /data/notes')).toBe(notes.join('\n'));
    expect(await sql(machine, 'select note from notes order by note')).toBe(notes.join('\n'));
    expect(await countersAt(machine).request('/ids', 'notes')).toEqual([notes]);
    expect(await framesAt(machine)).toBe(frames);
  }, settleMsMax);
}

beforeAll(standInForKernelThread);

test('the data and the repository of commit 36fe1ad8 outlast an upgrade and a total loss', {
  timeout: 2 * testMsMax,
}, async () => {
  const bed = bedForTest();
  const { first } = bed;
  const current = await bed.pack();
  const registry = await startReleased(bed);

  await deployFiles(first, 'box', { 'compose.yaml': boxCompose });
  await deployFiles(first, 'bank', { 'compose.yaml': bankCompose });
  await deployFiles(first, 'counters', await counterFiles({ version: 1, instances: 2 }));
  registry.stop();

  const frames = await record(first);
  expect(frames).toMatch(/^0,/m);
  await write(first, 1);
  await first.selfman('backups now', commandMsMax);
  await first.run(`cp -a ${bed.folder}/repository ${bed.folder}/released-repository`);

  await first.selfman(`upgrade ${current.path} --fetch --allow-downtime`, upgradeMsMax);
  await expectVersion(bed, version);
  await eventually(async () => expect((await first.status()).featureLevel).toBe(featureLevel), settleMsMax);
  for (const machine of bed.machines) await expectData(machine, [1], frames);

  await write(first, 2);
  await first.selfman('backups now', commandMsMax);

  // The repository has snapshots of both versions, and the newest ones count.
  for (const machine of bed.machines) await machine.stopPeer('SIGKILL');
  for (const machine of bed.machines) await machine.install(current);
  await recoverFromTotalLoss(bed);
  await expectData(first, [1, 2], frames);

  for (const machine of bed.machines) await machine.stopPeer('SIGKILL');
  await first.run(`sh -c 'cd ${bed.folder} && rm -r repository && mv released-repository repository'`);
  await recoverFromTotalLoss(bed);
  await expectData(first, [1], frames);

  await first.selfman('apps convert bank.db --managed', commandMsMax);
  await expectData(first, [1], frames);
});
