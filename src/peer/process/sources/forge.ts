/** The API of GitHub, Gitea and Forgejo. The parts that are used here are the same in all three. */
import { z } from 'zod';
import { type OpenPull, pullRequestsMax } from '../../../apps/hosting/index.ts';
import { success } from '../../../foundation/base/index.ts';
import { commitTextOf } from '../../../management/httpApi/index.ts';
import type { Answer, ForgeClient } from './forgeClient.ts';
import { forgePageSize, forgePagesMax } from './limits.ts';
import { isBranchName } from './sourceRequest.ts';

export interface CommitStatus {
  readonly state: 'pending' | 'success' | 'failure' | 'error';
  readonly context: string;
  readonly description: string;
  readonly url: string | undefined;
}

/** The repository of a deleted fork is null. */
const side = z.object({ ref: z.string(), repo: z.object({ id: z.number() }).nullish() });
const pullSchema = z.object({ number: z.int().positive(), title: z.string(), head: side, base: side });
const pageSchema = z.array(pullSchema);
const stateSchema = z.object({ state: z.string() });
const commentSchema = z.object({ id: z.number() });
const repositorySchema = z.object({ id: z.number(), full_name: z.string() });

export class Forge {
  readonly #client: ForgeClient;
  readonly #repository: string;

  /** `path`: that of the repository's URL. */
  constructor(client: ForgeClient, path: readonly string[]) {
    this.#client = client;
    this.#repository = `/repos/${path.slice(-2).join('/')}`;
  }

  /** Succeeds if the API knows the repository. */
  probe(): Promise<Answer<unknown>> {
    return this.#client.read(this.#repository, repositorySchema);
  }

  /** Returns the open pull requests from branches of the repository itself, the newest first. */
  async listPulls(): Promise<Answer<readonly OpenPull[]>> {
    const all = await this.#listOpen();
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
    const found = await this.#client.read(`${this.#repository}/pulls/${number}`, stateSchema);
    if (!found.ok) return found.error.status === 404 ? success({ isOpen: false }) : found;

    return success({ isOpen: found.value.body.state === 'open' });
  }

  setStatus(hash: string, { url, ...status }: CommitStatus): Promise<Answer<unknown>> {
    return this.#client.write('POST', `${this.#repository}/statuses/${hash}`, { ...status, target_url: url });
  }

  /** Edits the comment with this id, or adds one. Returns its id. Any user could write a text that looks like it. */
  async setComment(number: number, id: number | undefined, body: string): Promise<Answer<number | undefined>> {
    if (id !== undefined) {
      const edited = await this.#client.write('PATCH', `${this.#repository}/issues/comments/${id}`, { body });
      if (edited.ok || edited.error.status !== 404) return edited.ok ? success(id) : edited;
    }

    const added = await this.#client.write('POST', `${this.#repository}/issues/${number}/comments`, { body });
    return added.ok ? success(commentSchema.safeParse(added.value).data?.id) : added;
  }

  async #listOpen(): Promise<Answer<readonly z.infer<typeof pullSchema>[]>> {
    const size = this.#client.isGitea ? 'limit' : 'per_page';
    const all = [];

    for (let page = 1; page <= forgePagesMax; page++) {
      const path = `${this.#repository}/pulls?state=open&${size}=${forgePageSize}&page=${page}`;
      const found = await this.#client.read(path, pageSchema);
      if (!found.ok) return found;

      all.push(...found.value.body);
      if (!found.value.hasNextPage) break;
    }

    return success(all);
  }
}
