import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Route } from '../../hosting/index.ts';
import { pathShownMax, requestLogMs } from './limits.ts';

/** The access log: a line for each request, in a log for each application. */
export class RequestLog {
  readonly #write: (app: string, lines: string) => void;
  readonly #lines = new Map<string, string[]>();
  #second = { atMs: -1, text: '' };

  /** `write` gets the application, and lines that begin with their times. */
  constructor(write: (app: string, lines: string) => void) {
    this.#write = write;
  }

  /** Logs a request as soon as its response is complete or its connection is closed. */
  begin({ app, service }: Pick<Route, 'app' | 'service'>, request: IncomingMessage, response: ServerResponse): void {
    const beganMs = performance.now();
    const { url = '/' } = request;
    // The query may contain secrets.
    const queryAt = url.indexOf('?');
    const path = url.slice(0, queryAt < 0 ? pathShownMax : Math.min(queryAt, pathShownMax));

    response.on('close', () => {
      const ms = Math.round(performance.now() - beganMs);
      const outcome = response.writableEnded ? response.statusCode : 'not completed';
      this.#add(app, `${this.#now()} ${service} ${request.method} ${path} ${outcome} ${ms} ms\n`);
    });
  }

  /** The time as in ISO 8601. Formatting a date costs a twentieth of a request, so it is done once a second. */
  #now(): string {
    const nowMs = Date.now();
    const ms = nowMs % 1_000;
    if (nowMs - ms !== this.#second.atMs)
      this.#second = { atMs: nowMs - ms, text: new Date(nowMs).toISOString().slice(0, -'000Z'.length) };
    return `${this.#second.text}${String(ms).padStart(3, '0')}Z`;
  }

  #add(app: string, line: string): void {
    if (this.#lines.size === 0) setTimeout(() => this.flush(), requestLogMs).unref();
    const lines = this.#lines.get(app);
    if (lines === undefined) this.#lines.set(app, [line]);
    else lines.push(line);
  }

  flush(): void {
    for (const [app, lines] of this.#lines) this.#write(app, lines.join(''));
    this.#lines.clear();
  }
}
