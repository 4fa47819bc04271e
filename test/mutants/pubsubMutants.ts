import type { StoryMutant } from './storyMutants.ts';

/** Defects for the invariants of docs/internals/pubsub.md. */
export const pubsubMutants: readonly StoryMutant[] = [
  {
    name: 'publish outside the store',
    about: "A store's client publishes to the channels of the system (PUB-1).",
    file: 'redis/gateway/pubsub/pubsubCommands.ts',
    find: 'channel = topicOf(kind, space, name)',
    replace: 'channel = topicOf(kind, space.slice(0, 0), name)',
    story: 'redis/gateway/pubsub/pubsubCommands.test.ts',
  },
  {
    name: 'confirm before the peers know',
    about: 'A subscription is confirmed while other peers still filter its messages out (PUB-2).',
    file: 'redis/gateway/pubsub/broker.ts',
    find: 'if (behind(waiter.version).length > 0) this',
    replace: 'if (behind(waiter.version).length < 0) this',
    story: 'redis/gateway/pubsub/broker.test.ts',
  },
  {
    name: 'deliver a batch twice',
    about: 'A batch that the network has repeated or delayed is delivered (PUB-3).',
    file: 'redis/gateway/pubsub/broker.ts',
    find: 'remote.received.id >= id) return;',
    replace: 'remote.received.id < 0) return;',
    story: 'redis/gateway/pubsub/broker.test.ts',
  },
  {
    name: 'publish before the write',
    about: 'A message overtakes an earlier write of its connection (PUB-4).',
    file: 'redis/gateway/connection/connection.ts',
    find: 'plan.prepare !== undefined && !this.#window.isEmpty;',
    replace: 'plan.prepare !== undefined && !this.#window.hasRoom;',
    story: 'redis/gateway/pubsub/pubsubCommands.test.ts',
  },
  {
    name: 'notifications about foreign keys',
    about: 'A user learns the names of keys that it may not use (PUB-5).',
    file: 'redis/gateway/pubsub/keyspaceEvents.ts',
    find: 'this.#host.mayUseKey(client, key)',
    replace: 'client !== undefined',
    story: 'redis/gateway/pubsub/keyspaceEvents.test.ts',
  },
];
