import { type CheckClock, realClock } from './checkClock.ts';
import type { CheckHost } from './checkHost.ts';
import { healthCheckMs, silentMs, silentMsMax, sparingFactor, sparingMsMax, withdrawalMs } from './limits.ts';

/** A health check that the user did not write: the default request, or the command of an image. */
export interface ImpliedCheck {
  /** Returns why it has failed; undefined if it has passed. */
  run(): Promise<string | undefined>;
  /** Whether the program responds at all, after a failure. */
  isAnswering(): Promise<boolean>;
  readonly intervalMs: number;
  /** The interval while it passes, and clients are served. */
  readonly calmMs: number;
  /** It counts as failing after this many failures in a row, or one that takes as long as those would. */
  readonly retries: number;
}

export interface ImpliedWatchInit {
  readonly host: CheckHost;
  readonly group: { readonly hasEnded: boolean };
  onResult(isReady: boolean, problem: string): void;
}

/** Runs the implied check of a started instance. SLOW-1: it never takes the last instance out of the routes. */
export class ImpliedWatch {
  readonly #check: ImpliedCheck;
  readonly #init: ImpliedWatchInit;
  readonly #clock: CheckClock;
  #failures = 0;
  #failing: { readonly problem: string; readonly sinceMs: number } | undefined;
  /** The counters of the traffic when they were last read. */
  #answered = 0;
  #unserved = 0;
  /** When it last answered anything, and when it was last in the routes. */
  #answeredMs: number;
  #routedMs: number;

  constructor(check: ImpliedCheck, init: ImpliedWatchInit, clock = realClock) {
    this.#check = check;
    this.#init = init;
    this.#clock = clock;
    this.#answeredMs = clock.nowMs();
    this.#routedMs = clock.nowMs();
  }

  /** Resolves with the reason for a restart; undefined when the program has ended. `problem`: that of its start. */
  async run(problem?: string): Promise<string | undefined> {
    if (problem !== undefined) this.#failing = { problem, sinceMs: this.#clock.nowMs() };

    // A check may take a minute, and the other instances may be lost meanwhile.
    return Promise.race([this.#repeatChecks(), this.#repeatVerdicts()]);
  }

  async #repeatChecks(): Promise<undefined> {
    await this.#rest(0);

    while (!this.#init.group.hasEnded) {
      const beganMs = this.#clock.nowMs();
      const problem = await this.#check.run();
      const tookMs = this.#clock.nowMs() - beganMs;
      this.#record(problem, beganMs);

      if (problem === undefined || (await this.#check.isAnswering())) this.#answeredMs = this.#clock.nowMs();
      await this.#rest(tookMs);
    }

    return undefined;
  }

  /** A slow check may occupy the only worker of the last instance, whose routes do not depend on the result. */
  async #spare(checkMs: number): Promise<void> {
    const { host, group } = this.#init;
    const isUndecided = this.#failures > 0 && this.#failing === undefined;
    if (isUndecided) return;

    const msMax = this.#failing === undefined ? this.#check.calmMs : sparingMsMax;
    const endMs = this.#clock.nowMs() + Math.min(sparingFactor * checkMs, msMax) - this.#check.intervalMs;

    while (this.#clock.nowMs() < endMs && !group.hasEnded && !host.standing().hasHealthySibling) {
      await this.#clock.pause(this.#check.intervalMs);
      if (this.#failing === undefined) continue;
      if (!(await this.#check.isAnswering())) return;

      this.#answeredMs = this.#clock.nowMs();
    }
  }

  /** `checkMs`: the duration of the last check. */
  async #rest(checkMs: number): Promise<void> {
    const { intervalMs, calmMs } = this.#check;
    const { host, group } = this.#init;
    const endMs = this.#clock.nowMs() + calmMs;
    const isCalm = (): boolean =>
      this.#failures === 0 && this.#failing === undefined && host.traffic.unserved <= this.#unserved;

    await this.#spare(checkMs);
    await this.#clock.pause(intervalMs);
    while (calmMs > intervalMs && isCalm() && !group.hasEnded && this.#clock.nowMs() < endMs)
      await this.#clock.pause(intervalMs);

    this.#unserved = host.traffic.unserved;
  }

  #record(problem: string | undefined, beganMs: number): void {
    const { retries, intervalMs } = this.#check;
    const nowMs = this.#clock.nowMs();
    this.#failures = problem === undefined ? 0 : this.#failures + 1;

    if (problem === undefined) this.#failing = undefined;
    else if (this.#failures >= retries || nowMs - beganMs > retries * intervalMs)
      this.#failing = { problem, sinceMs: this.#failing?.sinceMs ?? nowMs };

    // Its silence counts from the first failure, however rare the checks are.
    if (this.#failures === 1) this.#answeredMs = Math.max(this.#answeredMs, beganMs);
  }

  async #repeatVerdicts(): Promise<string | undefined> {
    while (!this.#init.group.hasEnded) {
      const reason = this.#judge();
      if (reason !== undefined) return reason;

      await this.#clock.pause(this.#failing === undefined ? healthCheckMs : healthCheckMs / 4);
    }

    return undefined;
  }

  /** Reports the state. Returns the reason for a restart. */
  #judge(): string | undefined {
    const { host, onResult } = this.#init;
    const failing = this.#failing;
    const nowMs = this.#clock.nowMs();

    if (host.traffic.answered > this.#answered) this.#answeredMs = nowMs;
    this.#answered = host.traffic.answered;

    // Instances that fail together see the reports of each other before any of them leaves.
    const isWithdrawn =
      failing !== undefined && nowMs - failing.sinceMs > withdrawalMs && host.standing().hasHealthySibling;
    if (!isWithdrawn) this.#routedMs = nowMs;

    const silenceMs = nowMs - this.#answeredMs;
    host.onImpliedCheck(failing && (silenceMs > silentMs ? 'silent' : 'answering'));
    onResult(!isWithdrawn, failing?.problem ?? '');

    const mustRestart = failing !== undefined && Math.max(silenceMs, nowMs - this.#routedMs) > silentMsMax;
    return mustRestart ? `for ${silentMsMax / 60_000} minutes ${failing.problem}` : undefined;
  }
}
