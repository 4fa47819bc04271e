import type { Traffic } from '../instance.ts';
import { errorShareMin, sampleRequestsMin } from '../limits.ts';

export type Counts = Pick<Traffic, 'requests' | 'failures'>;

interface Reading extends Counts {
  readonly atMs: number;
}

/** Follows the request counters of one release of a service on one peer. */
export class ErrorMeter {
  /** The growth of the counters in the last pass. */
  added: Counts = { requests: 0, failures: 0 };
  #last: Reading;
  /** The end of the last sample. */
  #sampled: Reading;
  /** The end of the first of the samples with errors that have followed each other until now. */
  #firstBad: Reading | undefined;

  constructor({ requests, failures }: Counts, nowMs: number) {
    this.#last = { requests, failures, atMs: nowMs };
    this.#sampled = this.#last;
  }

  get hasErrors(): boolean {
    return this.#firstBad !== undefined;
  }

  /** The length of the present series of errors. It does not grow without requests. */
  get errorsForMs(): number {
    return this.#sampled.atMs - (this.#firstBad ?? this.#sampled).atMs;
  }

  get errorsPerMs(): number {
    return this.errorsForMs === 0 ? 0 : (this.#sampled.failures - this.#firstBad!.failures) / this.errorsForMs;
  }

  observe({ requests, failures }: Counts, nowMs: number): void {
    const reading = { requests, failures, atMs: nowMs };
    if (requests < this.#last.requests) this.#restartAt(reading);

    this.added = growthOf(reading, this.#last);
    this.#last = reading;

    const sample = growthOf(reading, this.#sampled);
    if (sample.requests < sampleRequestsMin) return;

    const isBad = sample.failures >= errorShareMin * sample.requests;
    this.#firstBad = isBad ? (this.#firstBad ?? reading) : undefined;
    this.#sampled = reading;
  }

  /** The counters begin anew with their process. */
  #restartAt(reading: Reading): void {
    this.#last = reading;
    this.#sampled = reading;
    this.#firstBad = undefined;
  }
}

function growthOf(now: Counts, before: Counts): Counts {
  return { requests: now.requests - before.requests, failures: now.failures - before.failures };
}
