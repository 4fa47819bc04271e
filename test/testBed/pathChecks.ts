import { expect } from 'vitest';
import { eventually } from './dataChecks.ts';
import type { TestBed } from './testBed.ts';

/** One direction of a pair in `selfman network --json`. */
interface Pair {
  readonly from: string;
  readonly to: string;
  readonly path: 'direct' | 'dial-back' | 'forwarded' | 'older' | 'none';
  readonly via?: string;
  readonly roundTripMs?: number;
}

/** Waits until `selfman network` shows these pairs, and returns all that it shows. */
export function untilPaths(bed: TestBed, expected: readonly Pair[]): Promise<Pair[]> {
  return eventually(async () => {
    const { pairs }: { pairs: Pair[] } = JSON.parse(await bed.first.selfman('network --json'));

    for (const pair of expected) {
      const shown = pairs.find(({ from, to }) => from === pair.from && to === pair.to);
      expect(shown, `from ${pair.from} to ${pair.to}`).toMatchObject(pair);
    }

    return pairs;
  });
}

export function untilAllDirect(bed: TestBed): Promise<Pair[]> {
  const expected = bed.network.links.map(({ from, to }): Pair => ({ from, to, path: 'direct' }));

  return untilPaths(bed, expected);
}

export function untilForwarded(bed: TestBed, one: string, other: string): Promise<Pair[]> {
  return untilPaths(bed, [
    { from: one, to: other, path: 'forwarded' },
    { from: other, to: one, path: 'forwarded' },
  ]);
}
