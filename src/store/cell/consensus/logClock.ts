import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Clock } from '../../../foundation/world/index.ts';
import { skewMaxMs } from '../limits.ts';

/** The speed of log time, relative to the clocks, while it is ahead of them. */
const slowness = 0.9;

/** A time that a clock showed, and when it did by this peer's monotonic clock. */
interface Told {
  readonly timeMs: number;
  readonly atMs: number;
}

/**
 * The time that a leader writes into its log, in milliseconds since 1970 (CELL-12). It follows the leader's own clock,
 * but stays within `skewMaxMs` of the clocks of a majority. So a jump of one clock changes nothing, even if it is the
 * leader's. Log time never goes back. If all clocks were ahead and have been corrected, log time runs a tenth slower
 * than they do until they have caught up: a timeout of a minute then takes little longer.
 */
export class LogClock {
  readonly #clock: Clock;
  readonly #majority: number;
  readonly #others = new Map<PeerId, Told>();
  #latest: Told = { timeMs: 0, atMs: 0 };

  constructor(clock: Clock, majority: number) {
    this.#clock = clock;
    this.#majority = majority;
  }

  /** Stores the time that the clock of another member showed at `atMs` of the monotonic clock, or shortly before. */
  hear(member: PeerId, wallMs: number, atMs = this.#clock.monotonicMs()): void {
    this.#others.set(member, { timeMs: wallMs, atMs });
  }

  /** The log has an entry of this time. */
  reached(timeMs: number): void {
    const { timeMs: latestMs, atMs } = this.#latest;
    if (timeMs <= latestMs) return;
    // Keeps the fraction of a millisecond that rounding removed: entries may be less than a millisecond apart.
    this.#latest = { timeMs, atMs: Math.min(this.#clock.monotonicMs(), atMs + (timeMs - latestMs) / slowness) };
  }

  /** The time of the latest entry. No later entry may have a lower one. */
  get latestMs(): number {
    return this.#latest.timeMs;
  }

  get nowMs(): number {
    const majorityMs = this.#majorityMs();
    const wallMs = Math.max(majorityMs, Math.min(this.#clock.wallMs(), majorityMs + skewMaxMs));
    const { timeMs, atMs } = this.#latest;
    const reckonedMs = timeMs + (this.#clock.monotonicMs() - atMs) * slowness;
    return Math.max(timeMs, Math.floor(Math.max(wallMs, reckonedMs)));
  }

  /** The time that a majority of the clocks has reached, of those that are known. */
  #majorityMs(): number {
    const nowMs = this.#clock.monotonicMs();
    const times = [this.#clock.wallMs()];
    // The other clocks are projected with the monotonic clock, which does not jump with the wall clock.
    for (const { timeMs, atMs } of this.#others.values()) times.push(timeMs + nowMs - atMs);
    times.sort((a, b) => b - a);
    return times[Math.min(this.#majority, times.length) - 1]!;
  }
}
