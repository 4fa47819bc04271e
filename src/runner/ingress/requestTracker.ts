import { setTimeout as pause } from 'node:timers/promises';
import { bucketOf, latencyBuckets, type Traffic } from '../../hosting/index.ts';
import { drainMsMax, drainPollMs, lingerMs, streamsMs, warmRequests } from '../limits.ts';

/** Counts the requests to one instance, and knows those that are not answered yet. */
export class RequestTracker {
  readonly #streams = new Set<() => void>();
  #requests = 0;
  #failures = 0;
  readonly #latencies = new Array<number>(latencyBuckets).fill(0);
  readonly #idleLatencies = new Array<number>(latencyBuckets).fill(0);
  #lastMs = 0;
  /** Requests that it has not answered yet. */
  inFlight = 0;

  /** A request begins. Call the result when the answer begins, and that one's when it is complete. */
  begin(isTimed = true): (isFailure: boolean) => void {
    const beganMs = performance.now();
    const wasIdle = this.inFlight === 0;
    this.#lastMs = beganMs;
    this.#requests++;
    this.inFlight++;
    const isWarm = this.#requests > warmRequests;
    return (isFailure) => {
      if (isFailure) this.#failures++;
      // The first requests of an instance take longer than all others.
      if (!isWarm || !isTimed) return;
      const bucket = bucketOf(performance.now() - beganMs);
      this.#latencies[bucket]!++;
      if (wasIdle) this.#idleLatencies[bucket]!++;
    };
  }

  end(): void {
    this.inFlight--;
  }

  /** A connection that stays open, such as a websocket. Call the result when it is closed. */
  stream(close: () => void): () => void {
    this.#streams.add(close);
    return () => this.#streams.delete(close);
  }

  /** Waits until everything is answered. Connections that would stay open are closed one after the other. */
  async drain(): Promise<void> {
    // Until all ingresses know that it ends it may also get its first request.
    const beganMs = performance.now();
    for (const close of this.#streams) setTimeout(close, lingerMs + Math.random() * streamsMs).unref();
    while (performance.now() - beganMs < (this.#streams.size > 0 ? streamsMs + drainMsMax : drainMsMax)) {
      const isQuiet = this.inFlight === 0 && performance.now() - Math.max(this.#lastMs, beganMs) > lingerMs;
      if (isQuiet && this.#streams.size === 0) return;
      await pause(drainPollMs);
    }
  }

  get figures(): Omit<Traffic, 'app' | 'service' | 'release' | 'cpuMs'> {
    return {
      requests: this.#requests,
      failures: this.#failures,
      latencies: this.#latencies,
      idleLatencies: this.#idleLatencies,
    };
  }
}
