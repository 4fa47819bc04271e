import { pieceBytes, segmentMs, stripeCount } from '../../stream/index.ts';
import { burstGapMs, copiesMax, hopMsAtFirst, probesMax, slotRetryMs, slotsAtFirst, uplinkShare } from '../limits.ts';

/** A ping that was sent behind `bytes` of a burst. */
interface Probe {
  readonly child: string;
  readonly sentMs: number;
  readonly burstMs: number;
  readonly bytes: number;
}

/** The weight of a new measurement in the moving averages. */
const gain = 0.4;
/** Shorter transfers are too fast to measure. */
const transferMsMin = 5;

/**
 * Measures the uplink of a viewer by the pieces that it sends to other sites. A ping behind a burst returns when the
 * burst has passed the bottleneck. Slow children and earlier bursts only lower a sample, so the highest one counts.
 */
export class Uplink {
  readonly #probes = new Map<number, Probe>();
  readonly #roundTrips = new Map<string, number>();
  #lastNumber = 0;
  #burst = { startMs: 0, lastMs: Number.NEGATIVE_INFINITY, bytes: 0 };
  #bestRate = 0;
  #delays: number[] = [];
  #measuredMs = 0;
  /** In bytes per second. */
  #rate: number | undefined;
  #hopMs = hopMsAtFirst;

  /** The time from the arrival of a stripe here to its arrival at a child. */
  get hopMs(): number {
    return Math.round(this.#hopMs);
  }

  /** Returns the number of stripes that fit, for a stream of `streamRate` bytes per second. */
  slots(streamRate: number): number {
    if (this.#rate === undefined) return slotsAtFirst;
    return Math.min(copiesMax * stripeCount, Math.floor((uplinkShare * this.#rate * stripeCount) / streamRate));
  }

  onSent(bytes: number, nowMs: number): void {
    if (nowMs - this.#burst.lastMs > burstGapMs) this.#burst = { startMs: nowMs, lastMs: nowMs, bytes: 0 };
    this.#burst.lastMs = nowMs;
    this.#burst.bytes += bytes;
  }

  /** Returns the number for a ping. The first one to a child measures only the round trip. */
  probe(child: string, nowMs: number): number {
    const bytes = this.#roundTrips.has(child) ? this.#burst.bytes : 0;
    this.#probes.set(++this.#lastNumber, { child, sentMs: nowMs, burstMs: this.#burst.startMs, bytes });
    if (this.#probes.size > probesMax) this.#probes.delete(this.#probes.keys().next().value!);
    return this.#lastNumber;
  }

  onPong(child: string, number: number, nowMs: number): void {
    const probe = this.#probes.get(number);
    if (probe?.child !== child) return;
    this.#probes.delete(number);
    const delayMs = nowMs - probe.sentMs;
    const roundTripMs = Math.min(delayMs, this.#roundTrips.get(child) ?? delayMs);
    this.#roundTrips.set(child, roundTripMs);
    if (probe.bytes === 0) return;
    this.#delays.push(delayMs - roundTripMs / 2);
    if (probe.bytes < pieceBytes) return;
    const transferMs = Math.max(transferMsMin, nowMs - probe.burstMs - roundTripMs);
    this.#bestRate = Math.max(this.#bestRate, (probe.bytes * 1_000) / transferMs);
  }

  remove(child: string): void {
    this.#roundTrips.delete(child);
  }

  /** Updates the estimates, once for each segment. */
  tick(nowMs: number): void {
    if (nowMs - this.#measuredMs < segmentMs) return;
    if (this.#bestRate === 0) {
      if (nowMs - this.#measuredMs > slotRetryMs && this.#roundTrips.size === 0) this.#rate = undefined;
      return;
    }
    const delayMs = this.#delays.sort((a, b) => a - b)[this.#delays.length >> 1]!;
    const isFirst = this.#rate === undefined;
    this.#hopMs += (isFirst ? 1 : gain) * (delayMs - this.#hopMs);
    // A queue that outlasts a segment is the only proof that the line has become slower.
    const before = this.#rate ?? this.#bestRate;
    if (isFirst || this.#bestRate > before || delayMs > segmentMs)
      this.#rate = before + gain * (this.#bestRate - before);
    this.#measuredMs = nowMs;
    this.#bestRate = 0;
    this.#delays = [];
  }
}
