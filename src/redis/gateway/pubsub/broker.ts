import { type Bytes, unreachable } from '../../../foundation/base/index.ts';
import type { PeerInfo, View } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { Client } from '../client.ts';
import { feedRetryMs, peerWaitMs, publishBatchBytes, silentRetryMs, topicsMax } from '../limits.ts';
import { type Announcement, isSameFeed, type MessageOf, type PubsubMessage } from './messages.ts';
import { Subscriptions } from './subscriptions.ts';
import { RemoteTopics, TopicFeed } from './topicFeed.ts';
import type { Topic } from './topics.ts';

/** Gets the lines of the answer, if the announcement has one. */
export type OnAnswer = (lines?: readonly string[]) => void;

export interface BrokerHost {
  nowMs(): number;
  after(delayMs: number, then: () => void): void;
  atTurnEnd(run: () => void): void;
  send(to: Address, message: PubsubMessage): void;
  push(client: Client, bytes: Bytes): void;
  /** `done` is called when the news has taken effect. `from` is missing for news of this peer. */
  onAnnouncement(announcement: Announcement, done: OnAnswer, from?: Address): void;
  /** A topic got its first subscriber, or lost its last one. */
  onChange?(topic: Topic): void;
}

type Result = Omit<MessageOf<'result'>, 'kind' | 'id'>;
const noResult: Result = { counts: [], topics: [] };

interface Publication {
  readonly channel: Topic;
  readonly payload: Bytes;
  readonly onCount: (receivers: number) => void;
}

/** Another peer, as the broker sees it. */
class Remote {
  info: PeerInfo;
  readonly topics = new RemoteTopics();
  feed: TopicFeed | undefined;
  /** It has missed a deadline, or runs an older version. Nothing waits for it until it sends a message. */
  isSilent = false;
  /** The last publications from it. Older ones are dropped (PUB-3). */
  received = { generation: 0, id: 0 };
  outbox: Publication[] = [];
  outboxBytes = 0;

  constructor(info: PeerInfo) {
    this.info = info;
  }

  get isRunning(): boolean {
    return this.info.status !== 'dead' && this.info.status !== 'left';
  }
}

/** Publish and subscribe over all peers (docs/internals/pubsub.md). It sends nothing until a client uses it. */
export class Broker {
  readonly subscriptions: Subscriptions;
  readonly #host: BrokerHost;
  #remotes = new Map<Address, Remote>();
  #generation = 0;
  /** Counts the changes of this peer's topics. */
  #version = 0;
  #lastId = 0;
  /** In the order of their deadlines, like the waiters. */
  readonly #requests = new Map<number, { to: Remote; deadlineMs: number; done: (result: Result) => void }>();
  #waiters: { readonly version: number; readonly deadlineMs: number; readonly done: () => void }[] = [];
  #willFlush = false;
  #isTicking = false;

  constructor(host: BrokerHost) {
    this.#host = host;
    this.subscriptions = new Subscriptions({ push: host.push, onChange: (topic) => this.#onChange(topic) });
  }

  onView({ self, peers }: View): void {
    const generation = peers.find(({ id }) => id === self)?.generation ?? 0;
    const remotes = new Map<Address, Remote>();
    for (const info of peers) {
      // A peer that is gone may have left its address to another one.
      if (info.id === self || remotes.get(info.address)?.isRunning) continue;

      const known = this.#remotes.get(info.address);
      const remote = known?.info.id === info.id ? known : new Remote(info);
      if (remote.info.generation !== info.generation) remote.isSilent = false;
      if (generation !== this.#generation) remote.feed = undefined;
      remote.info = info;
      remotes.set(info.address, remote);
    }

    this.#remotes = remotes;
    this.#generation = generation;
    if (this.#version > 0) this.#flushLater();
  }

  /** Calls `done` when the other peers know the current subscriptions (PUB-2), or when the wait for them has ended. */
  whenKnown(done: () => void): void {
    this.#waiters.push({ version: this.#version, deadlineMs: this.#host.nowMs() + peerWaitMs, done });
    this.#flushLater();
  }

  /** `done` gets the number of receivers at the peers that have responded. */
  publish(channel: Topic, payload: Bytes, done: (receivers: number) => void): void {
    let receivers = this.subscriptions.deliver(channel, payload);
    const targets = this.#running.filter(({ topics, info }) => topics.wants(channel, info.generation));
    let left = targets.length;
    if (left === 0) return done(receivers);

    const onCount = (count: number): void => {
      receivers += count;
      if (--left === 0) done(receivers);
    };

    for (const remote of targets) {
      remote.outbox.push({ channel, payload, onCount });
      remote.outboxBytes += channel.length + payload.length;
      if (remote.outboxBytes >= publishBatchBytes) this.#sendOutbox(remote);
    }

    this.#flushLater();
  }

  /** The receivers that a message would have: those here, and one for each other peer that has some. */
  estimate(channel: Topic): number {
    const others = this.#running.filter(({ topics }) => topics.has(channel)).length;
    const { subscriptions } = this;
    return subscriptions.topics.receiversOf(channel).reduce((sum, topic) => sum + subscriptions.countOf(topic), others);
  }

  /** Tells all peers, this one too. A peer that does not respond in time may miss it. */
  announce(announcement: Announcement, done: () => void): void {
    this.gather(announcement, () => done());
  }

  /** The same with the answers of all peers that respond. */
  gather(announcement: Announcement, done: (lines: readonly string[]) => void): void {
    const messageOf = (id: number): PubsubMessage => ({ kind: 'announce', id, announcement });
    this.#host.onAnnouncement(announcement, (own = []) =>
      this.#askAll(messageOf, (results) => done([...own, ...results.flatMap(({ topics }) => topics)])),
    );
  }

  /** Tells one other peer. `done` is called when it has responded, or the wait for that has ended. */
  tell(to: Address, announcement: Announcement, done: () => void): void {
    const remote = this.#remotes.get(to);
    if (remote === undefined || remote.isSilent) return done();
    this.#ask(remote, (id) => ({ kind: 'announce', id, announcement }), done);
  }

  /** The subscribers of each topic, at all peers. */
  count(topics: readonly Topic[], done: (counts: readonly number[]) => void): void {
    const own = topics.map((topic) => this.subscriptions.countOf(topic));
    this.#askAll(
      (id) => ({ kind: 'count', id, topics }),
      (results) => done(own.map((count, i) => results.reduce((sum, { counts }) => sum + (counts[i] ?? 0), count))),
    );
  }

  /** The topics that have subscribers at any peer, as `TopicSet.select` finds them. */
  list(filter: Topic, done: (topics: readonly Topic[]) => void): void {
    const own = this.subscriptions.topics.select(filter);
    this.#askAll(
      (id) => ({ kind: 'list', id, filter }),
      (results) => done([...new Set([...own, ...results.flatMap(({ topics }) => topics)])]),
    );
  }

  receive(from: Address, message: PubsubMessage): void {
    const remote = this.#remotes.get(from);
    if (remote !== undefined) remote.isSilent = false;
    switch (message.kind) {
      case 'publish':
        return this.#onPublish(from, remote, message);
      case 'count':
        return this.#respond(from, message, { counts: message.topics.map((one) => this.subscriptions.countOf(one)) });
      case 'list':
        return this.#respond(from, message, { topics: this.subscriptions.topics.select(message.filter) });
      case 'announce':
        return this.#host.onAnnouncement(
          message.announcement,
          (topics = []) => this.#respond(from, message, { topics }),
          from,
        );
      case 'result':
        return this.#finish(message.id, message);
      case 'changes':
        return this.#host.send(from, {
          kind: 'applied',
          feed: message.feed,
          sequence: remote?.topics.apply(message) ?? 0,
        });
      case 'applied':
        return remote && this.#onApplied(remote, message);
      default:
        unreachable(message);
    }
  }

  get #running(): Remote[] {
    return [...this.#remotes.values()].filter(({ isRunning }) => isRunning);
  }

  #onChange(topic: Topic): void {
    this.#version++;
    this.#host.onChange?.(topic);
    for (const remote of this.#remotes.values()) {
      remote.feed?.onChange(topic);
      // The peer does not keep up. A new feed has only the topics that exist.
      if ((remote.feed?.backlog ?? 0) > 2 * topicsMax) remote.feed = undefined;
    }
    this.#flushLater();
  }

  #onPublish(from: Address, remote: Remote | undefined, message: MessageOf<'publish'>): void {
    const { generation, id, feed, messages } = message;
    if (remote !== undefined) {
      if (remote.received.generation === generation && remote.received.id >= id) return;
      remote.received = { generation, id };
      if (remote.feed === undefined || (remote.feed.hasBegun && !isSameFeed(feed, remote.feed.id)))
        this.#beginFeed(remote);
    }
    const counts = messages.map(({ channel, payload }) => this.subscriptions.deliver(channel, payload));
    this.#respond(from, message, { counts });
  }

  #onApplied(remote: Remote, { feed, sequence }: MessageOf<'applied'>): void {
    if (remote.feed === undefined || !isSameFeed(feed, remote.feed.id)) return;
    if (sequence === 0 && remote.feed.hasBegun) return this.#beginFeed(remote);
    remote.feed.onApplied(sequence);
    this.#flushLater();
  }

  #beginFeed(remote: Remote): void {
    remote.feed = new TopicFeed({ generation: this.#generation, number: ++this.#lastId }, this.subscriptions.topics);
    this.#flushLater();
  }

  #respond(to: Address, { id }: { readonly id: number }, result: Partial<Result>): void {
    this.#host.send(to, { kind: 'result', id, ...noResult, ...result });
  }

  #askAll(messageOf: (id: number) => PubsubMessage, done: (results: readonly Result[]) => void): void {
    const remotes = this.#running;
    const results: Result[] = [];
    if (remotes.length === 0) done(results);
    for (const remote of remotes)
      this.#ask(remote, messageOf, (result) => results.push(result) === remotes.length && done(results));
  }

  #ask(to: Remote, messageOf: (id: number) => PubsubMessage, done: (result: Result) => void): void {
    const id = ++this.#lastId;
    this.#host.send(to.info.address, messageOf(id));
    if (to.isSilent) return done(noResult);
    this.#requests.set(id, { to, deadlineMs: this.#host.nowMs() + peerWaitMs, done });
    this.#keepTicking();
  }

  #finish(id: number, result: Result): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    request?.done(result);
  }

  #sendOutbox(remote: Remote): void {
    const messages = remote.outbox;
    remote.outbox = [];
    remote.outboxBytes = 0;
    this.#ask(
      remote,
      (id) => ({ kind: 'publish', generation: this.#generation, id, feed: remote.topics.feed, messages }),
      ({ counts }) => {
        for (const [i, { onCount }] of messages.entries()) onCount(counts[i] ?? 0);
      },
    );
  }

  #flushLater(): void {
    if (this.#willFlush) return;
    this.#willFlush = true;
    // A peer may leave the view in this turn, and its publications must still be answered.
    const before = this.#remotes;
    this.#host.atTurnEnd(() => {
      this.#willFlush = false;
      for (const remotes of [before, this.#remotes])
        for (const remote of remotes.values()) if (remote.outbox.length > 0) this.#sendOutbox(remote);
      this.#sendChanges();
      this.#releaseWaiters();
    });
  }

  #sendChanges(): void {
    const nowMs = this.#host.nowMs();
    for (const remote of this.#running) {
      if (remote.feed === undefined && this.#version > 0) this.#beginFeed(remote);
      const changes = remote.feed?.next(this.#version, nowMs);
      if (changes !== undefined) this.#host.send(remote.info.address, changes);
      if (remote.feed?.inFlight !== undefined) this.#keepTicking();
    }
  }

  #releaseWaiters(): void {
    const nowMs = this.#host.nowMs();
    const behind = (version: number): Remote[] =>
      this.#running.filter(({ isSilent, feed }) => !isSilent && (feed?.confirmedVersion ?? 0) < version);
    const waiters = this.#waiters;
    this.#waiters = [];

    for (const waiter of waiters) {
      if (waiter.deadlineMs <= nowMs) for (const remote of behind(waiter.version)) remote.isSilent = true;
      if (behind(waiter.version).length > 0) this.#waiters.push(waiter);
      else waiter.done();
    }

    if (this.#waiters.length > 0) this.#keepTicking();
  }

  #keepTicking(): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.#host.after(feedRetryMs, () => {
      this.#isTicking = false;
      this.#tick();
    });
  }

  /** Ends the requests that are overdue, and repeats changes that were not confirmed. */
  #tick(): void {
    const nowMs = this.#host.nowMs();
    for (const [id, { to, deadlineMs }] of this.#requests) {
      if (deadlineMs > nowMs) break;
      to.isSilent = true;
      this.#finish(id, noResult);
    }

    if (this.#requests.size > 0) this.#keepTicking();
    for (const { feed, isSilent, info } of this.#running) {
      const inFlight = feed?.inFlight;
      if (inFlight === undefined || nowMs - inFlight.sentMs < (isSilent ? silentRetryMs : feedRetryMs)) continue;
      inFlight.sentMs = nowMs;
      this.#host.send(info.address, inFlight.message);
    }

    this.#flushLater();
  }
}
