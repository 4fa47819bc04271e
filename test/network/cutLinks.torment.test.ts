import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { noteDelay } from '../fixtures/delay.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { untilAllDirect, untilForwarded } from '../fixtures/testBed/pathChecks.ts';
import { deployNotes, expectEverythingWorks } from '../fixtures/testBed/systemCheck.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const outageGoalMs = 10_000;
/** Time enough for a late failover to show. */
const cutMsMin = 20_000;
const links = sized({
  small: [['a', 'b']],
  large: [
    ['a', 'b'],
    ['a', 'c'],
    ['b', 'c'],
  ],
});
const directions = links.flatMap((link) => [link, link.toReversed()]);

/** Checks by the byte counters that the log of the database goes straight to each copy. */
async function expectDirectReplication(bed: TestBed): Promise<void> {
  const reports = await untilCopiesFollow(bed.first);
  const { primary, copies } = reports.find(({ kind }) => kind === 'database')!;
  const goals = copies.map(({ peer }) => ({ peer, bytes: bed.network.sentBytes(primary, peer) + 5e6 }));

  await bed.first.request('notes', '/fill/database', '5');

  await eventually(async () => {
    for (const { peer, bytes } of goals) {
      expect(bed.network.sentBytes(primary, peer), `bytes from ${primary} to ${peer}`).toBeGreaterThan(bytes);
    }
  }, 5_000);
}

const bed = bedForFile();

beforeAll(async () => {
  await bed.startSystem();
  await deployNotes(bed);
  await untilCopiesFollow(bed.first);
}, testMsMax);

afterEach(async () => {
  bed.network.heal();
  await untilAllDirect(bed);
}, testMsMax);

test.each(links)('everything works with the link %s-%s cut both ways', { timeout: testMsMax }, async (one, other) => {
  bed.network.cut(one, other);

  await untilForwarded(bed, one, other);
  await expectEverythingWorks(bed);
});

test.each(directions)('everything works with a cut from %s to %s', { timeout: testMsMax }, async (from, to) => {
  bed.network.cutOneWay(from, to);

  await untilForwarded(bed, from, to);
  await expectEverythingWorks(bed);
});

test.each(links)('cutting %s-%s under load loses no write, and heals', { timeout: testMsMax }, async (one, other) => {
  const load = new Load(bed, 'notes');
  await load.untilMore();

  bed.network.cut(one, other);
  await pause(cutMsMin);
  await load.untilMore();
  await untilForwarded(bed, one, other);

  bed.network.heal();
  await untilAllDirect(bed);
  await eventually(() => expectDirectReplication(bed), 120_000);
  await load.untilMore();

  await expectNotes(bed.first, 'notes', await load.stop());
  noteDelay('writes over a cut link', load.longestPauseMs, outageGoalMs);
});
