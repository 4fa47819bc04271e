import type { Random } from '../../foundation/base/index.ts';
import { faultKeptProbability } from '../limits.ts';
import type { FaultKind } from './fault.ts';

/** The kinds of faults that may happen, and their relative weights. */
export type FaultWeights = Partial<Record<FaultKind, number>>;

/** Draws which kinds of faults one run has at all. Returns a function that draws one of these by its weight. */
export function drawFaults(weights: FaultWeights, random: Random): (random: Random) => FaultKind {
  const all = Object.entries(weights) as [FaultKind, number][];
  const drawn = all.filter(() => random.chance(faultKeptProbability));
  const kinds = drawn.length > 0 ? drawn : all;
  const total = kinds.reduce((sum, [, weight]) => sum + weight, 0);

  return (from) => {
    let draw = from.fraction() * total;
    for (const [kind, weight] of kinds) {
      draw -= weight;
      if (draw <= 0) return kind;
    }
    return kinds[0]![0];
  };
}
