import { beforeAll, expect, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { startWriting } from '../fixtures/testBed/steadyWriter.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { OutsideServer } from './outsideServer.ts';
import { operationMsMax, outputOf, setPolicy, untilRehearsalsAreGone } from './updatedSystem.ts';

vi.setConfig({ testTimeout: 2 * operationMsMax });

const bed = bedForFile();
const migrationSeconds = sized({ small: 5, large: 600 });
const selfman = (words) => outputOf(bed.first, words);
const page = (name) => eventually(() => bed.first.request('notes', `/cgi-bin/${name}`));
let registry: Registry;
let outside: OutsideServer;
let patch = 0;

/** Publishes the next patch version. Its schema is later than all before. */
async function publish(variables) {
  patch++;
  await registry.pushWith(await testImage('notes'), `notes:1.0.${patch}`, { SCHEMA: String(patch + 1), ...variables });
}

function deploy(options = '') {
  const compose = `services:
  web: { image: "notes:1.0.0", ports: ["80"], volumes: [/data], environment: { MAIL: "${outside.host} ${outside.mailPort}" } }`;

  return deployFiles(bed.first, 'notes', { 'compose.yaml': compose }, `${options} 2>&1`);
}

/** Returns the result of `work`, if every note that was acknowledged meanwhile is there. */
async function whileWriting(work) {
  const name = Math.random().toString(36).slice(2);
  const writer = startWriting((number) => bed.first.request('notes', '/cgi-bin/add', `${name}-${number}`, 70_000));
  await writer.untilMore();

  const result = await work();
  await writer.untilMore();

  const acknowledged = (await writer.stop()).map((number) => `${name}-${number}`);
  expect((await page('notes')).split('\n')).toEqual(expect.arrayContaining(acknowledged));
  console.log(`The longest pause between two writes: ${writer.longestGapMs()} ms`);
  return result;
}

async function untilLoopMigrates() {
  await publish({ MIGRATION_SECONDS: '20' });
  await selfman('updates check notes');

  await eventually(async () => {
    const { rollout, instances } = await reportOf(bed.first, 'notes');
    expect(rollout).toMatchObject({ isUpdate: true, phase: 'replacing' });
    expect(instances).toMatchObject([{ release: rollout.to }]);
  }, operationMsMax);
}

beforeAll(async () => {
  registry = await startWithImages(bed, { 'notes:1.0.0': 'notes' });
  outside = await OutsideServer.start(bed);
  await setPolicy(bed, `alerts: { webhook: "${outside.webhook}" }`);
  await deploy();

  await untilCopiesFollow(bed.first, commandMsMax);

  // Only another ingress sees this page.
  await bed.machines[2].request('notes', '/cgi-bin/report');
}, testMsMax);

test('no registry is asked until the operator wants that', async () => {
  const before = registry.requests.length;
  await pause(12_000);

  expect(await selfman('updates')).toMatch(/Not checked with the present images: notes.*Nothing is updated by itself/s);
  expect(registry.requests).toHaveLength(before);
  expect(await selfman('updates check')).toContain('No update as of');
});

test('a mistyped name is an error, and a service names its application', async () => {
  expect(await selfman('updates apply notes.wbe')).toMatch(/^Failed.*notes has no service wbe/s);
  expect(await selfman('updates check note')).toMatch(/^Failed.*There is no application note\./s);
  await expect(
    setPolicy(bed, `alerts: { webhook: "${outside.webhook}" }\nupdates: { except: [nots=off] }`),
  ).rejects.toThrow('names nots, but there is no such application. Write notes');
  expect(await selfman('updates notes.web')).toContain('No update as of');
});

test.each([
  ['crashes after it migrates', 'crash', /the migration has failed.*web.\d+ on peer . does not start/s],
  ['fails only on the data of production', 'data', /the migration has failed.*crashed at its first start/s],
  ['breaks a page that is in use', 'page', /\/cgi-bin\/report of web gets status 500 in place of 200/],
])('the rehearsal stops an image that %s, and sends no mail', async (_, FAULT, reason) => {
  await publish({ FAULT });
  const { mails } = outside;

  const output = await whileWriting(() => selfman('updates apply notes'));

  expect(output).toMatch(/^Failed.*migrating from 1 .*The rehearsal has not passed: the new release has failed/s);
  expect(output).toMatch(reason);
  expect(outside.mails).toEqual(mails);
  expect(await reportOf(bed.first, 'notes')).toMatchObject({ release: 1, rollout: { to: 1 } });
  expect(await selfman('updates notes')).toMatch(/failed +rejected/);
  await untilRehearsalsAreGone(bed.first);
});

test.each([
  ['fails', 'online', /does not start/],
  ['breaks a page', 'online-page', /\/cgi-bin\/report of web gets status 500/],
])('UPDATE-2: an image that %s only outside the rehearsal is undone with its data', async (_, FAULT, reason) => {
  await publish({ FAULT });

  const output = await whileWriting(() => selfman('updates apply notes'));

  expect(output).toMatch(/^Failed.*The rehearsal has passed.*was not updated.*v1 and its data are back/s);
  expect(output).toMatch(reason);
  expect(await page('report')).toBe('schema 1\n');
  expect(await selfman('status')).not.toContain('deploy again');
});

test('the loop applies a good image that migrates slowly, and sends one message', async () => {
  await setPolicy(bed, `alerts: { webhook: "${outside.webhook}" }\nupdates: { mode: act, wait: 0 }`);
  await pause(15_000);
  expect(await selfman('operations')).not.toContain('rehearsal');

  const before = outside.notices.length;
  await whileWriting(async () => {
    await publish({ MIGRATION_SECONDS: String(migrationSeconds) });
    await selfman('updates check notes');
    await eventually(async () => expect(outside.notices.length).toBeGreaterThan(before), operationMsMax);
  });

  expect(before).toBe(5);
  expect(outside.notices.slice(before)).toEqual([
    expect.stringMatching(/^notes was updated from notes:1.0.0 to notes:1.0.6, as v4. .* notes --point p\d+$/),
  ]);
  expect(await page('report')).toBe('schema 7\n');
});

test('UPDATE-5: the unchanged file keeps the updated image, unless an option asks for its own', async () => {
  expect(await deploy()).toContain('web keeps notes:1.0.6 from its update. Its file names notes:1.0.0');
  expect(await page('report')).toBe('schema 7\n');

  await expect(deploy('--exact-images')).rejects.toThrow('schema 7 is too new');
  expect(await page('report')).toBe('schema 7\n');
});

test('UPDATE-3: the command of the message undoes the update, and the loop does not apply it again', async () => {
  await selfman(/selfman (.*)$/.exec(outside.notices.at(-1))[1]);
  expect(await page('report')).toBe('schema 1\n');

  await eventually(async () => expect(await selfman('updates')).toContain('it was applied, and taken back'));
  await pause(12_000);
  expect(await selfman('operations')).not.toMatch(/rehearsal|update/);
});

test('UPDATE-2: a rollback refuses during a migration, and a cancellation takes the data back', async () => {
  await untilLoopMigrates();

  expect(await selfman('rollback notes --to 1')).toMatch(/^Failed.*selfman operations cancel notes/s);
  expect(await selfman('operations cancel notes')).toContain('The update of notes is cancelled');
  await eventually(async () => expect(await page('report')).toBe('schema 1\n'), commandMsMax);
});

test('UPDATE-5: a deployment that waits for an update keeps its image, and the message keeps its undo', async () => {
  await untilLoopMigrates();

  expect(await deploy()).toMatch(new RegExp(`Choosing its images again.*web keeps notes:1.0.${patch} from`, 's'));
  expect(await page('report')).toBe(`schema ${patch + 1}\n`);
  await eventually(async () => expect(outside.notices.at(-1)).toMatch(`to notes:1.0.${patch}, as v`));
  expect(outside.notices.at(-1)).toMatch(/apps restore notes --point p\d+$/);
});
