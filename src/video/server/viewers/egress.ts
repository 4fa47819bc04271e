import { TokenBucket } from '../../stream/index.ts';
import { egressBurstSeconds, rateSeconds } from '../limits.ts';

/** `push`: a piece that its viewer passes on, so it is refused later than a response. */
export type EgressKind = 'response' | 'push';

/** The rate at which a peer may send to the viewers of all streams. */
export class EgressBudget {
  readonly #bytesPerSecond: number;
  readonly #bucket = new TokenBucket();

  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond;
  }

  take(bytes: number, kind: EgressKind, nowMs: number): boolean {
    const burst = this.#bytesPerSecond * egressBurstSeconds * (kind === 'push' ? 2 : 1);
    // A body that is larger than the burst still passes when the budget is unused.
    return this.#bucket.take(nowMs, bytes, this.#bytesPerSecond, Math.max(burst, bytes + burst / 2));
  }
}

/** Counts the bytes that a peer sends to the viewers of one stream. */
export class EgressMeter {
  readonly #budget: EgressBudget;
  readonly #nowMs: () => number;
  /** The bytes of the last seconds, by the number of the second. */
  readonly #seconds = new Map<number, number>();
  bytes = 0;

  constructor(budget: EgressBudget, nowMs = (): number => performance.now()) {
    this.#budget = budget;
    this.#nowMs = nowMs;
  }

  /** The mean over the last complete seconds. */
  get bytesPerSecond(): number {
    const now = Math.floor(this.#nowMs() / 1_000);
    let sum = 0;
    for (const [second, bytes] of this.#seconds) if (second < now && second >= now - rateSeconds) sum += bytes;
    return Math.round(sum / rateSeconds);
  }

  /** Counts the bytes if the budget allows them. */
  take(bytes: number, kind: EgressKind): boolean {
    const isAllowed = this.#budget.take(bytes, kind, this.#nowMs());
    if (isAllowed) this.count(bytes);
    return isAllowed;
  }

  /** Counts bytes that are sent in any case. */
  count(bytes: number): void {
    const now = Math.floor(this.#nowMs() / 1_000);
    this.bytes += bytes;
    this.#seconds.set(now, (this.#seconds.get(now) ?? 0) + bytes);
    if (this.#seconds.size > rateSeconds + 1) this.#seconds.delete(this.#seconds.keys().next().value!);
  }
}
