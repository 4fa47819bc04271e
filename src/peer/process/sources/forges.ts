import type { Source } from '../../../apps/hosting/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { Forge } from './forge.ts';
import { ForgeClient } from './forgeClient.ts';
import { forgeClientsMax } from './limits.ts';
import { parseRepositoryUrl } from './repositoryUrl.ts';

/** The hosts of repositories. Those with the same token share a client, because a rate limit holds for all of them. */
export class Forges {
  readonly #seal: SecretSeal;
  readonly #clients = new Map<string, ForgeClient>();

  constructor(seal: SecretSeal) {
    this.#seal = seal;
  }

  /** Returns undefined if the host has no known API. */
  of({ url, api, token: sealed }: Pick<Source, 'url' | 'api' | 'token'>): Forge | undefined {
    const repository = parseRepositoryUrl(url);
    if (!repository.ok || api === undefined || sealed === undefined || !this.#seal.canOpen(sealed)) return undefined;

    // The user before a colon is only for git.
    const token = this.#seal.open(sealed).replace(/^[^:]*:/, '');
    const key = `${api} ${token}`;
    if (this.#clients.size >= forgeClientsMax) this.#clients.clear();
    if (!this.#clients.has(key)) this.#clients.set(key, new ForgeClient(api, token));

    return new Forge(this.#clients.get(key)!, repository.value.path);
  }
}
