import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Route } from '../../hosting/index.ts';
import { pathShownMax, requestLogMs } from '../limits.ts';

/** The access log: a line for each request, in a log for each application. */
export class RequestLog {
  readonly #write: (app: string, lines: string) => void;
  readonly #lines = new Map<string, string[]>();

  /** `write` gets the application, and lines that begin with their times. */
  constructor(write: (app: string, lines: string) => void) {
    this.#write = write;
  }

  /** Logs a request as soon as its response is complete or its connection is closed. */
  begin({ app, service }: Pick<Route, 'app' | 'service'>, request: IncomingMessage, response: ServerResponse): void {
    const beganMs = performance.now();
    // The query may contain secrets.
    const path = (request.url ?? '/').replace(/\?.*$/s, '').slice(0, pathShownMax);
    response.once('close', () => {
      const ms = Math.round(performance.now() - beganMs);
      const outcome = response.writableEnded ? response.statusCode : 'not completed';
      this.#add(app, `${new Date().toISOString()} ${service} ${request.method} ${path} ${outcome} ${ms} ms\n`);
    });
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
