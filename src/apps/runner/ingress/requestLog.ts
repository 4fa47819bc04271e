import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Route } from '../../hosting/index.ts';
import { plainWordPattern, requestIdHeader } from './headers.ts';
import { headerShownMax, pathShownMax, requestLogMs } from './limits.ts';
import { beginTrace, type RequestTrace } from './requestTrace.ts';

/** The access log: a line for each request, in a log for each application. */
export class RequestLog {
  readonly #write: (app: string, lines: string) => void;
  readonly #lines = new Map<string, string[]>();
  #second = { atMs: -1, text: '' };

  /** `write` gets the application, and lines that begin with their times. */
  constructor(write: (app: string, lines: string) => void) {
    this.#write = write;
  }

  /** Logs a request as soon as its response is complete or its connection is closed. `headers`: those to forward. */
  begin(
    { app, service }: Pick<Route, 'app' | 'service'>,
    request: IncomingMessage,
    headers: IncomingHttpHeaders,
    response: ServerResponse,
  ): void {
    const trace = beginTrace(response, String(headers[requestIdHeader]));
    const beganMs = performance.now();
    const { url = '/' } = request;
    // The query may contain secrets.
    const queryAt = url.indexOf('?');
    const path = url.slice(0, queryAt < 0 ? pathShownMax : Math.min(queryAt, pathShownMax));

    response.on('close', () => {
      const ms = Math.round(performance.now() - beganMs);
      const outcome = response.writableEnded ? response.statusCode : 'not completed';
      const details = detailsOf(headers, response, trace);
      this.#add(app, `${this.#now()} ${service} ${request.method} ${escaped(path)} ${outcome} ${ms} ms ${details}\n`);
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

function detailsOf(headers: IncomingHttpHeaders, response: ServerResponse, trace: RequestTrace): string {
  const { id, responseId } = trace;
  const hasWholeBody = response.writableEnded && response.req.method !== 'HEAD' && response.statusCode !== 304;
  const bytes = trace.bytes ?? (hasWholeBody ? response.getHeader('content-length') : 0);

  const ofClient = `client=${word(headers['x-real-ip'])} host=${word(headers.host)}`;
  const ofInstance = `instance=${word(trace.instance)}${trace.peer === undefined ? '' : ` peer=${word(trace.peer)}`}`;
  const ids = `id=${id}${responseId === id ? '' : ` response-id=${word(responseId)}`}`;
  return `${ofClient} ${ofInstance} ${ids} bytes=${word(bytes)} agent="${escaped(shortened(headers['user-agent']))}"`;
}

function shortened(value: unknown = ''): string {
  return String(value).slice(0, headerShownMax);
}

/** A value without spaces, or `-` for none. */
function word(value: unknown): string {
  if (typeof value === 'number' || (typeof value === 'string' && plainWordPattern.test(value))) return String(value);

  return escaped(shortened(value)).replaceAll(' ', '\\x20') || '-';
}

/** Headers are bytes. Those that could end a field or command a terminal are written as `\xNN`. */
function escaped(text: string): string {
  if (!/[^ !#-[\]-~]/.test(text)) return text;

  return text.replace(/[^ !#-[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
