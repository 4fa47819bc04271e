import { expect, test } from 'vitest';
import { RingCluster } from '../../../../test/fixtures/rigs/ringCluster.ts';
import { type Phase, phaseOf, SmoothedPhase } from './phase.ts';

const well = {
  isAlone: false,
  hasSuccessor: true,
  isSuccessorLate: false,
  isPredecessorThere: true,
  isPredecessorHeard: true,
  isInBranch: false,
};

test('each problem makes a phase worse, and the most serious one counts', () => {
  const phases = [
    {},
    { isInBranch: true },
    { isSuccessorLate: true, isInBranch: true },
    { isPredecessorHeard: false },
    { isPredecessorThere: false, isPredecessorHeard: false },
    { hasSuccessor: false },
    { isAlone: true },
  ].map((lack): Phase => phaseOf({ ...well, ...lack }));
  expect(phases).toEqual(['solid', 'liquid1', 'liquid2', 'liquid2', 'liquid3', 'liquid3', 'gas']);
});

test('a phase gets worse at once, and better after two better rounds', () => {
  const smoothedPhase = new SmoothedPhase();
  const told = (['solid', 'liquid1', 'liquid1', 'liquid3', 'solid', 'liquid3', 'solid', 'solid'] as const).map(
    (seen) => {
      smoothedPhase.observe(seen);
      return smoothedPhase.phase;
    },
  );
  expect(told).toEqual(['gas', 'liquid1', 'liquid1', 'liquid3', 'liquid3', 'liquid3', 'liquid3', 'solid']);
});

test('between two rounds it can only get worse', () => {
  const smoothedPhase = new SmoothedPhase();
  for (let i = 0; i < 2; i++) smoothedPhase.observe('solid');
  expect(smoothedPhase.seeBetween('liquid2')).toBe(true);
  expect(smoothedPhase.phase).toBe('liquid2');
  // Improvements between rounds do not count.
  for (let i = 0; i < 5; i++) expect(smoothedPhase.seeBetween('solid')).toBe(false);
  expect(smoothedPhase.phase).toBe('liquid2');
});

test('a ring is solid, melts if peers crash, evaporates if all are separated, and becomes solid again', () => {
  const cluster = new RingCluster(21);
  cluster.grow(12);
  cluster.universe.runFor(10_000);
  const phases = () => new Set(cluster.alive.map(({ phase }) => phase));
  expect(phases()).toEqual(new Set(['solid']));
  cluster.residents[3]!.host.crash();
  cluster.universe.runFor(2_500);
  expect(phases().size).toBeGreaterThan(1);
  cluster.universe.runFor(15_000);
  expect(phases()).toEqual(new Set(['solid']));
  cluster.universe.network.partition(cluster.alive.map(({ host }) => [host]));
  cluster.universe.runFor(60_000);
  expect(phases()).toEqual(new Set(['gas']));
  cluster.universe.network.heal();
  cluster.universe.runFor(40_000);
  expect(phases()).toEqual(new Set(['solid']));
  expect(cluster.misplaced()).toEqual([]);
});
