import { expect, test } from 'vitest';
import { CellsRig, RigClient, type RigPeer } from '../../../../test/fixtures/rigs/cellsRig.ts';
import { slotKey } from './slotLayout.ts';

const slotB = { from: '~', to: '\x7f' };

/** Three members. One was away for so long that it needs a snapshot, and has just received its rows. */
function inTheMiddleOfASnapshot(seed: number): { rig: CellsRig; late: RigPeer; client: RigClient; known: number } {
  const rig = new CellsRig(seed, { policy: { checkpointBytes: 100_000 } });
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const late = rig.peers.find((peer) => peer !== rig.leaderPeer)!;
  const known = late.state!.executed.size;
  late.host.crash();
  const { checkpoints } = rig.leader!.counters;
  rig.until(20_000, () => rig.leader !== undefined && rig.leader.counters.checkpoints >= checkpoints + 4);
  late.host.start();
  rig.universe.runFor(5_000, () => rowsInSlotB(late) > 0);
  expect(rowsInSlotB(late)).toBeGreaterThan(0);
  return { rig, late, client, known };
}

function rowsInSlotB({ host }: RigPeer): number {
  const page = host.disk.engine.scan(slotB, { rowsMax: 100, bytesMax: 1_000_000 });
  return page === 'damaged' ? 0 : page.rows.length;
}

test.each([21, 22, 23])(
  'a member that was receiving a snapshot still has its own state when all others are lost, seed %i',
  (seed) => {
    const { rig, late, known } = inTheMiddleOfASnapshot(seed);
    for (const { host } of rig.peers) host.crash();
    late.host.start();
    rig.universe.runFor(1_000);
    expect(late.report!.role).toBe('follower');
    expect(late.state!.executed.size).toBeGreaterThanOrEqual(known - 20);
    // The slots may have been swapped in the last moment. An incomplete snapshot must not use disk space for ever.
    const { engine } = late.host.disk;
    const isUpper = engine.get(slotKey('1')) !== undefined;
    expect(rowsInSlotB(late)).toBe(isUpper ? 1 : 0);
    expect(engine.get('x1') === undefined).toBe(isUpper);
    expect(rig.problems).toEqual([]);
  },
);

test('a member votes with its own state until the snapshot is complete, and then with that', () => {
  const { rig, late, client } = inTheMiddleOfASnapshot(24);
  expect(late.state!.isDamaged).toBe(false);
  rig.until(5_000, () => late.report?.counters.snapshotsInstalled === 1);
  const third = rig.peers.find((peer) => peer !== late && peer !== rig.leaderPeer)!;
  third.host.crash();
  const before = client.acknowledged.length;
  rig.until(3_000, () => client.acknowledged.length > before + 10);
  late.host.crash();
  late.host.start();
  rig.until(3_000, () => client.acknowledged.length > before + 20);
  expect(late.state!.executed.size).toBeGreaterThan(before);
  expect(rig.problems).toEqual([]);
});
