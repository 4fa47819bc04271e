import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';

/**
 * Decides which disk of a run may be damaged. It is only one: damage can stay hidden for long, and the other members
 * must hold what was lost.
 */
export class DiskDamageLimit {
  readonly #isWhole: () => boolean;
  #weak: SimulatedHost | undefined;

  /** `isWhole` tells whether all members are in service. Only then may data be destroyed. */
  constructor(isWhole: () => boolean) {
    this.#isWhole = isWhole;
  }

  /** The host whose disk was damaged. It may be damaged again, but no other disk may. */
  get weak(): SimulatedHost | undefined {
    return this.#weak;
  }

  /** Whether this host's disk may be damaged now. */
  mayDamage(host: SimulatedHost): boolean {
    return (this.#weak ?? host) === host && this.#isWhole();
  }

  /** Records that this host's disk was damaged. */
  note(host: SimulatedHost): void {
    this.#weak = host;
  }

  /** Whether a disk may be replaced by an empty one now. */
  mayWipe(): boolean {
    return this.#weak === undefined && this.#isWhole();
  }
}
