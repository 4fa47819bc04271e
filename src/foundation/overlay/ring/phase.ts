import { phaseRounds } from './limits.ts';

/**
 * How stable a peer's position on the ring is (after Paul, Van Roy and Vlassov 2016). The phase depends only on the
 * present state. `solid`: both neighbours hear it, and it has no branch. `liquid1`: it is on a branch or the root of
 * one, so lookups take more hops. `liquid2`: only other peers hear its predecessor, or its successor has not answered.
 * `liquid3`: it lacks a neighbour, and may hold keys that others hold too, or none. `gas`: it is alone.
 */
export type Phase = 'solid' | 'liquid1' | 'liquid2' | 'liquid3' | 'gas';

const order: readonly Phase[] = ['solid', 'liquid1', 'liquid2', 'liquid3', 'gas'];

/** The state of a peer from which its phase is derived. It is known without extra messages. */
export interface Signs {
  readonly isAlone: boolean;
  readonly hasSuccessor: boolean;
  /** The successor has not answered the last question. */
  readonly isSuccessorLate: boolean;
  readonly isPredecessorThere: boolean;
  readonly isPredecessorHeard: boolean;
  /** It is on a branch, or the root of one. */
  readonly isInBranch: boolean;
}

export function phaseOf(signs: Signs): Phase {
  if (signs.isAlone) return 'gas';
  if (!signs.hasSuccessor || !signs.isPredecessorThere) return 'liquid3';
  if (signs.isSuccessorLate || !signs.isPredecessorHeard) return 'liquid2';
  return signs.isInBranch ? 'liquid1' : 'solid';
}

/** A phase that gets worse at once, and better only after several better rounds, so that it does not flap. */
export class SmoothedPhase {
  #phase: Phase = 'gas';
  #betterRounds = 0;

  get phase(): Phase {
    return this.#phase;
  }

  /** An observation between two rounds: it counts only if it is worse. Returns whether the phase changed. */
  seeBetween(seen: Phase): boolean {
    return order.indexOf(seen) > order.indexOf(this.#phase) && this.observe(seen);
  }

  /** The observation of a round. Returns whether the phase changed. */
  observe(seen: Phase): boolean {
    const step = order.indexOf(seen) - order.indexOf(this.#phase);
    this.#betterRounds = step < 0 ? this.#betterRounds + 1 : 0;
    if (step === 0 || (step < 0 && this.#betterRounds < phaseRounds)) return false;
    this.#phase = seen;
    this.#betterRounds = 0;
    return true;
  }
}
