import { setTimeout as pause } from 'node:timers/promises';
import { bucketOf, latencyBuckets, type Traffic } from '../../hosting/index.ts';
import { drainMsMax, drainPollMs, latencyWeight, lingerMs, streamsMs, warmRequests } from './limits.ts';

/** Counts the requests to one instance, and tracks those in flight. */
export class RequestTracker {
  readonly #streams = new Set<() => void>();
  #requests = 0;
  #failures = 0;
  readonly #latencies = new Array<number>(latencyBuckets).fill(0);
  readonly #idleLatencies = new Array<number>(latencyBuckets).fill(0);
  #lastMs = 0;
  /** The number of requests without a complete response. */
  inFlight = 0;
  /** The number of responses that have begun, with any status. */
  answered = 0;
  /** The time that these get in `drain`. */
  patienceMs = drainMsMax;
  /** The moving average of the time until a response begins. */
  latencyMs = 0;

  /** Records the start of a request. Call the result when the response begins, and `end` when it is complete. */
  begin(isTimed = true): (isFailure: boolean) => void {
    const beganMs = performance.now();
    const wasIdle = this.inFlight === 0;
    this.#lastMs = beganMs;
    this.#requests++;
    this.inFlight++;

    const isWarm = this.#requests > warmRequests;
    return (isFailure) => {
      if (isFailure) this.#failures++;
      // The first requests of an instance are slower than all later ones.
      if (!isWarm || !isTimed) return;

      const tookMs = performance.now() - beganMs;
      this.latencyMs += latencyWeight * (tookMs - this.latencyMs);
      const bucket = bucketOf(tookMs);
      this.#latencies[bucket]!++;
      if (wasIdle) this.#idleLatencies[bucket]!++;
    };
  }

  /** Grows with each request that waits for its response, or has failed. */
  get unserved(): number {
    return this.#requests - this.answered + this.#failures;
  }

  end(): void {
    this.inFlight--;
  }

  /** Registers a long-lived connection, such as a websocket. Call the result when it is closed. */
  stream(close: () => void): () => void {
    this.#streams.add(close);
    return () => this.#streams.delete(close);
  }

  /** Waits until all requests are complete. Long-lived connections are closed at random times within `spreadMs`. */
  async drain(spreadMs = streamsMs): Promise<void> {
    // Requests may still arrive until all ingresses know that the instance is stopping.
    const beganMs = performance.now();
    for (const close of this.#streams) setTimeout(close, lingerMs + Math.random() * spreadMs).unref();
    while (performance.now() - beganMs < this.patienceMs + (this.#streams.size > 0 ? streamsMs : 0)) {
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
