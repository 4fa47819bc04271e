import type { Bytes, Key } from '../../../foundation/base/index.ts';
import { bridgeOf, bytes, type Store, textKey, type Watch } from '../../client/index.ts';
import { type AppHost, decoded, RangeKeys, storedEvents } from '../core/index.ts';
import { patiently } from './storeReads.ts';
import { retryMs, type Subscriber, Subscription, type SubscriptionHost } from './subscription.ts';

/** Ends a subscription. */
export interface Unsubscribe {
  (): void;
  /** The cursor after all events that were passed on so far. It exists before the first one too. */
  readonly cursor: string;
}

/** One watch for the events of a whole range, so that the number of subscriptions is not limited by that of watches. */
class RangeFeed {
  readonly byName = new Map<string, Set<Subscription>>();
  /** Resolves when the watch has begun. */
  readonly opened: Promise<void>;
  readonly #host: SubscriptionHost;
  readonly #store: Store<string, Bytes>;
  readonly #prefix: Key;
  #watch: Watch<string, Bytes> | undefined;
  #isClosed = false;

  constructor(host: SubscriptionHost, store: Store<string, Bytes>, prefix: Key) {
    this.#host = host;
    this.#store = store;
    this.#prefix = prefix;
    this.opened = this.#open();
  }

  close(): void {
    this.#isClosed = true;
    this.#watch?.close();
    for (const subscription of this.#all) subscription.close();
  }

  get #all(): readonly Subscription[] {
    return [...this.byName.values()].flatMap((subscriptions) => [...subscriptions]);
  }

  async #open(): Promise<void> {
    this.#watch = await patiently(this.#host.bridge, () => this.#store.watch({ prefix: this.#prefix }));
    if (!this.#isClosed) void this.#follow(this.#watch);
  }

  async #follow(watch: Watch<string, Bytes>): Promise<void> {
    for await (const change of watch) {
      if (!change.ok) break;
      if (change.value.kind === 'missed') this.#catchUp();

      const events = change.value.kind === 'put' ? decoded(storedEvents, change.value.value) : undefined;
      if (events !== undefined) for (const one of this.byName.get(events.name) ?? []) one.onEvents(events);
    }

    await this.#reopen();
  }

  async #reopen(): Promise<void> {
    const { bridge, onError } = this.#host;

    while (!this.#isClosed && !bridge.isOver) {
      await bridge.sleep(retryMs, true);
      try {
        await this.#open();
        return this.#catchUp();
      } catch (thrown) {
        onError('subscriptions', thrown);
      }
    }
  }

  #catchUp(): void {
    for (const subscription of this.#all) subscription.catchUp();
  }
}

/** The subscriptions of one instance. They follow the store, so they do not notice when a component moves or sleeps. */
export class Subscriptions {
  readonly #host: SubscriptionHost;
  readonly #store: Store<string, Bytes>;
  readonly #feeds = new Map<Key, RangeFeed>();

  constructor(store: Store<string, unknown>, { onError, nowMs }: AppHost) {
    this.#host = { bridge: bridgeOf(store), onError, nowMs };
    this.#store = store.as(textKey, bytes);
  }

  async add(subscriber: Subscriber): Promise<Unsubscribe> {
    const { name } = subscriber.address;
    const keys = RangeKeys.of(subscriber.address);
    const feed = this.#feeds.get(keys.events) ?? new RangeFeed(this.#host, this.#store, keys.events);
    this.#feeds.set(keys.events, feed);

    const subscription = new Subscription(this.#host, subscriber, keys);
    const siblings = feed.byName.get(name) ?? new Set();
    feed.byName.set(name, siblings.add(subscription));

    const end = (): void => {
      subscription.close();
      if (!siblings.delete(subscription)) return;
      if (siblings.size === 0) feed.byName.delete(name);
      if (feed.byName.size > 0) return;

      feed.close();
      this.#feeds.delete(keys.events);
    };

    try {
      await feed.opened;
      await subscription.begin();
      return Object.defineProperty(end, 'cursor', { get: () => subscription.cursor }) as Unsubscribe;
    } catch (thrown) {
      end();
      throw thrown;
    }
  }

  close(): void {
    for (const feed of this.#feeds.values()) feed.close();
  }
}
