import { busyShare, loadWindowMs } from './limits.ts';

interface Sample {
  readonly atMs: number;
  /** The time of all threads, because zlib has its own. */
  readonly cpuMs: number;
  /** On a crowded machine the event loop is busy although it gets little processor time. */
  readonly loopMs: number;
}

/** Measures the load of this process. It needs no timer: a call ends the window that is due. */
export class LoadGauge {
  #last = sampleNow();
  #isBusy = false;

  isBusy(): boolean {
    if (performance.now() - this.#last.atMs < loadWindowMs) return this.#isBusy;

    const next = sampleNow();
    const usedMs = Math.max(next.cpuMs - this.#last.cpuMs, next.loopMs - this.#last.loopMs);
    this.#isBusy = usedMs > busyShare * (next.atMs - this.#last.atMs);
    this.#last = next;

    return this.#isBusy;
  }
}

function sampleNow(): Sample {
  const { user, system } = process.cpuUsage();

  return { atMs: performance.now(), cpuMs: (user + system) / 1_000, loopMs: performance.eventLoopUtilization().active };
}
