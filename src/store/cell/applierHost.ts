import type { AppliedGroup } from '../state/index.ts';
import type { Ballot } from './consensus/ballot.ts';

export interface ApplierHost {
  applied(index: number, groups: readonly AppliedGroup[]): void;
  /** A stop-sign is chosen and applied: the epoch ends, and the next one begins right after this call. */
  onEpochEnd(): void;
  readonly isLeading: boolean;
  onEpochStart(): void;
  /** The cell is sealed: it has no leader any more. */
  sealed(): void;
  /**
   * This cell is about to absorb the one above. The leader tells the others at once, so that all members do it at the
   * same time.
   */
  absorbs(): void;
  /** Entries that this replica did not have were chosen: if it leads, its ballot has been superseded. */
  onSuperseded(): void;
  /** The state here is missing or too old: the replica stops leading until `onReady`. */
  onStateLost(): void;
  /** The replica takes part (again). `promise` is the highest ballot that it may have promised in this epoch. */
  onReady(promise: Ballot): void;
  flushLater(): void;
}
