import type { Key } from '../../../foundation/base/index.ts';
import { Glob } from '../protocol/glob.ts';

/** Channels, patterns of channels, and the channels of the sharded commands, which have names of their own. */
export const topicKinds = ['channel', 'pattern', 'shard'] as const;
export type TopicKind = (typeof topicKinds)[number];

/** A subscription target: the first letter of its kind, the key prefix of its store, a zero byte, its name. */
export type Topic = Key;

export function topicOf(kind: TopicKind, space: Key, name: Key): Topic {
  return `${kind[0]}${space}\0${name}`;
}

export function kindOf(topic: Topic): TopicKind {
  return topicKinds.find((kind) => kind[0] === topic[0]) ?? 'channel';
}

export function nameOf(topic: Topic): Key {
  return topic.slice(topic.indexOf('\0') + 1);
}

export function spaceOf(topic: Topic): Key {
  return topic.slice(1, topic.indexOf('\0'));
}

/** A set of topics that finds those which receive a message. */
export class TopicSet {
  readonly #topics = new Set<Topic>();
  readonly #patternsBySpace = new Map<Key, Map<Topic, Glob>>();
  patternCount = 0;
  /** The length of all topics together. */
  bytes = 0;

  get size(): number {
    return this.#topics.size;
  }

  [Symbol.iterator](): Iterator<Topic> {
    return this.#topics.values();
  }

  has(topic: Topic): boolean {
    return this.#topics.has(topic);
  }

  add(topic: Topic): void {
    if (this.#topics.has(topic)) return;

    this.#topics.add(topic);
    this.bytes += topic.length;
    if (kindOf(topic) !== 'pattern') return;

    const patterns = this.#patternsBySpace.get(spaceOf(topic)) ?? new Map<Topic, Glob>();
    this.#patternsBySpace.set(spaceOf(topic), patterns.set(topic, new Glob(nameOf(topic))));
    this.patternCount++;
  }

  delete(topic: Topic): void {
    if (!this.#topics.delete(topic)) return;
    this.bytes -= topic.length;
    const patterns = this.#patternsBySpace.get(spaceOf(topic));
    if (!patterns?.delete(topic)) return;
    this.patternCount--;
    if (patterns.size === 0) this.#patternsBySpace.delete(spaceOf(topic));
  }

  /** The channel itself, and the patterns of the same store that match it (PUB-1). */
  receiversOf(channel: Topic): Topic[] {
    const found = this.#topics.has(channel) ? [channel] : [];
    if (this.patternCount === 0 || kindOf(channel) !== 'channel') return found;
    const name = nameOf(channel);
    for (const [pattern, glob] of this.#patternsBySpace.get(spaceOf(channel)) ?? [])
      if (glob.matches(name)) found.push(pattern);
    return found;
  }

  /** The topics with the kind and the store of `filter` whose name matches its name. */
  select(filter: Topic): Topic[] {
    const prefix = filter.slice(0, filter.indexOf('\0') + 1);
    const glob = new Glob(nameOf(filter));
    const isAll = nameOf(filter) === '*';
    return [...this.#topics].filter((topic) => topic.startsWith(prefix) && (isAll || glob.matches(nameOf(topic))));
  }
}
