import { expect, test } from 'vitest';
import { LargeSystem } from '../fixtures/rigs/largeSystem.ts';

function idleRowsOf(peers: number, apps: number): number {
  const system = new LargeSystem({ peers, cellsPerPeer: 1, apps }, 1);
  system.form();
  system.measureIdle(2_000);
  return system.measureIdle(5_000).rows;
}

test('an idle peer reads no more rows in a system with three times the peers and applications', () => {
  expect(idleRowsOf(12, 6)).toBeLessThan(1.2 * idleRowsOf(4, 2));
});
