import type { Key } from '../../../base/index.ts';
import type { Ref } from '../../../component/index.ts';
import type { Address, Timeout } from '../../../world/index.ts';
import { type Contact, isBetween } from '../contact.ts';
import { answerMs, walkAsksMax, walksMax } from '../limits.ts';
import type { RingMessageOf } from '../messages.ts';
import type { Found } from './lookups.ts';

/** The interface of lookup paths to their peer. */
export interface WalkEffects {
  readonly self: Contact;
  readonly ask: (whom: Contact, key: Key, token: number, isLast: boolean) => void;
  readonly after: (delayMs: number, run: () => void) => Timeout;
}

/** The next peers to ask for a key: its believed holder, and the nearest ones before it. */
export interface NextHops {
  readonly holder: Contact | undefined;
  readonly nearest: readonly Contact[];
}

/** A lookup with one path, or with two that share no peer except the holder. */
interface Quest {
  readonly key: Key;
  readonly reply: Ref<Found>;
  readonly queried: Set<Address>;
  /** The peers that claimed to hold the key, and the number of peers asked until then. */
  readonly claims: { readonly owner: Contact; readonly hops: number }[];
  open: number;
}

/** One path to a key, on which this peer asks all others itself. */
interface Walk {
  readonly quest: Quest;
  /** The peers known on this path, in no order. */
  readonly nearest: Map<Key, Contact>;
  /** The believed holder, as named by a peer before the key. */
  holder: Contact | undefined;
  /** A peer to which one after the key sent this one back. Much has changed there, so the way may be long. */
  back: Contact | undefined;
  /** The position nearest before the key from which an answer came. */
  best: Key | undefined;
  hops: number;
}

interface Asking {
  readonly walk: Walk;
  readonly whom: Contact;
  readonly isLast: boolean;
  readonly timeout: Timeout;
}

/**
 * Lookups that this peer controls itself: it asks one peer after the other, each time the nearest one before the key.
 * Two paths for the same key share no peer on the way, so a peer that drops questions or lies is on at most one of
 * them. Only a peer's own claim to hold the key counts, and of two claims the one nearer after the key is right
 * (RING-22).
 */
export class LookupPaths {
  readonly #effects: WalkEffects;
  readonly #open = new Map<number, Asking>();
  #lastToken = 0;

  constructor(effects: WalkEffects) {
    this.#effects = effects;
  }

  begin(key: Key, nextHops: NextHops, count: number, reply: Ref<Found>): void {
    if (this.#open.size + count > walksMax) return reply.tell({ kind: 'lost' });
    const quest: Quest = { key, reply, queried: new Set(), claims: [], open: count };
    for (let i = 0; i < count; i++) {
      const walk: Walk = {
        quest,
        nearest: new Map(),
        holder: nextHops.holder,
        back: undefined,
        best: undefined,
        hops: 0,
      };
      this.#learn(walk, nextHops.nearest);
      this.#step(walk);
    }
  }

  heard({ token, holds, holder, nearest }: RingMessageOf<'way'>): void {
    const asking = this.#open.get(token);
    if (asking === undefined) return;

    this.#open.delete(token);
    asking.timeout.cancel();

    const { walk, whom, isLast } = asking;
    if (!holds) {
      if (isLast) walk.back = holder;
      else {
        walk.holder = holder;
        walk.best = whom.id;
      }
      this.#learn(walk, nearest);
      return this.#step(walk);
    }

    walk.quest.claims.push({ owner: whom, hops: walk.hops });
    this.#end(walk);
  }

  #learn({ quest, nearest }: Walk, named: readonly Contact[]): void {
    const { self } = this.#effects;
    for (const one of named) if (isBetween(self.id, one.id, quest.key)) nearest.set(one.id, one);
  }

  #step(walk: Walk): void {
    const { quest } = walk;
    const isLast = walk.holder !== undefined;
    const next = this.#choose(walk);
    if (next === undefined || walk.hops >= walkAsksMax) return this.#end(walk);

    const isBack = next === walk.back;
    if (isLast) walk.holder = undefined;
    if (isBack) walk.back = undefined;
    walk.nearest.delete(next.id);
    quest.queried.add(next.address);
    walk.hops++;
    this.#ask(walk, next, isLast || isBack);
  }

  /**
   * The believed holder if there is one, then a peer nearer to the key, then the one to go back to, and last a peer
   * farther away.
   */
  #choose(walk: Walk): Contact | undefined {
    const nearest = this.#nearestUnasked(walk);
    const isNearer =
      nearest !== undefined && (walk.best === undefined || isBetween(walk.best, nearest.id, walk.quest.key));
    return walk.holder ?? (isNearer ? nearest : (walk.back ?? nearest));
  }

  #ask(walk: Walk, whom: Contact, isLast: boolean): void {
    this.#lastToken = (this.#lastToken + 1) >>> 0;
    const token = this.#lastToken;
    const timeout = this.#effects.after(answerMs, () => {
      this.#open.delete(token);
      this.#step(walk);
    });

    this.#open.set(token, { walk, whom, isLast, timeout });
    this.#effects.ask(whom, walk.quest.key, token, isLast);
  }

  #nearestUnasked({ quest, nearest }: Walk): Contact | undefined {
    let best: Contact | undefined;
    for (const one of nearest.values()) {
      if (quest.queried.has(one.address)) continue;
      if (best === undefined || isBetween(best.id, one.id, quest.key)) best = one;
    }
    return best;
  }

  /** After the last path has ended, the claim nearest after the key wins. */
  #end({ quest }: Walk): void {
    quest.open--;
    if (quest.open > 0) return;

    let best = quest.claims[0];
    for (const claim of quest.claims) {
      const isNearer = best !== undefined && isNearerBehind(quest.key, claim.owner.id, best.owner.id);
      if (isNearer) best = claim;
    }

    quest.reply.tell(best === undefined ? { kind: 'lost' } : { kind: 'found', ...best });
  }
}

/** Whether the first of two positions comes before the other, clockwise from a key. Either may be the key itself. */
function isNearerBehind(key: Key, one: Key, other: Key): boolean {
  return one !== other && (one === key || (other !== key && isBetween(key, one, other)));
}
