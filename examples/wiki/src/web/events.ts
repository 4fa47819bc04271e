import type { ServerResponse } from 'node:http';
import { WikiError } from '../errors.ts';
import { limits } from '../limits.ts';
import type { Storage } from '../storage.ts';

/** Browsers connect again if they miss two heartbeats. */
const heartbeatMs = 10_000;

/** Sends the revision numbers of open pages as server-sent events. One watch serves all browsers of this instance. */
export class PageEvents {
  readonly #storage: Storage;
  readonly #streams = new Map<string, Set<ServerResponse>>();
  #count = 0;

  constructor(storage: Storage) {
    this.#storage = storage;
    storage.watch(
      (title, number) => this.#send(title, number),
      () => this.#streams.forEach((_, title) => void this.#sendLatest(title)),
    );
    // 0 is older than any revision, so it changes nothing.
    setInterval(() => this.#streams.forEach((_, title) => void this.#send(title, 0)), heartbeatMs);
  }

  open(title: string, response: ServerResponse): void {
    if (this.#count >= limits.eventStreams) throw new WikiError(503, 'Too many pages are open. Try again.');
    const streams = this.#streams.get(title) ?? new Set();
    this.#streams.set(title, streams.add(response));
    this.#count++;
    response.on('close', () => {
      this.#count--;
      streams.delete(response);
      if (streams.size === 0) this.#streams.delete(title);
    });
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    // The page may have changed before the browser connected.
    void this.#sendLatest(title);
  }

  async #sendLatest(title: string): Promise<void> {
    try {
      this.#send(title, (await this.#storage.head(title))?.number ?? 0);
    } catch {
      // The browsers connect again, which repeats the read.
      for (const stream of this.#streams.get(title) ?? []) stream.destroy();
    }
  }

  #send(title: string, number: number): void {
    // A browser that does not read must not fill the memory.
    for (const stream of this.#streams.get(title) ?? []) if (!stream.write(`data: ${number}\n\n`)) stream.destroy();
  }
}
