import { pieceBytes, stripeCount } from '../../stream/index.ts';
import { hopMsAtFirst, probesMax, rateSamples, slotsAtFirst, slotsMax, uplinkShare } from '../limits.ts';

/** A ping to a child. `bytes` is the size of the burst before it; 0 if it precedes the burst. */
interface Probe {
  readonly child: string;
  readonly bytes: number;
  /** The time at which the ping before the burst arrived, by the clock of the child. */
  startMs?: number;
}

/** Shorter transfers are too fast to measure. */
const transferMsMin = 2;
/** The assumed one-way delay to a child. */
const delayMs = 60;

/**
 * Measures the uplink of a viewer. Two pings to one child enclose a piece that is sent to all children, and the
 * bottleneck spreads them apart. Queues before the burst delay both alike.
 */
export class Uplink {
  readonly #probes = new Map<number, Probe>();
  #lastNumber = 0;
  /** The last rates, and their median, in bytes per second. */
  readonly #samples: number[] = [];
  #rate: number | undefined;
  #freeMs = 0;

  /** Returns the number of stripes that fit, for a stream of `streamRate` bytes per second. */
  slots(streamRate: number): number {
    if (this.#rate === undefined) return slotsAtFirst;
    return Math.min(slotsMax, Math.floor((uplinkShare * this.#rate * stripeCount) / streamRate));
  }

  /** Returns the time that one piece takes to this number of children. */
  hopMs(children: number): number {
    return this.#rate === undefined ? hopMsAtFirst : Math.round(delayMs + (children * pieceBytes * 1_000) / this.#rate);
  }

  /** Returns the estimated time until all that was sent has left. */
  busyMs(nowMs: number): number {
    return Math.max(0, this.#freeMs - nowMs);
  }

  onSent(bytes: number, nowMs: number, streamRate: number): void {
    this.#freeMs = Math.max(this.#freeMs, nowMs) + (bytes * 1_000) / (this.#rate ?? streamRate);
  }

  /** Returns the number for a ping. Call it with 0 before a burst, and with the bytes of the burst after it. */
  probe(child: string, bytes: number): number {
    this.#probes.set(++this.#lastNumber, { child, bytes });
    if (this.#probes.size > probesMax) this.#probes.delete(this.#probes.keys().next().value!);
    return this.#lastNumber;
  }

  onPong(child: string, number: number, arrivedMs: number): void {
    const probe = this.#probes.get(number);
    if (probe?.child !== child || !Number.isFinite(arrivedMs)) return;

    this.#probes.delete(number);
    const after = this.#probes.get(number + 1);
    if (probe.bytes === 0 && after !== undefined && after.bytes > 0) after.startMs = arrivedMs;
    if (probe.startMs === undefined) return;

    this.#samples.push((probe.bytes * 1_000) / Math.max(transferMsMin, arrivedMs - probe.startMs));
    if (this.#samples.length > rateSamples) this.#samples.shift();
    this.#rate = this.#samples.toSorted((a, b) => a - b)[(this.#samples.length - 1) >> 1];
  }

  /** Forgets the measurements, so that a viewer without slots is tried again. */
  reset(): void {
    this.#samples.length = 0;
    this.#rate = undefined;
  }
}
