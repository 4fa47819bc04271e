import { expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { version } from '../../src/management/httpApi/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { recoverFromTotalLoss, setUpBackups } from '../fixtures/containers/containerBed.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { startNpmMirror } from '../fixtures/testBed/mirror.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { expectVersion, upgradeMsMax } from '../maintenance/maintainedBed.ts';

/* The life of three machines and an application with PostgreSQL and a volume. Each test goes on from the one before. */

const lastRelease = { commit: 'ed91591d3', version: '0.7.0' };
const options = { timeout: testMsMax };
const settleMsMax = 180_000;

const bed = bedForFile();
const { first } = bed;
const notes = new Set<string>();

async function write(machine: Machine, note: string): Promise<void> {
  await eventually(() => machine.request('notes', '/notes', note), settleMsMax);

  // A volume promises only what was synced.
  await eventually(() => machine.selfman('exec notes.web -- sync data/notes.txt data < /dev/null'));
  notes.add(note);
}

/** The database and the volume have exactly the expected notes. A repeated request may have stored one twice. */
async function expectNotesAt(machine: Machine): Promise<void> {
  for (const path of ['/notes', '/lines']) {
    const stored = JSON.parse(await eventually(() => machine.request('notes', path), settleMsMax));
    expect(new Set(stored), `${path} at ${machine.name}`).toEqual(notes);
  }
}

test('the last release is installed, and runs an application', options, async () => {
  await startNpmMirror(bed);
  await bed.installSystem(builtCommit(lastRelease.commit));
  await deployNotes(bed);
  await untilCopiesFollow(first, settleMsMax);

  await write(first, 'released');
  for (const machine of bed.machines) await expectNotesAt(machine);
});

test('an upgrade that fails on the second machine takes the first one back', options, async () => {
  const beforeStart = "if (process.cwd().endsWith('/c')) throw new Error('a bug')";
  const broken = await packNext(bed.folder, { version: '9.0.0', beforeStart });

  await expect(first.selfman(`upgrade ${broken} --fetch`, upgradeMsMax)).rejects.toThrow(/failed on peer c/);

  await expectVersion(bed, lastRelease.version);
  expect(bed.machine('b').log.match(/restarts with another version/g)).toHaveLength(2);
  await write(first, 'reverted');
  await expectNotesAt(first);
});

test('the system is upgraded to this version', options, async () => {
  const tarball = await bed.pack();
  await first.selfman('status --wait', commandMsMax);

  await first.selfman(`upgrade ${tarball.path} --fetch`, upgradeMsMax);

  await expectVersion(bed, version);
  await eventually(async () => expect((await first.status()).featureLevel).toBe(featureLevel), settleMsMax);
  await expectNotesAt(first);
});

test('a new release of the application keeps its data', options, async () => {
  await first.run('touch notes/changed');

  expect(await first.selfman('deploy ./notes', commandMsMax)).toContain('v2 is live');

  await write(first, 'deployed');
  await expectNotesAt(first);
});

test.for(['database', 'folder'])('the machine with the primary of the %s is lost', options, async (kind) => {
  const reports = await untilCopiesFollow(first, settleMsMax);
  const lost = bed.machine(reports.find((report) => report.kind === kind)!.primary);
  const survivor = bed.machines.find((machine) => machine !== lost)!;

  await lost.powerOff();
  await write(survivor, `without the ${kind}`);
  await expectNotesAt(survivor);

  await lost.powerOn();
  await first.selfman('status --wait', commandMsMax);
  await expectNotesAt(lost);
});

test('a restore undoes a mistake', options, async () => {
  await setUpBackups(bed);
  await first.selfman('backups now', commandMsMax);
  const before = new Date().toISOString();
  await write(first, 'mistake');

  for (const part of ['--database notes.db', '--folder notes.web'])
    await first.selfman(`backups restore ${part} --at ${before}`, commandMsMax);

  notes.delete('mistake');
  await expectNotesAt(first);
});

test('new machines recover everything after a total loss', options, async () => {
  await write(first, 'restored');
  await first.selfman('backups now', commandMsMax);

  // New machines have this version, and not the installation of the last release.
  for (const machine of bed.machines) await machine.run('rm global/bin/selfman');
  await bed.linkProgram();
  await recoverFromTotalLoss(bed);

  for (const machine of bed.machines) await expectNotesAt(machine);
});
