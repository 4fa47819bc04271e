import type { StatusReport } from '../../../management/httpApi/index.ts';
import { reportHeldMsMax, reportHeldTimes } from '../core/limits.ts';

interface Made {
  readonly report: Promise<StatusReport>;
  untilMs: number;
}

/**
 * Caches the status report. With thousands of cells a report takes a while to make, on the thread that also runs the
 * cells. So the time in the cache is proportional to the time that the report took. In a small system that is nearly
 * nothing.
 */
export class CachedReport {
  readonly #make: () => Promise<StatusReport>;
  #last: Made | undefined;

  constructor(make: () => Promise<StatusReport>) {
    this.#make = make;
  }

  get(): Promise<StatusReport> {
    if (this.#last === undefined || performance.now() >= this.#last.untilMs) this.#last = this.#begin();
    return this.#last.report;
  }

  /** Clears the cache after a change, so that the next report shows it. */
  clear(): void {
    this.#last = undefined;
  }

  #begin(): Made {
    const beganMs = performance.now();
    const made: Made = { report: this.#make(), untilMs: Number.POSITIVE_INFINITY };
    const drop = (): void => {
      made.untilMs = 0;
    };

    const hold = ({ systemId }: StatusReport): void => {
      // The report is useless if the peer has not joined yet or was too busy to report its state.
      if (systemId === '') return drop();
      const nowMs = performance.now();
      made.untilMs = nowMs + Math.min(reportHeldMsMax, (nowMs - beganMs) * reportHeldTimes);
    };

    void made.report.then(hold, drop);
    return made;
  }
}
