/** Follows "Continue with the surviving copy" of docs/operate/recover.md. */
import { expect, test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { deployNotes, expectOnAllCopies } from '../fixtures/testBed/systemCheck.ts';

const waitMsMax = 300_000;

async function recoverCells(survivor: Machine): Promise<void> {
  const outputOf = (words: string) => survivor.selfman(words).catch(String);

  const commands = await eventually(async () => {
    const advised = (await outputOf('status')).match(/cells recover \S+ --unsafe --http \S+/g);
    expect(advised).toHaveLength(2);
    return advised!;
  }, waitMsMax);

  for (const command of commands) {
    const consent = await eventually(async () => {
      const output = await outputOf(command);
      expect(output).toContain('--loss "');
      return /--loss ".+"/.exec(output)![0];
    });

    await survivor.selfman(`${command} ${consent}`);
  }
}

test('an application with a database and a volume continues on the last of three machines', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 5 });
  await bed.startSystem(undefined, 3);
  await deployNotes(bed);

  // A copy that has the second note also has the journal of the first one.
  for (const note of ['first-note', 'second-note'])
    await eventually(() => bed.first.request('notes', '/notes/synced', note));

  // The worst case: the survivor is neither a primary nor a synchronous standby of the database.
  const database = (await untilCopiesFollow(bed.first)).find(({ kind }) => kind === 'database')!;
  const lost = [database.primary, database.standby].map((name) => bed.machine(name));
  const survivor = bed.machines.find((machine) => !lost.includes(machine))!;
  await expectOnAllCopies(bed, 'second-note');

  await Promise.all(lost.map((machine) => machine.powerOff()));
  await recoverCells(survivor);

  await eventually(async () => {
    const waiting = (await survivor.data()).filter(({ primary }) => primary !== survivor.name);
    for (const { service } of waiting)
      await survivor.selfman(`apps promote notes.${service} ${survivor.name} --lose-commits`);
  }, waitMsMax);

  await eventually(() => survivor.request('notes', '/notes', 'later-note'), waitMsMax);
  await expectNotes(survivor, 'notes', ['first-note', 'later-note']);

  for (const { name } of lost) await survivor.selfman(`expel ${name}`);
  for (const name of 'de') await bed.machine(name).join(survivor);
  await untilCopiesFollow(survivor, waitMsMax);
  expect(await survivor.selfman('status --wait', waitMsMax)).toContain('survives now: 1 failure');

  await expectNotes(bed.machine('d'), 'notes', ['first-note', 'later-note']);
  const lines = JSON.parse(await bed.machine('e').request('notes', '/lines'));
  expect(lines).toEqual(expect.arrayContaining(['first-note', 'later-note']));
});
