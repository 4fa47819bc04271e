import {
  failuresDown,
  failuresUp,
  helperSamplesMin,
  helpersFailed,
  outcomesKept,
  patienceDeviations,
  patienceMsMax,
  patienceMsMin,
} from '../limits.ts';
import { type Finding, isGone, isSilent, isThere } from './reports.ts';

/** The last outcomes of a kind of probe, as bits: 1 for a failure. */
class ProbeOutcomes {
  #bits = 0;
  count = 0;

  add(isFailure: boolean): void {
    this.#bits = ((this.#bits << 1) | Number(isFailure)) & ((1 << outcomesKept) - 1);
    this.count = Math.min(outcomesKept, this.count + 1);
  }

  /** Whether there was a success between two failures. A peer that was merely paused shows no such pattern. */
  get isBroken(): boolean {
    const lowest = this.#bits & -this.#bits;
    return this.#bits !== 0 && ((this.#bits + lowest) & this.#bits) !== 0;
  }

  get failures(): number {
    let failures = 0;
    for (let bits = this.#bits; bits !== 0; bits &= bits - 1) failures++;
    return failures;
  }
}

/**
 * One subject as its observer sees it: its round trips, its missed probes, and the resulting finding. Only an answer to
 * a probe proves that both directions work, so other messages are no sign of life, except for busy signals.
 */
export class ObservedPeer {
  readonly generation: number;
  readonly #direct = new ProbeOutcomes();
  readonly #helped = new ProbeOutcomes();
  #meanMs = 0;
  #deviationMs = 0;
  #isLossy = false;
  /** When the subject became silent; undefined while it answers. */
  #silentSinceMs: number | undefined;
  #isGone = false;
  probedMs = Number.NEGATIVE_INFINITY;
  /** The sequence number of the pending probe. */
  probe: number | undefined;

  constructor(generation: number) {
    this.generation = generation;
  }

  get finding(): Finding {
    if (this.#isGone || this.#isLossy) return isGone;
    return this.#silentSinceMs === undefined ? isThere : isSilent;
  }

  get silentSinceMs(): number | undefined {
    return this.#silentSinceMs;
  }

  /** The timeout of a probe, from the measured round trips (Jacobson, SIGCOMM 1988). */
  get timeoutMs(): number {
    if (this.#meanMs === 0) return patienceMsMin * 2;
    return Math.min(patienceMsMax, Math.max(patienceMsMin, this.#meanMs + patienceDeviations * this.#deviationMs));
  }

  /** The subject answered a probe of this peer after `afterMs`. */
  answered(afterMs: number): void {
    const error = afterMs - this.#meanMs;
    this.#deviationMs =
      this.#meanMs === 0 ? afterMs / 2 : this.#deviationMs + (Math.abs(error) - this.#deviationMs) / 4;
    this.#meanMs = this.#meanMs === 0 ? afterMs : this.#meanMs + error / 8;
    this.#direct.add(false);
    this.heard();
  }

  /** The subject did not answer in time. Helpers are asked next. */
  missed(): void {
    this.#direct.add(true);
  }

  /** A helper reports whether the subject answered it. */
  helperAnswered(isThere: boolean): void {
    this.#helped.add(!isThere);
    if (isThere) this.heard();
  }

  /** Neither this peer nor a helper got an answer. */
  silent(atMs: number): void {
    this.#silentSinceMs ??= atMs;
  }

  /** The suspicion time is over: the subject counts as gone. */
  end(): void {
    this.#isGone = true;
  }

  /**
   * Decides whether the subject loses so many messages that it must count as gone. If helpers reach it, only the link
   * is to blame.
   */
  judgeLosses(): void {
    const { failures } = this.#direct;
    if (this.#isLossy) {
      this.#isLossy = failures > failuresUp;
      return;
    }

    const { count } = this.#helped;
    const helpersFail = count >= helperSamplesMin && this.#helped.failures >= count * helpersFailed;
    this.#isLossy = failures >= failuresDown && this.#direct.isBroken && helpersFail;
  }

  /**
   * Other observers have counted the subject as gone for some time: a suspicion here becomes a finding (Rapid's
   * reinforcement).
   */
  confirm(): void {
    if (this.#silentSinceMs !== undefined || this.#direct.failures > failuresUp) this.#isGone = true;
  }

  /** This peer itself was paused, so the silence was not the subject's fault. */
  forgive(atMs: number): void {
    this.probe = undefined;
    if (this.#silentSinceMs !== undefined) this.#silentSinceMs = atMs;
  }

  heard(): void {
    this.#silentSinceMs = undefined;
    this.#isGone = false;
  }
}
