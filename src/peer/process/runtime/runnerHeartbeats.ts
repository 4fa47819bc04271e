import type { RequestCounts } from '../../../apps/hosting/index.ts';

/** The heartbeats of a runner, over all its restarts. */
export class RunnerHeartbeats {
  #lastMs = performance.now();
  readonly #requests = new Map<string, RequestCounts>();

  get silentMs(): number {
    return performance.now() - this.#lastMs;
  }

  add(requests: readonly RequestCounts[]): void {
    this.#lastMs = performance.now();

    for (const counts of requests) {
      const name = `${counts.app} ${counts.service}`;
      const { ended = 0, failed = 0, abandoned = 0, shed = 0 } = this.#requests.get(name) ?? {};
      this.#requests.set(name, {
        ...counts,
        ended: ended + counts.ended,
        failed: failed + counts.failed,
        abandoned: abandoned + counts.abandoned,
        shed: shed + (counts.shed ?? 0),
      });
    }
  }

  /** Returns the requests since the last call. */
  takeRequests(): readonly RequestCounts[] {
    const requests = [...this.#requests.values()];
    this.#requests.clear();
    return requests;
  }
}
