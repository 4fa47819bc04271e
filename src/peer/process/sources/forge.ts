/** The API of GitHub, Gitea and Forgejo. The parts that are used here are the same in all three. */
import { z } from 'zod';
import { type OpenPull, pullRequestsMax } from '../../../apps/hosting/index.ts';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import { commitTextOf, version } from '../../../management/httpApi/index.ts';
import { forgeBytesMax, forgeMsMax, forgePageSize, forgePagesMax, forgeRedirectsMax } from './limits.ts';
import { isBranchName } from './sourceRequest.ts';

export interface CommitStatus {
  readonly state: 'pending' | 'success' | 'failure' | 'error';
  readonly context: string;
  readonly description: string;
  readonly url: string | undefined;
}

export interface ForgeProblem {
  /** Missing without a response. */
  readonly status?: number | undefined;
  readonly text: string;
}

type Answer<T> = Result<T, ForgeProblem>;

/** The repository of a deleted fork is null. */
const side = z.object({ ref: z.string(), repo: z.object({ id: z.number() }).nullish() });
const pullSchema = z.object({ number: z.int().positive(), title: z.string(), head: side, base: side });
const commentSchema = z.object({ id: z.number(), body: z.string().nullish() });
const repositorySchema = z.object({ id: z.number(), full_name: z.string() });

export class Forge {
  readonly #repository: string;
  readonly #token: string;

  /** `path`: that of the repository's URL. `token` may have the user of git before a colon. */
  constructor(api: string, path: readonly string[], token: string) {
    this.#repository = [api, 'repos', ...path.slice(-2)].join('/');
    this.#token = token.slice(token.indexOf(':') + 1);
  }

  /** Succeeds if the API knows the repository. */
  async probe(): Promise<Answer<unknown>> {
    const found = await this.#request('GET', '');

    return found.ok ? shaped(repositorySchema, found.value.body) : found;
  }

  /** Returns the open pull requests from branches of the repository itself, the newest first. */
  async listPulls(): Promise<Answer<readonly OpenPull[]>> {
    const all = await this.#list('/pulls?state=open&', pullSchema);
    if (!all.ok) return all;

    const own = all.value.filter(
      ({ head, base }) => head.repo && head.repo.id === base.repo?.id && isBranchName(head.ref),
    );
    const byNumber = new Map(
      own.map(({ number, title, head }) => [number, { number, title: commitTextOf(title), branch: head.ref }]),
    );

    return success([...byNumber.values()].sort((a, b) => b.number - a.number).slice(0, pullRequestsMax));
  }

  /** A list of several pages can miss an entry that moves meanwhile. */
  async readPull(number: number): Promise<Answer<{ readonly isOpen: boolean }>> {
    const found = await this.#request('GET', `/pulls/${number}`);
    if (!found.ok) return found.error.status === 404 ? success({ isOpen: false }) : found;

    const pull = shaped(z.object({ state: z.string() }), found.value.body);
    return pull.ok ? success({ isOpen: pull.value.state === 'open' }) : pull;
  }

  setStatus(hash: string, { url, ...status }: CommitStatus): Promise<Answer<unknown>> {
    return this.#request('POST', `/statuses/${hash}`, { ...status, target_url: url });
  }

  /** Edits the comment that begins with `marker`, or adds one. */
  async setComment(number: number, marker: string, text: string): Promise<Answer<unknown>> {
    const comments = await this.#list(`/issues/${number}/comments?`, commentSchema);
    if (!comments.ok) return comments;

    const own = comments.value.find(({ body }) => body?.startsWith(marker));
    const comment = { body: `${marker}\n${text}` };

    return own === undefined
      ? this.#request('POST', `/issues/${number}/comments`, comment)
      : this.#request('PATCH', `/issues/comments/${own.id}`, comment);
  }

  async #list<T>(start: string, schema: z.ZodType<T>): Promise<Answer<readonly T[]>> {
    const all: T[] = [];

    for (let page = 1; page <= forgePagesMax; page++) {
      const found = await this.#request('GET', `${start}per_page=${forgePageSize}&limit=${forgePageSize}&page=${page}`);
      if (!found.ok) return found;

      const entries = shaped(z.array(schema), found.value.body);
      if (!entries.ok) return entries;

      all.push(...entries.value);
      if (!found.value.hasNextPage) break;
    }

    return success(all);
  }

  async #request(
    method: string,
    path: string,
    body?: object,
  ): Promise<Answer<{ body: unknown; hasNextPage: boolean }>> {
    try {
      const response = await this.#send(method, new URL(this.#repository + path), body);
      const text = await textOf(response);
      const value: unknown = attempt(() => JSON.parse(text));
      if (response.ok)
        return success({ body: value, hasNextPage: /rel="next"/.test(response.headers.get('link') ?? '') });

      const message = z.object({ message: z.string() }).safeParse(value).data?.message;
      const reason = message ? `: ${commitTextOf(message)}` : '';
      return failure({ status: response.status, text: `status ${response.status}${reason}` });
    } catch (error) {
      const { message, cause } = error as Error;
      return failure({ text: (cause as Error | undefined)?.message || message });
    }
  }

  /** A renamed repository redirects. `fetch` would turn a POST into a GET, and so report a false success. */
  async #send(method: string, first: URL, body: object | undefined): Promise<Response> {
    const headers = {
      authorization: `token ${this.#token}`,
      accept: 'application/json',
      'user-agent': `selfman/${version}`,
      ...(body && { 'content-type': 'application/json' }),
    };
    const init = { method, headers, redirect: 'manual', signal: AbortSignal.timeout(forgeMsMax) } as const;

    for (let url = first, redirects = 0; ; redirects++) {
      const response = await fetch(url, { ...init, ...(body && { body: JSON.stringify(body) }) });
      const location = response.status >= 300 && response.status < 400 ? response.headers.get('location') : null;
      if (location === null || redirects === forgeRedirectsMax) return response;

      url = new URL(location, url);
      if (url.origin !== first.origin) return response;

      await response.body?.cancel();
    }
  }
}

function shaped<T>(schema: z.ZodType<T>, value: unknown): Answer<T> {
  const parsed = schema.safeParse(value);

  return parsed.success ? success(parsed.data) : failure({ status: 200, text: 'a response of another API' });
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
