import type { StoryMutant } from './storyMutants.ts';

/** Defects for the invariants of docs/internals/pubsub.md. */
export const pubsubMutants: readonly StoryMutant[] = [
  {
    name: 'publish outside the store',
    about: "A store's client publishes to the channels of the system (PUB-1).",
    file: 'gateway/pubsub/pubsubCommands.ts',
    find: 'channel = topicOf(kind, space, name)',
    replace: 'channel = topicOf(kind, space.slice(0, 0), name)',
    story: 'gateway/pubsub/pubsubCommands.test.ts',
  },
  {
    name: 'confirm before the peers know',
    about: 'A subscription is confirmed while other peers still filter its messages out (PUB-2).',
    file: 'gateway/pubsub/broker.ts',
    find: 'if (behind(waiter.version).length > 0) this',
    replace: 'if (behind(waiter.version).length < 0) this',
    story: 'gateway/pubsub/broker.test.ts',
  },
  {
    name: 'deliver a batch twice',
    about: 'A batch that the network has repeated or delayed is delivered (PUB-3).',
    file: 'gateway/pubsub/broker.ts',
    find: 'remote.received.id >= id) return;',
    replace: 'remote.received.id < 0) return;',
    story: 'gateway/pubsub/broker.test.ts',
  },
  {
    name: 'publish before the write',
    about: 'A message overtakes an earlier write of its connection (PUB-4).',
    file: 'gateway/connection/connection.ts',
    find: 'plan.prepare !== undefined && !this.#window.isEmpty;',
    replace: 'plan.prepare !== undefined && !this.#window.hasRoom;',
    story: 'gateway/pubsub/pubsubCommands.test.ts',
  },
  {
    name: 'notifications about foreign keys',
    about: 'A user learns the names of keys that it may not use (PUB-5).',
    file: 'gateway/pubsub/keyspaceEvents.ts',
    find: 'this.#host.mayUseKey(client, key)',
    replace: 'client !== undefined',
    story: 'gateway/pubsub/keyspaceEvents.test.ts',
  },
];
