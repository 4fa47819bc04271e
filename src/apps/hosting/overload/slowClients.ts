import {
  banFirstMs,
  banMsMax,
  bansMax,
  hastyProbeMs,
  manyStuckRequests,
  probeMs,
  stuckDownloadsMax,
  stuckRequestsMin,
} from './limits.ts';

/** An open request at an instance. `upload` and `download` wait for the client, and `response` for the instance. */
export interface Transfer {
  readonly client: string;
  readonly waitsFor: 'upload' | 'download' | 'response' | 'nothing';
}

/** A client that may hold all workers of an instance. */
export interface SlowClient {
  readonly client: string;
  readonly stuck: number;
  /** It is banned unless the instance responds to a probe or a request in this time; 0: it is banned at once. */
  readonly probeMs: number;
}

/** Decides which client may block an instance by sending or reading slowly, and how long it is banned if it does. */
export class SlowClients {
  readonly #bans = new Map<string, { readonly ms: number; readonly untilMs: number }>();
  /** The last probe began while the instance waited for this many requests. */
  #probedAt = 0;

  /** Returns a suspect again only after the instance has begun to wait for more requests. */
  suspectIn(transfers: Iterable<Transfer>): SlowClient | undefined {
    const counts = countsIn(transfers);
    let suspect = { client: '', stuck: 0 };
    let held = 0;

    for (const [client, { upload, download, response }] of counts) {
      if (download >= stuckDownloadsMax) return { client, stuck: download, probeMs: 0 };

      // The requests after a stuck download have not reached a worker yet, and will be as slow.
      const stuck = upload + download + (download > 0 ? response : 0);
      if (stuck > suspect.stuck) suspect = { client, stuck };
      held += upload + download;
    }

    const hasGrown = held > this.#probedAt;
    const isSuspect = suspect.stuck >= stuckRequestsMin;
    this.#probedAt = isSuspect ? held : 0;
    if (!isSuspect || !hasGrown) return undefined;

    return { ...suspect, probeMs: suspect.stuck >= manyStuckRequests ? hastyProbeMs : probeMs };
  }

  /** Lets the next call of `suspectIn` return a suspect, however many requests were probed before. */
  reset(): void {
    this.#probedAt = 0;
  }

  /** A ban soon after another one lasts twice as long. */
  ban(client: string, nowMs: number): void {
    const last = this.#bans.get(client);
    const ms = last !== undefined && nowMs < last.untilMs + banMsMax ? Math.min(banMsMax, 2 * last.ms) : banFirstMs;
    this.#bans.set(client, { ms, untilMs: nowMs + ms });
    if (this.#bans.size <= bansMax) return;

    const [firstToEnd] = [...this.#bans].reduce((a, b) => (b[1].untilMs < a[1].untilMs ? b : a));
    this.#bans.delete(firstToEnd);
  }

  banLeftMs(client: string, nowMs: number): number {
    return Math.max(0, (this.#bans.get(client)?.untilMs ?? nowMs) - nowMs);
  }
}

function countsIn(transfers: Iterable<Transfer>): ReadonlyMap<string, Record<Transfer['waitsFor'], number>> {
  const counts = new Map<string, Record<Transfer['waitsFor'], number>>();

  for (const { client, waitsFor } of transfers) {
    const own = counts.get(client) ?? { upload: 0, download: 0, response: 0, nothing: 0 };
    own[waitsFor]++;
    counts.set(client, own);
  }

  return counts;
}
