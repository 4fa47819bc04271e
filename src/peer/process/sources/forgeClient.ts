import { setTimeout as pause } from 'node:timers/promises';
import { z } from 'zod';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import { commitTextOf, version } from '../../../management/httpApi/index.ts';
import {
  cachedResponsesMax,
  forgeBytesMax,
  forgeMsMax,
  forgeRedirectsMax,
  rateLimitMsMax,
  rateLimitMsMin,
  writePauseMs,
} from './limits.ts';

export interface ForgeProblem {
  /** Missing without a response. */
  readonly status?: number | undefined;
  readonly text: string;
}

export type Answer<T> = Result<T, ForgeProblem>;

export interface Page<T> {
  readonly body: T;
  readonly hasNextPage: boolean;
}

interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly body: unknown;
}

const notModified = 304;
const messageSchema = z.object({ message: z.string() });

/** Sends the requests of one token to one API, within its rate limits. Its times are those of the monotonic clock. */
export class ForgeClient {
  readonly isGitea: boolean;
  readonly #api: string;
  readonly #token: string;
  /** By path. GitHub does not count a request whose answer has not changed. */
  readonly #cache = new Map<string, { readonly tag: string; readonly page: Page<unknown> }>();
  #limit: { readonly untilMs: number; readonly problem: ForgeProblem } | undefined;
  #nextWriteMs = 0;

  constructor(api: string, token: string) {
    this.isGitea = api.endsWith('/api/v1');
    this.#api = api;
    this.#token = token;
  }

  /** Each path must always have the same schema. */
  async read<T>(path: string, schema: z.ZodType<T>): Promise<Answer<Page<T>>> {
    const known = this.#cache.get(path);
    const reply = await this.#request('GET', path, known === undefined ? {} : { 'if-none-match': known.tag });
    if (!reply.ok) return reply;

    const { status, headers, body } = reply.value;
    if (status === notModified && known !== undefined) return success(known.page as Page<T>);

    const parsed = schema.safeParse(body);
    if (!parsed.success) return failure({ status, text: 'a response of another API' });

    const page = { body: parsed.data, hasNextPage: /rel="next"/.test(headers.get('link') ?? '') };
    const tag = headers.get('etag');
    if (this.#cache.size >= cachedResponsesMax) this.#cache.clear();
    if (tag !== null) this.#cache.set(path, { tag, page });

    return success(page);
  }

  /** Returns the body of the response. */
  async write(method: 'POST' | 'PATCH', path: string, body: object): Promise<Answer<unknown>> {
    const waitMs = Math.max(0, this.#nextWriteMs - performance.now());
    if (!this.isGitea) this.#nextWriteMs = performance.now() + waitMs + writePauseMs;
    await pause(waitMs);

    const reply = await this.#request(method, path, { 'content-type': 'application/json' }, JSON.stringify(body));
    return reply.ok ? success(reply.value.body) : reply;
  }

  async #request(method: string, path: string, headers: Record<string, string>, body?: string): Promise<Answer<Reply>> {
    if (this.#limit !== undefined && performance.now() < this.#limit.untilMs) return failure(this.#limit.problem);

    const own = {
      authorization: `token ${this.#token}`,
      accept: 'application/json',
      'user-agent': `selfman/${version}`,
    };
    const reply = await send(new URL(this.#api + path), {
      method,
      headers: { ...own, ...headers },
      body: body ?? null,
    });
    if (!reply.ok) return reply;

    const { status } = reply.value;
    if (status < 300 || status === notModified) return reply;

    const message = messageSchema.safeParse(reply.value.body).data?.message;
    const problem = { status, text: `status ${status}${message ? `: ${commitTextOf(message)}` : ''}` };
    const isLimited = status === 429 || (status === 403 && /rate limit/i.test(problem.text));
    if (isLimited) this.#limit = { untilMs: performance.now() + pauseIn(reply.value.headers), problem };

    return failure(problem);
  }
}

/** The time of the reset is compared with the clock of the host. */
function pauseIn(headers: Headers): number {
  const resetMs = Number(headers.get('x-ratelimit-reset')) * 1_000 - Date.parse(headers.get('date') ?? '');
  const isUsedUp = headers.get('x-ratelimit-remaining') === '0';
  const retryAfterMs = Number(headers.get('retry-after')) * 1_000 || (isUsedUp && resetMs) || 0;

  return Math.min(rateLimitMsMax, Math.max(rateLimitMsMin, retryAfterMs));
}

/** A renamed repository redirects. `fetch` would turn a POST into a GET, and so report a false success. */
async function send(first: URL, init: RequestInit): Promise<Answer<Reply>> {
  const signal = AbortSignal.timeout(forgeMsMax);

  try {
    for (let url = first, redirects = 0; ; redirects++) {
      const response = await fetch(url, { ...init, redirect: 'manual', signal });
      const { status, headers } = response;
      const text = await textOf(response);

      // SOURCE-8
      const location = status >= 300 && status < 400 ? headers.get('location') : null;
      const next = location === null ? undefined : new URL(location, url);
      if (next?.origin !== first.origin || redirects === forgeRedirectsMax)
        return success({ status, headers, body: attempt(() => JSON.parse(text)) });

      url = next;
    }
  } catch (error) {
    const { message, cause } = error as Error;
    return failure({ text: (cause as Error | undefined)?.message || message });
  }
}

async function textOf({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;

  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > forgeBytesMax) throw new Error(`a response of more than ${forgeBytesMax} bytes`);

    chunks.push(chunk);
  }

  return String(Buffer.concat(chunks));
}
