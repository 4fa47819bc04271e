import { setTimeout as pause } from 'node:timers/promises';
import { candidates, fetchFirst, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { consoleCheckMs } from '../core/limits.ts';

/** The peer that gets the requests of the console. Another one takes its place when it stops answering. */
export class ConsolePeer {
  readonly #urls: readonly string[];
  #url: string;
  #replaced = new AbortController();

  private constructor(urls: readonly string[], url: string) {
    this.#urls = urls;
    this.#url = url;
    void this.#watch();
  }

  /** Throws an `Exit` if no peer answers. */
  static async find({ http, data }: PeerFlags): Promise<ConsolePeer> {
    const urls = candidates(http, data);
    const url = await firstAnswering(urls);
    if (url === undefined) throw new Exit(3, unreachable(urls, data));

    return new ConsolePeer(urls, url);
  }

  get url(): string {
    return this.#url;
  }

  /** Ends the requests to the present peer when it is replaced. A machine without power closes no connection. */
  get signal(): AbortSignal {
    return this.#replaced.signal;
  }

  async #watch(): Promise<void> {
    while (this.#urls.length > 1) {
      await pause(consoleCheckMs, undefined, { ref: false });

      const url = await firstAnswering(new Set([this.#url, ...this.#urls]));
      if (url === undefined || url === this.#url) continue;

      console.error(`The peer at ${this.#url} does not answer. The console continues with ${url}.`);
      this.#replaced.abort();
      this.#replaced = new AbortController();
      this.#url = url;
    }
  }
}

async function firstAnswering(urls: Iterable<string>): Promise<string | undefined> {
  for (const url of urls) {
    const response = await fetchFirst([url], '/health');
    const body = await response?.text().catch(() => undefined);
    if (body !== undefined) return url;
  }

  return undefined;
}
