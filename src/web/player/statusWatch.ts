import type { Result } from '../../foundation/base/index.ts';
import { fetchInfo, fetchStatus, type InfoError } from '../../video/client/index.ts';
import type { StreamInfo, StreamStatus } from '../../video/stream/index.ts';

/** Asks the peers about a stream, and keeps their last answer. */
export class StatusWatch {
  /** Undefined while no peer answers. */
  status: StreamStatus | undefined;
  /** The failure of the last question. */
  error: InfoError | undefined;
  /** The stream at the peer that has answered last. */
  url: URL;
  readonly #firstUrl: URL;
  #mirrors: readonly string[] = [];
  #answeredMs = Number.NEGATIVE_INFINITY;
  #isAsking = false;
  /** Spreads the questions of an audience over time. */
  readonly #jitter = 0.75 + Math.random() / 2;

  constructor(url: URL) {
    this.url = url;
    this.#firstUrl = url;
  }

  /** Renews a status that is older than about `ageMs`. Returns whether it has asked. */
  async refresh(ageMs: number): Promise<boolean> {
    if (this.#isAsking || performance.now() - this.#answeredMs < ageMs * this.#jitter) return false;

    this.#isAsking = true;
    this.status = await this.#ask(fetchStatus);
    this.#mirrors = this.status?.mirrors ?? this.#mirrors;
    this.#isAsking = false;
    this.#answeredMs = performance.now();
    return true;
  }

  async fetchInfo(): Promise<StreamInfo | undefined> {
    const info = await this.#ask(fetchInfo);
    if (info !== undefined) this.#mirrors = info.mirrors;
    return info;
  }

  /** Tries one peer after the other, because the one that has served the page may be gone. */
  async #ask<T>(fetchFrom: (url: URL) => Promise<Result<T, InfoError>>): Promise<T | undefined> {
    let error: InfoError | undefined;

    for (const href of new Set([this.url.href, ...this.#mirrors, this.#firstUrl.href])) {
      const found = await fetchFrom(new URL(href));
      if (found.ok) {
        this.url = new URL(href);
        this.error = undefined;
        return found.value;
      }

      if (error === undefined || found.error.status > 0) error = found.error;
      if (error.status > 0 && error.status < 500) break;
    }

    this.error = error;
    return undefined;
  }
}
