import { checkPauseMs, retryPauseMs, sourcePollMs } from './limits.ts';

/** When the manager next asks the host of one repository. Its times are those of the monotonic clock. */
export class CheckSchedule {
  /** Why the last report has failed. */
  reportProblem: string | undefined;
  #checkProblem: string | undefined;
  /** The settings and the count of webhooks: the present ones, and those when the last check began. */
  #mark: string | undefined;
  #checkedMark: string | undefined;
  #revision: string | undefined;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #checkFailures = 0;
  #reportFailures = 0;

  get problem(): string | undefined {
    return this.#checkProblem ?? this.reportProblem;
  }

  onRecords(revision: string, wakes: number | undefined): void {
    if (revision !== this.#revision) this.onReport(undefined, Number.NEGATIVE_INFINITY);

    this.#revision = revision;
    this.#mark = `${revision} ${wakes}`;
  }

  /** `tries`: a target waits for a check, and has been interrupted that often. */
  isDue(nowMs: number, tries?: number): boolean {
    const waitedMs = nowMs - this.#checkedMs;
    if (this.#mark !== this.#checkedMark) return waitedMs >= checkPauseMs;

    const pauseMs = pauseAfter(this.#checkFailures);
    if (tries !== undefined) return waitedMs >= Math.min(sourcePollMs, Math.max(pauseMs, (tries - 1) * retryPauseMs));

    return waitedMs >= (this.#checkFailures > 0 ? pauseMs : sourcePollMs);
  }

  /** A webhook that arrives from now on causes another check. */
  onCheckBegun(): void {
    this.#checkedMark = this.#mark;
  }

  onCheckEnded(problem: string | undefined, nowMs: number): void {
    this.#checkedMs = nowMs;
    this.#checkProblem = problem;
    this.#checkFailures = problem === undefined ? 0 : this.#checkFailures + 1;
  }

  /** Its result was not stored. */
  onLostCheck(): void {
    this.#checkedMark = undefined;
  }

  mayReport(nowMs: number): boolean {
    return this.#reportFailures === 0 || nowMs - this.#reportedMs >= pauseAfter(this.#reportFailures);
  }

  onReport(problem: string | undefined, nowMs: number): void {
    this.#reportedMs = nowMs;
    this.reportProblem = problem;
    this.#reportFailures = problem === undefined ? 0 : this.#reportFailures + 1;
  }
}

function pauseAfter(failures: number): number {
  return Math.min(sourcePollMs, checkPauseMs * 2 ** failures);
}
