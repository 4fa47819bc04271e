import type { Key } from '../../../base/index.ts';
import type { Ref } from '../../../component/index.ts';
import type { Timeout } from '../../../world/index.ts';
import type { Contact } from '../contact.ts';
import { lookupsMax, lookupTriesMax } from '../limits.ts';

/** The result of a lookup: the holder of the key, and the number of hops. */
export type Found =
  | { readonly kind: 'found'; readonly owner: Contact; readonly hops: number }
  /** No answer after several tries, or too many pending lookups. */
  | { readonly kind: 'lost' };

interface Search {
  readonly key: Key;
  readonly reply: Ref<Found>;
  triesLeft: number;
  timeout: Timeout | undefined;
}

/** The pending lookups of this peer. Each is repeated if there is no answer, and given up after some tries. */
export class Lookups {
  readonly #ask: (key: Key, token: number, isBack: boolean) => void;
  readonly #later: (token: number) => Timeout;
  readonly #open = new Map<number, Search>();
  #lastToken = 0;

  /**
   * `ask` sends a question. The answer comes directly, or over the same way if `isBack`. `later` starts a timer that
   * calls `retry` if there is no answer.
   */
  constructor(ask: (key: Key, token: number, isBack: boolean) => void, later: (token: number) => Timeout) {
    this.#ask = ask;
    this.#later = later;
  }

  begin(key: Key, reply: Ref<Found>): void {
    if (this.#open.size >= lookupsMax) return reply.tell({ kind: 'lost' });
    this.#lastToken = (this.#lastToken + 1) >>> 0;
    this.#open.set(this.#lastToken, { key, reply, triesLeft: lookupTriesMax, timeout: undefined });
    this.retry(this.#lastToken);
  }

  retry(token: number): void {
    const search = this.#open.get(token);
    if (search === undefined) return;
    if (search.triesLeft === 0) {
      this.#open.delete(token);
      return search.reply.tell({ kind: 'lost' });
    }

    search.triesLeft--;
    search.timeout = this.#later(token);
    // After one try without an answer, the holder may be unable to reach this peer directly.
    this.#ask(search.key, token, search.triesLeft < lookupTriesMax - 1);
  }

  end(token: number, owner: Contact, hops: number): void {
    const search = this.#open.get(token);
    if (search === undefined) return;
    this.#open.delete(token);
    search.timeout?.cancel();
    search.reply.tell({ kind: 'found', owner, hops });
  }
}
