import type { Clock } from '../../../foundation/world/index.ts';
import { readsPerClockCheck, readTurnMs } from '../limits.ts';

/**
 * How long a peer may answer reads in one turn. Heartbeats wait behind them, and a leader that is silent for half a
 * second loses its lead. The rest is answered in later turns.
 */
export class ReadTime {
  readonly #clock: Clock;
  readonly #atTurnEnd: (run: () => void) => void;
  #beganMs: number | undefined;
  #reads = 0;

  constructor(clock: Clock, atTurnEnd: (run: () => void) => void) {
    this.#clock = clock;
    this.#atTurnEnd = atTurnEnd;
  }

  /** Called before each read. */
  isOver(): boolean {
    if (this.#reads++ % readsPerClockCheck !== 0) return false;
    const now = this.#clock.monotonicMs();
    if (this.#beganMs === undefined) {
      this.#beganMs = now;
      this.#atTurnEnd(() => {
        this.#beganMs = undefined;
      });
    }
    return now - this.#beganMs >= readTurnMs;
  }
}
