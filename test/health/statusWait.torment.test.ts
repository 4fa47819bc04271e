import { readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';

const programs = join('/usr/lib/postgresql', readdirSync('/usr/lib/postgresql')[0]!, 'bin');
const linkOn = ({ home }: Machine) => join(home, 'postgres');

/** Afterwards the machine has PostgreSQL only while its link exists. */
async function restart(machine: Machine): Promise<void> {
  await machine.stopPeer();
  await machine.startPeer(`SELFMAN_POSTGRES_PATH=${linkOn(machine)} selfman start --data ./a`);
}

test('status --wait waits for the copies of a database that the peers can hold, and for no others', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest();
  const b = bed.machine('b');
  await bed.startSystem();
  await restart(b);
  await restart(bed.machine('c'));
  await deployNotes(bed);

  expect(await bed.first.selfman('status --wait')).toMatch(
    /survives now: 0 failures.*notes.db has its only copy on a/s,
  );

  symlinkSync(programs, linkOn(b));
  await restart(b);
  expect(await bed.first.selfman('status --wait')).toContain('survives now: 1 failure');

  // An upgrade of the operating system removes this version of PostgreSQL.
  rmSync(linkOn(b));
  await restart(b);

  const waiting = bed.first.spawn('selfman status --wait --data ./a');
  let said = '';
  waiting.stderr.on('data', (chunk) => (said += chunk));
  await expect.poll(() => said, { timeout: 90_000 }).toMatch(/Waiting: the database notes.db .* is not installed/);
  expect(waiting.exitCode).toBeNull();

  symlinkSync(programs, linkOn(b));
  await expect.poll(() => waiting.exitCode, { timeout: 180_000 }).toBe(0);
});
