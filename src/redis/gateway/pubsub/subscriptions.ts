import type { Bytes } from '../../../foundation/base/index.ts';
import type { Client } from '../client.ts';
import { patternsMax, subscriptionsMax, topicBytesMax, topicsMax } from '../limits.ts';
import { ReplyWriter } from '../protocol/replyWriter.ts';
import { kindOf, nameOf, type Topic, TopicSet } from './topics.ts';

interface SubscriptionsHost {
  /** Queues an encoded message for a client. The bytes are shared, and never change. */
  push(client: Client, bytes: Bytes): void;
  /** A topic got its first subscriber, or lost its last one. */
  onChange(topic: Topic): void;
}

/** The subscribers among the clients of this peer. */
export class Subscriptions {
  readonly topics = new TopicSet();
  readonly #subscribers = new Map<Topic, Set<Client>>();
  readonly #host: SubscriptionsHost;
  #count = 0;

  constructor(host: SubscriptionsHost) {
    this.#host = host;
  }

  countOf(topic: Topic): number {
    return this.#subscribers.get(topic)?.size ?? 0;
  }

  /** Returns the limit that subscribing to these topics would exceed. */
  limitFor(topics: readonly Topic[]): string | undefined {
    const added = [...new Set(topics)].filter((topic) => !this.topics.has(topic));
    const patterns = added.filter((topic) => kindOf(topic) === 'pattern');
    if (this.#count + topics.length > subscriptionsMax) return `${subscriptionsMax} subscriptions`;
    if (this.topics.size + added.length > topicsMax) return `${topicsMax} channels`;
    if (this.topics.patternCount + patterns.length > patternsMax) return `${patternsMax} patterns`;

    const bytes = added.reduce((sum, topic) => sum + topic.length, this.topics.bytes);
    return bytes > topicBytesMax ? `${topicBytesMax} bytes of channel names` : undefined;
  }

  add(client: Client, topic: Topic): void {
    const own = client.subscriptions[kindOf(topic)];
    if (own.has(nameOf(topic))) return;

    own.set(nameOf(topic), topic);
    this.#count++;

    const subscribers = this.#subscribers.get(topic) ?? new Set();
    this.#subscribers.set(topic, subscribers.add(client));
    if (subscribers.size > 1) return;

    this.topics.add(topic);
    this.#host.onChange(topic);
  }

  remove(client: Client, topic: Topic): void {
    const subscribers = this.#subscribers.get(topic);
    if (!subscribers?.delete(client)) return;

    client.subscriptions[kindOf(topic)].delete(nameOf(topic));
    this.#count--;
    if (subscribers.size > 0) return;

    this.#subscribers.delete(topic);
    this.topics.delete(topic);
    this.#host.onChange(topic);
  }

  removeAll(client: Client): void {
    for (const topic of client.topics) this.remove(client, topic);
  }

  /** Returns the number of receivers. A message is encoded once for each topic and protocol version. */
  deliver(channel: Topic, payload: Bytes, isAllowed?: (client: Client) => boolean): number {
    let receivers = 0;
    for (const topic of this.topics.receiversOf(channel)) {
      const encoded: Partial<Record<2 | 3, Bytes>> = {};
      for (const client of this.#subscribers.get(topic) ?? []) {
        if (isAllowed?.(client) === false) continue;

        receivers++;
        if (client.onMessage !== undefined) client.onMessage(payload);
        else
          this.#host.push(
            client,
            (encoded[client.protocol] ??= encodeMessage(client.protocol, topic, channel, payload)),
          );
      }
    }
    return receivers;
  }
}

const messageTypes = { channel: 'message', pattern: 'pmessage', shard: 'smessage' } as const;

function encodeMessage(protocol: 2 | 3, topic: Topic, channel: Topic, payload: Bytes): Bytes {
  const writer = new ReplyWriter();
  const names = topic === channel ? [channel] : [topic, channel];
  writer.reset(protocol);
  writer.push(2 + names.length);
  writer.bulkKey(messageTypes[kindOf(topic)]);
  for (const name of names) writer.bulkKey(nameOf(name));
  writer.bulk(payload);
  return writer.take();
}
