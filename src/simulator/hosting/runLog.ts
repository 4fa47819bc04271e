import { Trace, type TraceFilter } from '../../foundation/world/simulated/index.ts';
import type { Scheduler } from '../../sdk/virtualTime/index.ts';

/** The trace of a run, and its violations of invariants. */
export class RunLog {
  readonly trace: Trace;
  /** One sentence each, which begins with the name of its invariant. */
  readonly violations = new Set<string>();
  /** The same for the cases that the manual names as limits of an invariant. */
  readonly limits = new Set<string>();
  readonly #scheduler: Scheduler;
  #events = 0;

  constructor(scheduler: Scheduler, filter: TraceFilter | undefined) {
    this.#scheduler = scheduler;
    this.trace = new Trace(filter);
  }

  note(subject: string, kind: string, text: string): void {
    const { elapsedMs } = this.#scheduler;
    this.trace.note(++this.#events, elapsedMs, subject, kind, () => text);

    this.trace.mix(elapsedMs);
    for (const letter of subject + kind + text) this.trace.mix(letter.charCodeAt(0));
  }

  noteLimit(text: string): void {
    this.limits.add(text);
    this.note('check', 'limit', text);
  }

  violate(text: string): void {
    if (this.violations.has(text)) return;

    this.violations.add(text);
    this.note('check', 'violation', text);
  }
}
