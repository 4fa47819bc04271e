import { expect, test } from 'vitest';
import { CellsRig, RigClient, type RigPeer } from '../../../test/fixtures/rigs/cellsRig.ts';

/** Damages the state's metadata row, in either slot. */
function damageState({ host: { disk } }: RigPeer): void {
  const isDamaged = ['x', '~x'].some((from) => disk.damageRow({ from, to: `${from}~` }));
  expect(isDamaged).toBe(true);
}

test('a peer starts even if the applied index of a state is unreadable, and fetches the state again', () => {
  const rig = new CellsRig(31);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(3_000);
  const hurt = rig.peers.find((peer) => peer !== rig.leaderPeer)!;
  hurt.host.crash();
  damageState(hurt);
  hurt.host.start();
  rig.until(5_000, () => hurt.report?.role === 'follower' && hurt.report.durable > rig.leader!.durable - 50);
  client.isStopped = true;
  expect(rig.problems).toEqual([]);
});
