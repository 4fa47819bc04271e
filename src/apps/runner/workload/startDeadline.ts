import { type CheckClock, realClock } from './checkClock.ts';
import type { CheckHost } from './checkHost.ts';
import { noResponse } from './healthProbe.ts';
import {
  admissionMs,
  doublingsMax,
  observationMs,
  progressBytesMin,
  progressCpuMsMin,
  progressMsMax,
  settleMs,
  stallMsMax,
} from './limits.ts';

/** How a start fails its check. `mute`: without a response. `busy`: it asks for time. `faulty`: like a mistake. */
export type Symptom = 'mute' | 'busy' | 'faulty';

/** A web server sends these while the program behind it starts. */
const busyStatuses = [502, 503, 504];

export function symptomOf(status: number): Symptom {
  if (status === noResponse) return 'mute';

  return busyStatuses.includes(status) ? 'busy' : 'faulty';
}

/** Decides what becomes of a start that has not passed its check (SLOW-2). */
export class StartDeadline {
  /** The factor for all default deadlines of this start. */
  readonly factor: number;
  readonly #host: CheckHost;
  readonly #clock: CheckClock;
  readonly #beganMs: number;
  #failingSinceMs: number | undefined;
  #overdueMs: number | undefined;
  #progressMs = Number.NEGATIVE_INFINITY;

  constructor(host: CheckHost, clock = realClock) {
    this.#host = host;
    this.#clock = clock;
    this.#beganMs = clock.nowMs();

    // If another instance has started in time, this one is better moved to another peer soon.
    const mayGrow = host.hasData || !host.standing().hasHealthySibling;
    this.factor = mayGrow ? 2 ** Math.min(host.lateStarts, doublingsMax) : 1;
  }

  /** SLOW-1: whether an instance that fails its implied check is to get requests, provided that it answers. */
  mayAdmit(isLate: boolean): boolean {
    const { isLive, hasHealthySibling } = this.#host.standing();
    const nowMs = this.#clock.nowMs();
    this.#failingSinceMs ??= nowMs;

    return isLive && !hasHealthySibling && (isLate || nowMs - this.#failingSinceMs > admissionMs);
  }

  /** Whether a start that has missed a deadline goes on. It watches a program with data for some seconds. */
  async canContinue(symptom: Symptom, problem: string): Promise<boolean> {
    const { hasData, startTimeoutMs = progressMsMax, migrationMsMax = 0 } = this.#host;
    if (!hasData || this.#clock.nowMs() - this.#beganMs > startTimeoutMs) return false;

    this.#overdueMs ??= this.#clock.nowMs();
    if (await this.#hasProgress()) this.#progressMs = this.#clock.nowMs();

    const migrationEndMs = this.#beganMs + (symptom === 'faulty' ? 0 : migrationMsMax);
    if (this.#clock.nowMs() > Math.max(migrationEndMs, this.#endMs(symptom, this.#overdueMs))) return false;

    this.#host.onOverdue(problem);
    return true;
  }

  #endMs(symptom: Symptom, overdueMs: number): number {
    const { isLive, hasHealthySibling } = this.#host.standing();
    const after = (sinceMs: number, stallMs: number): number => sinceMs + this.factor * stallMs;

    // No other release or instance would take over, and a recovery would begin anew.
    const isIrreplaceable = isLive && !hasHealthySibling;
    if (symptom === 'busy' || (symptom === 'mute' && isIrreplaceable))
      return after(Math.max(overdueMs, this.#progressMs), stallMsMax.busy);

    if (symptom === 'faulty')
      return Math.max(after(overdueMs, stallMsMax.faulty), after(this.#progressMs, stallMsMax.faultyAfterProgress));

    // A program may announce a migration, and then wait for its database. Later output may come from the checks.
    const announcedMs = Math.min(overdueMs, this.#host.activity().outputMs);
    return after(Math.max(announcedMs, this.#progressMs), stallMsMax.mute);
  }

  /** No check runs meanwhile, because its work and its log lines would look like progress. */
  async #hasProgress(): Promise<boolean> {
    await this.#clock.pause(settleMs);
    const before = this.#host.activity();

    await this.#clock.pause(observationMs);
    const { cpuMs, bytes, outputMs } = this.#host.activity();

    return (
      outputMs > before.outputMs || cpuMs - before.cpuMs >= progressCpuMsMin || bytes - before.bytes >= progressBytesMin
    );
  }
}
