import { feedTopicsMax } from '../limits.ts';
import { type FeedId, isSameFeed, type MessageOf } from './messages.ts';
import { type Topic, TopicSet } from './topics.ts';

/** Keeps one other peer's copy of this peer's topics up to date. One batch of changes is in flight at a time. */
export class TopicFeed {
  readonly id: FeedId;
  /** The other peer has all changes up to this version of the topics. */
  confirmedVersion = -1;
  inFlight: { readonly message: MessageOf<'changes'>; readonly version: number; sentMs: number } | undefined;
  readonly #topics: TopicSet;
  readonly #changed: Set<Topic>;
  #applied = 0;

  constructor(id: FeedId, topics: TopicSet) {
    this.id = id;
    this.#topics = topics;
    this.#changed = new Set(topics);
  }

  /** The other peer has accepted this feed. */
  get hasBegun(): boolean {
    return this.#applied > 0;
  }

  /** The number of topics whose change is not sent yet. */
  get backlog(): number {
    return this.#changed.size;
  }

  onChange(topic: Topic): void {
    this.#changed.add(topic);
  }

  /** Returns the next batch, unless one is in flight or the other peer has this version already. */
  next(version: number, nowMs: number): MessageOf<'changes'> | undefined {
    if (this.inFlight !== undefined || this.confirmedVersion === version) return undefined;

    const added: Topic[] = [];
    const removed: Topic[] = [];
    for (const topic of this.#changed) {
      if (added.length + removed.length === feedTopicsMax) break;
      this.#changed.delete(topic);
      (this.#topics.has(topic) ? added : removed).push(topic);
    }

    const isComplete = this.#changed.size === 0;
    const sequence = this.#applied + 1;
    const message = { kind: 'changes', feed: this.id, sequence, added, removed, isComplete } as const;
    this.inFlight = { message, version: isComplete ? version : this.confirmedVersion, sentMs: nowMs };
    return message;
  }

  onApplied(sequence: number): void {
    if (sequence !== this.inFlight?.message.sequence) return;
    this.#applied = sequence;
    this.confirmedVersion = this.inFlight.version;
    this.inFlight = undefined;
  }
}

/** This peer's copy of the topics of another peer. */
export class RemoteTopics {
  feed: FeedId = { generation: 0, number: 0 };
  #topics = new TopicSet();
  #applied = 0;
  #isComplete = false;

  /** Without a complete copy from the peer's current generation, it gets every message (PUB-2). */
  wants(channel: Topic, generation: number): boolean {
    return !this.#isComplete || this.feed.generation !== generation || this.has(channel);
  }

  /** Whether the peer is known to have a receiver. */
  has(channel: Topic): boolean {
    return this.#topics.receiversOf(channel).length > 0;
  }

  /** Returns the number of the last changes of that feed which were applied. */
  apply({ feed, sequence, added, removed, isComplete }: MessageOf<'changes'>): number {
    const isNewer = feed.generation !== this.feed.generation || feed.number > this.feed.number;
    if (isNewer && sequence === 1) {
      this.feed = feed;
      this.#topics = new TopicSet();
      this.#applied = 0;
    }

    if (!isSameFeed(feed, this.feed)) return 0;
    if (sequence !== this.#applied + 1) return this.#applied;

    for (const topic of added) this.#topics.add(topic);
    for (const topic of removed) this.#topics.delete(topic);
    this.#isComplete = isComplete;
    return ++this.#applied;
  }
}
