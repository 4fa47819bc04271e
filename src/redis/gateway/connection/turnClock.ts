import { patientClockOf, type World } from '../../../foundation/world/index.ts';

/** The times of the first reading in a turn. Many commands share one reading, which costs as much as finding a key. */
export class TurnClock {
  readonly #world: World;
  readonly #atTurnEnd: (run: () => void) => void;
  #reading: { readonly nowMs: number; readonly patientMs: number } | undefined;

  constructor(world: World, atTurnEnd: (run: () => void) => void) {
    this.#world = world;
    this.#atTurnEnd = atTurnEnd;
  }

  get nowMs(): number {
    return (this.#reading ?? this.#read()).nowMs;
  }

  /** The time for giving up on a wait. It nearly stops during a slow command at any peer. */
  get patientMs(): number {
    return (this.#reading ?? this.#read()).patientMs;
  }

  #read() {
    this.#atTurnEnd(() => {
      this.#reading = undefined;
    });

    this.#reading = { nowMs: this.#world.clock.monotonicMs(), patientMs: patientClockOf(this.#world).monotonicMs() };
    return this.#reading;
  }
}
