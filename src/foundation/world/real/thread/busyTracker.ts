import type { Address, BusyPeers, Clock } from '../../index.ts';
import { behindAfterMs, busyClockMs, busyClockRate, busySignalValidMs, catchUpMs, longTurnMs } from './limits.ts';

/** The busy signals of one peer. */
interface Signals {
  /** The first and the last signal of the latest series. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly turn: number;
  readonly behindUntilMs: number;
}

/** Measures the turns of this peer, and collects the busy signals of others. */
export class BusyTracker implements BusyPeers {
  readonly patientClock: Clock;
  /** One number that other threads can read. It rises at the start and at the end of a turn, so it is odd during one. */
  readonly turnCounter: Int32Array = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  ownBusyMs = 0;
  readonly #clock: Clock;
  readonly #signals = new Map<Address, Signals>();
  /** Infinite between turns. */
  #ownBusyFromMs = Number.POSITIVE_INFINITY;
  #othersBusyUntilMs = Number.NEGATIVE_INFINITY;
  #patientMs: number;
  #advancedMs: number;
  #skippedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#advancedMs = clock.monotonicMs();
    this.#patientMs = this.#advancedMs;
    this.patientClock = { wallMs: () => clock.wallMs(), monotonicMs: () => this.#advance() };
  }

  runTurn(run: () => void): void {
    this.#ownBusyFromMs = this.#clock.monotonicMs() + longTurnMs;
    Atomics.add(this.turnCounter, 0, 1);

    try {
      run();
    } finally {
      Atomics.add(this.turnCounter, 0, 1);
      this.#advance();
      this.ownBusyMs += Math.max(0, this.#advancedMs - this.#ownBusyFromMs);
      this.#ownBusyFromMs = Number.POSITIVE_INFINITY;
    }
  }

  onSignal(address: Address, turn: number): void {
    this.#advance();
    const nowMs = this.#advancedMs;
    this.#othersBusyUntilMs = nowMs + busyClockMs;

    for (const [other, { lastMs }] of this.#signals) if (nowMs - lastMs > catchUpMs) this.#signals.delete(other);

    const known = this.#signals.get(address);
    const firstMs = known !== undefined && this.isBusy(address) ? known.firstMs : nowMs;
    const behindUntilMs = nowMs - firstMs >= behindAfterMs ? nowMs + catchUpMs : (known?.behindUntilMs ?? nowMs);
    this.#signals.set(address, { firstMs, lastMs: nowMs, turn, behindUntilMs });

    // The start of each turn counts, like that of an own one. Otherwise a series of turns would stop the clock.
    if (known !== undefined && known.turn !== turn) this.#count(longTurnMs);
  }

  isBusy(address: Address): boolean {
    const signals = this.#signals.get(address);
    return signals !== undefined && this.#clock.monotonicMs() - signals.lastMs <= busySignalValidMs;
  }

  isBehind(address: Address): boolean {
    const signals = this.#signals.get(address);
    return signals !== undefined && this.#clock.monotonicMs() < signals.behindUntilMs;
  }

  /** Advances the patient clock by `ms`, but at most by the time that it has skipped since the last call. */
  #count(ms: number): void {
    this.#patientMs += Math.min(ms, this.#skippedMs);
    this.#skippedMs = 0;
  }

  /** Adds the time since the last call to the patient clock, and returns its time. */
  #advance(): number {
    const nowMs = this.#clock.monotonicMs();
    const calmFromMs = Math.max(this.#advancedMs, this.#othersBusyUntilMs);
    const calmMs = Math.max(0, Math.min(nowMs, this.#ownBusyFromMs) - calmFromMs);
    const busyMs = nowMs - this.#advancedMs - calmMs;

    this.#advancedMs = nowMs;
    this.#patientMs += calmMs + busyMs * busyClockRate;
    this.#skippedMs += busyMs * (1 - busyClockRate);
    return this.#patientMs;
  }
}
