import { send } from './call.ts';
import type { CallFailure } from './callFailure.ts';
import { heartbeatMs } from './limits.ts';

/** Calls a URL regularly, so that a service outside notices when the whole system is down. */
export class Heartbeat {
  readonly url: string;
  failure: CallFailure | undefined;
  #dueMs = 0;

  constructor(url: string) {
    this.url = url;
  }

  /** Sends one if it is due. A failed one is due again at the next call. */
  async update(stopping: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    if (nowMs < this.#dueMs) return;

    this.#dueMs = nowMs + heartbeatMs;
    this.failure = await send({ url: this.url }, stopping);
    if (this.failure !== undefined) this.#dueMs = nowMs + (this.failure.retryAfterMs ?? 0);
  }
}
