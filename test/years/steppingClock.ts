import { Random } from '../../src/foundation/base/index.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** The wall clock of one peer is wrong for a while, and is then corrected. */
export interface ClockFault {
  readonly peer: string;
  /** In elapsed time. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly offsetMs: number;
}

const startMs = Date.UTC(2027, 0, 1);
const offsets = [2 * minuteMs, 5 * hourMs, 3 * dayMs, 300 * dayMs, 3_000 * dayMs];
const durations = [minuteMs, 3 * hourMs, 2 * dayMs];

/** Virtual time for some peers, whose wall clocks step both ways. */
export class SteppingClock {
  readonly #faults: readonly ClockFault[];
  #offsets = new Map<string, number>();
  /** The real time since the start. The monotonic clock of each peer shows it. */
  elapsedMs = 0;

  constructor(faults: readonly ClockFault[] = []) {
    this.#faults = faults;
  }

  /** Returns a clock with a fault about every `everyMs`, on one of the peers. Faults may overlap. */
  static random(seed: number, peers: readonly string[], lengthMs: number, everyMs: number): SteppingClock {
    const random = new Random(seed);
    const pick = <T>(values: readonly T[]): T => values[random.below(values.length)]!;

    const faults = Array.from({ length: Math.floor(lengthMs / everyMs) }, (_, i) => {
      const fromMs = i * everyMs + random.below(everyMs / minuteMs) * minuteMs;
      return { peer: pick(peers), fromMs, toMs: fromMs + pick(durations), offsetMs: pick([-1, 1]) * pick(offsets) };
    });
    return new SteppingClock(faults);
  }

  /** The time that a right wall clock shows. */
  get trueMs(): number {
    return startMs + this.elapsedMs;
  }

  wallMs(peer: string): number {
    return this.trueMs + (this.#offsets.get(peer) ?? 0);
  }

  /** Calls `tick` after each step. A fault that is shorter than a step lasts for one. */
  run(lengthMs: number, stepMs: number, tick: () => void): void {
    for (const endMs = this.elapsedMs + lengthMs; this.elapsedMs < endMs;) {
      const beforeMs = this.elapsedMs;
      this.elapsedMs += stepMs;

      const active = this.#faults.filter(({ fromMs, toMs }) => fromMs <= this.elapsedMs && toMs > beforeMs);
      this.#offsets = new Map(active.map(({ peer, offsetMs }) => [peer, offsetMs]));
      tick();
    }
  }
}
