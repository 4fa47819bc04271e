import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Clock } from '../../../foundation/world/index.ts';
import { leaseDriftMs, leaseMs } from '../limits.ts';
import type { Ballot } from './ballot.ts';

/** A moment on both clocks: if one of them stood still, the other shows it. */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export function momentOf(clock: Clock): Moment {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
}

/**
 * The leader's right to answer reads without asking the others, while a majority has granted it and will promise no
 * other leader.
 */
export class LeaseHolder {
  readonly #clock: Clock;
  readonly #majority: number;
  readonly #grants = new Map<PeerId, Moment>();
  #isGivenUp = false;

  constructor(clock: Clock, majority: number) {
    this.#clock = clock;
    this.#majority = majority;
  }

  /** A member granted the lease that was requested at `sentAt`, a moment before the request was sent (CELL-6). */
  granted(by: PeerId, sentAt: Moment): void {
    const last = this.#grants.get(by);
    if (last === undefined || sentAt.monotonicMs > last.monotonicMs) this.#grants.set(by, sentAt);
  }

  /** The member has promised another leader, so its grant is void, whatever the clocks say. */
  revoked(by: PeerId): void {
    this.#grants.delete(by);
  }

  /** Ends the lease for good: from now on the next epoch may decide without this leader. */
  giveUp(): void {
    this.#isGivenUp = true;
  }

  /** Whether a majority, including this leader, is still bound not to promise another candidate. */
  isValid(): boolean {
    if (this.#isGivenUp) return false;
    let holders = 1;
    const now = momentOf(this.#clock);
    for (const sentAt of this.#grants.values()) if (isWithin(sentAt, now)) holders++;
    return holders >= this.#majority;
  }
}

function isWithin(sentAt: Moment, now: Moment): boolean {
  // On a machine that was suspended the wall clock is further ahead, so the longer of the two spans counts.
  const elapsedMs = Math.max(now.monotonicMs - sentAt.monotonicMs, now.wallMs - sentAt.wallMs);
  return elapsedMs < leaseMs - leaseDriftMs;
}

/** The other side of a lease: the leader to which this member is bound, and until when. */
export class LeaseGranter {
  readonly #clock: Clock;
  #holder: PeerId;
  #untilMs: number;

  /** Grants are not stored. After a restart the holder of the last promise may still have a lease (CELL-7). */
  constructor(clock: Clock, promised: Ballot) {
    this.#clock = clock;
    this.#holder = promised.member;
    this.#untilMs = promised.member === '' ? 0 : clock.monotonicMs() + leaseMs;
  }

  grant(holder: PeerId): void {
    this.#holder = holder;
    this.#untilMs = this.#clock.monotonicMs() + leaseMs;
  }

  /** Whether a promise to the candidate would break a lease. */
  blocks(candidate: PeerId): boolean {
    return candidate !== this.#holder && this.#clock.monotonicMs() < this.#untilMs;
  }
}
