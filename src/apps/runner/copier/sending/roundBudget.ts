import { monotonicMs } from '../clock.ts';
import { roundBytes, roundEntries, roundMs, sliceMs, sliceProcessorMsMin } from '../limits.ts';

interface Amount {
  readonly bytes: number;
  readonly entries: number;
}

const growthMax = 1.5;

/** A share of one round. */
export class Slice {
  readonly #sent: Amount;
  readonly #before: Amount;
  readonly #limit: Amount;
  readonly #beganMs = monotonicMs();
  readonly #usage = process.cpuUsage();

  /** `sent`: the running totals of the link. */
  constructor(sent: Amount, limit: Amount) {
    this.#sent = sent;
    this.#before = { ...sent };
    this.#limit = limit;
  }

  get used(): Amount {
    return { bytes: this.#sent.bytes - this.#before.bytes, entries: this.#sent.entries - this.#before.entries };
  }

  get isOver(): boolean {
    const { bytes, entries } = this.used;
    if (bytes >= this.#limit.bytes || entries >= this.#limit.entries) return true;
    if (monotonicMs() - this.#beganMs < sliceMs) return false;

    // A starved process still gets some work done in each round.
    const { user, system } = process.cpuUsage(this.#usage);
    return (user + system) / 1_000 >= sliceProcessorMsMin;
  }
}

/** Limits the files in a round so that it takes about `roundMs`, since the next commits wait for its end. */
export class RoundBudget implements Amount {
  bytes: number = roundBytes.min;
  entries: number = roundEntries.min;

  /** `waitedMs`: the time that the link and the copy needed for the amount. */
  adapt(used: Amount, waitedMs: number): void {
    const factor = Math.min(growthMax, roundMs / waitedMs);
    const next = (limit: number, amount: number, { min, max }: { min: number; max: number }): number => {
      const wanted = factor < 1 ? amount * factor : Math.max(limit, amount * factor);
      return Math.min(max, Math.max(min, wanted));
    };

    this.bytes = next(this.bytes, used.bytes, roundBytes);
    this.entries = next(this.entries, used.entries, roundEntries);
  }
}
