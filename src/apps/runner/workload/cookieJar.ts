import { cookieLengthMax, cookiesMax } from './limits.ts';

/** The cookies of a health check. Without them many programs would store a new session for each request. */
export class CookieJar {
  readonly #pairs = new Map<string, string>();

  /** The value of `Cookie`; empty without any. */
  get header(): string {
    return [...this.#pairs.values()].join('; ');
  }

  /** Takes the values of `Set-Cookie`. */
  store(lines: readonly string[] = []): void {
    for (const line of lines) {
      const [pair = '', name = '', value = ''] = /^([\w.-]+)=([ -:<-~]*)/.exec(line) ?? [];

      this.#pairs.delete(name);
      if (value !== '' && pair.length <= cookieLengthMax && this.#pairs.size < cookiesMax) this.#pairs.set(name, pair);
    }
  }
}
