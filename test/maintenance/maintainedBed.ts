import { expect } from 'vitest';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually, expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

export const upgradeMsMax = 600_000;

/** Three machines with an application, PostgreSQL and a kept folder, and clients that write at each. */
export async function bedUnderLoad(): Promise<{ bed: TestBed; load: Load }> {
  const bed = bedForTest();
  await bed.startSystem();
  await deployNotes(bed);
  await untilCopiesFollow(bed.first);

  const load = new Load(bed, 'notes', { isPatient: true });
  await load.untilMore();
  return { bed, load };
}

export async function expectVersion({ machines }: TestBed, version: string): Promise<void> {
  for (const machine of machines) await eventually(async () => expect((await machine.status()).version).toBe(version));
}

/** Ends the load, and looks for its writes in the database and in the kept folder. */
export async function expectNothingLost({ first }: TestBed, load: Load): Promise<void> {
  await load.untilMore();
  const notes = await load.stop();
  console.log(`${notes.length} writes, with a longest pause of ${Math.round(load.longestPauseMs)} ms`);

  await expectNotes(first, 'notes', notes);
  const lines = new Set(JSON.parse(await first.request('notes', '/lines')));
  expect(notes.filter((note) => !lines.has(note))).toEqual([]);
}
