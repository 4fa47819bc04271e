import type { Contact } from './contact.ts';
import type { Merging } from './merging.ts';
import type { Neighbours } from './neighbours.ts';
import type { Phase, SmoothedPhase } from './phase.ts';

/** A peer's position: it holds the keys after its predecessor up to itself. */
export interface Place {
  readonly self: Contact;
  readonly predecessor: Contact | undefined;
  readonly successor: Contact | undefined;
}

/** The state of one peer. It can be read at any time. */
export interface RingView extends Place {
  /** The successor and the peers after it, the nearest first. */
  readonly successors: readonly Contact[];
  readonly phase: Phase;
  /** Number of peers of other rings that it still has to search. */
  readonly strangers: number;
}

export function viewOf(neighbours: Neighbours, merging: Merging, smoothedPhase: SmoothedPhase): RingView {
  return {
    self: neighbours.self,
    get predecessor() {
      return neighbours.predecessor;
    },
    get successor() {
      return neighbours.successor;
    },
    get successors() {
      return neighbours.successors;
    },
    get phase() {
      return smoothedPhase.phase;
    },
    get strangers() {
      return merging.waiting;
    },
  };
}
