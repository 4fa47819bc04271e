import { LatencySample } from './latencySample.ts';
import {
  boldShareStep,
  helpedFactor,
  leapFactor,
  overdueFactor,
  overdueMsMin,
  queuedKindsMax,
  queueFactor,
  queueMarginMs,
  raisesMax,
  restTrialsMax,
  shareStep,
  suspectFactor,
  suspectMarginMs,
  trialErrorMax,
  trialRequestsMax,
  trialRequestsMin,
} from './limits.ts';
import type { QueueDetector, Suspicion } from './queueDetector.ts';

/**
 * `verifying`: tries whether a small share lowers the latency at all. `refuted`: it does not. `lowering`: halves the
 * share until that stops helping, which gives the latency without a queue. `tracking`: keeps the share near the
 * largest one with that latency.
 */
type Phase = 'verifying' | 'refuted' | 'lowering' | 'tracking';

/** Finds by trials the share that keeps an instance busy without a queue inside it. */
export class ShareSearch {
  phase: Phase = 'verifying';
  /** The unanswered requests that each client may have. */
  share: number;
  /** LOAD-1: a smaller share has lowered the latency, and a larger one has raised it again. */
  isSaturated = false;
  /** The mean of the last trial. */
  latencyMs: number;
  readonly suspicion: Suspicion;
  /** The kinds of request that were found in the queue. */
  readonly kinds = new Set<QueueDetector>();
  #unqueued = new LatencySample();
  #trial = new LatencySample();
  #trialSize = trialRequestsMin;
  #enrolled = 0;
  #slowestMs: number;
  #raises = 0;
  /** The largest share that has caused a queue in this saturation, and the larger ones that were tried since. */
  #queuedShare = 0;
  #raisesBeyond = 0;
  #step = shareStep;
  #wasQueued = false;
  #restTrials = 1;
  #restLeft = 0;

  /** `unanswered`: the requests of the client whose response has raised the suspicion. */
  constructor(suspicion: Suspicion, unanswered: number) {
    this.suspicion = suspicion;
    this.latencyMs = suspicion.latencyMs;
    this.#slowestMs = suspicion.latencyMs;
    this.share = Math.ceil((unanswered * suspicion.usualMs) / suspicion.latencyMs / 4) || 1;
  }

  /** An older request waits for something other than its turn. */
  get overdueMs(): number {
    return Math.max(overdueMsMin, overdueFactor * this.#slowestMs);
  }

  get hasTrial(): boolean {
    return this.#enrolled > 0;
  }

  /**
   * Returns whether a request that starts now belongs to the trial. A trial waits for all its requests, because the
   * first responses alone would be the fast ones.
   */
  enrol(): boolean {
    if (this.phase === 'refuted' || this.#enrolled >= this.#trialSize) return false;

    this.#enrolled++;
    return true;
  }

  /** A request of the trial has ended without a response. */
  withdraw(): void {
    this.#enrolled--;
  }

  onResponse(latencyMs: number): void {
    this.#slowestMs = Math.max(latencyMs, this.#slowestMs);

    // The requests that were sent before the search show that the queue has grown further. The last of them are
    // the slowest even without a queue, so they count only up to a limit.
    const queueMs = Math.min(latencyMs, this.suspicion.latencyMs / helpedFactor);
    if (this.phase === 'verifying' && !this.hasTrial) this.latencyMs = Math.max(this.latencyMs, queueMs);
  }

  /** Whether the share applies to a kind. Requests for many paths would take too long to find one by one. */
  isLimiting(kind: QueueDetector): boolean {
    const isGeneral = this.kinds.size >= queuedKindsMax;
    return this.kinds.has(kind) || (isGeneral && kind.usualMs < suspectFactor * this.suspicion.latencyMs);
  }

  /** Whether a response of another kind is as late as those that have raised the suspicion. */
  isInSameQueue(latencyMs: number, usualMs: number): boolean {
    const isSimilar = latencyMs > this.suspicion.latencyMs / 2 && latencyMs < this.overdueMs;
    return isSimilar && latencyMs > queueFactor * usualMs;
  }

  /** A request of the trial was answered, or is overdue. */
  onResult(latencyMs: number): void {
    const trial = this.#trial;
    trial.add(latencyMs);
    if (this.#isSlowByItself(latencyMs)) this.phase = 'refuted';
    if (trial.count < this.#trialSize || this.phase === 'refuted') return;

    const isVague = trial.errorMs > trialErrorMax * trial.meanMs && trial.count < trialRequestsMax;
    if (isVague && this.phase !== 'verifying') {
      this.#trialSize *= 2;
      return;
    }

    if (this.#isContradictedBy(trial)) this.phase = 'refuted';
    else if (this.phase === 'tracking') this.#track(trial);
    else this.#lower(trial);

    this.latencyMs = trial.meanMs;
    this.#slowestMs = Math.max(this.#slowestMs / 2, trial.meanMs);
    this.#trialSize = Math.min(trialRequestsMax, Math.max(trialRequestsMin, this.share, Math.ceil(trial.count / 2)));
    this.#trial = new LatencySample();
    this.#enrolled = 0;
  }

  /** A request is as slow as the suspected queue even with the smallest shares, and far beyond the usual variation. */
  #isSlowByItself(latencyMs: number): boolean {
    const { usualMs, latencyMs: queuedMs } = this.suspicion;
    const isEarly = this.phase !== 'tracking' && !this.isSaturated;

    return isEarly && latencyMs > helpedFactor * queuedMs && latencyMs > leapFactor * usualMs + overdueMsMin;
  }

  /** The first trial is small, and may have been fast by chance. Then a still smaller share is as slow as the queue. */
  #isContradictedBy({ meanMs }: LatencySample): boolean {
    return this.phase === 'lowering' && !this.isSaturated && meanMs > helpedFactor * this.suspicion.latencyMs;
  }

  #lower(trial: LatencySample): void {
    const hasHelped = trial.meanMs + trial.errorMs < helpedFactor * this.latencyMs;
    this.#unqueued = trial;
    if (hasHelped && this.#queuedShare > 0) this.isSaturated = true;

    if (!hasHelped && this.phase === 'verifying') this.phase = 'refuted';
    else if (hasHelped && this.share > 1) this.#halve();
    else this.#beginTracking();
  }

  #beginTracking(): void {
    this.phase = 'tracking';
    this.#raise();
  }

  #halve(): void {
    this.phase = 'lowering';
    this.share = Math.ceil(this.share / 2);
  }

  #track(trial: LatencySample): void {
    const { meanMs, errorMs } = this.#unqueued;
    // A latency that would raise no suspicion comes from the turns of the ingress as much as from the instance.
    const isQueued = trial.meanMs > Math.max(suspectMarginMs, queueFactor * (meanMs + errorMs) + queueMarginMs);
    const isFaster = trial.meanMs + 2 * trial.errorMs < helpedFactor * meanMs;
    // The requests or the machine have changed since the latency without a queue was measured.
    const isOutdated = isFaster || (isQueued && this.#wasQueued);
    if (this.#wasQueued && !isQueued) this.isSaturated = true;
    this.#wasQueued = isQueued && !isOutdated;

    if (isQueued) {
      this.#queuedShare = Math.max(this.#queuedShare, this.share);
      this.#raisesBeyond = 0;
    }

    if (isOutdated) {
      this.#restLeft = 0;
      this.#halve();
    } else if (isQueued) this.#stepBack();
    else if (this.#restLeft > 0) this.#restLeft--;
    else this.#raise();
  }

  /** Each attempt with a share that is too large delays all clients, so the attempts become rarer. */
  #stepBack(): void {
    this.share = Math.max(1, Math.floor(this.share / this.#step));
    this.#restLeft = this.#raises > 0 ? this.#restTrials : 0;
    this.#restTrials = Math.min(restTrialsMax, 2 * this.#restTrials);
    this.#raises = 0;
  }

  #raise(): void {
    this.#step = this.isSaturated ? shareStep : boldShareStep;
    this.share = Math.ceil(this.share * this.#step);
    this.#raises++;

    // The way back up after a halving says nothing new about the capacity.
    if (this.share > this.#queuedShare) this.#raisesBeyond++;
    if (this.#raisesBeyond <= raisesMax) return;

    this.isSaturated = false;
    this.#queuedShare = 0;
    this.#restTrials = 1;
  }
}
