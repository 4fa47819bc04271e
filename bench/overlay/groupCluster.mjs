import { bytesOfText } from '../../dist/foundation/base/index.js';
import { component } from '../../dist/foundation/component/index.js';
import { groupProtocol, Multicast, MulticastPeer } from '../../dist/foundation/overlay/multicast/index.js';
import { RoutedCluster } from './routedCluster.mjs';

/** Counts the messages that its peer receives, and sends messages for the experiment. */
const Keeper = component('keeper', {
  requires: { groups: Multicast, network: groupProtocol.port },
  setup: ({ requires: { groups, network }, ref }, { resident, answer }) => {
    resident.heard = { deliveries: 0, messages: 0, depth: 0 };
    groups.on.delivered(({ topic, depth, keys, payload, reply }) => {
      resident.heard.deliveries++;
      resident.heard.depth = Math.max(resident.heard.depth, depth);
      if (topic === 'bench') reply?.tell(answer(resident, keys, payload));
    });
    network.on.received(() => resident.heard.messages++);
    resident.tell = ref((message) => groups.emit.tell(message));
    resident.ask = ref(({ done, ...message }) => groups.emit.ask({ ...message, reply: ref(done) }));
  },
});

const itsName = (resident) => bytesOfText(resident.name);

/**
 * Peers of one ring that send messages to groups. `answer` gives each peer's reply to a query, by default its name;
 * `also` adds other components.
 */
export function groupCluster({ answer = itsName, also, ...options }) {
  const settle = (context, { platform, transport, peer, resident }) => {
    const groups = context.create(MulticastPeer, { world: platform.world, address: resident.self.address });
    const keeper = context.create(Keeper, { resident, answer });
    context.connect(transport.provides.groups, groups.requires.network);
    context.connect(transport.provides.links, groups.requires.links);
    context.connect(peer.provides.ring, groups.requires.ring);
    context.connect(groups.provides.groups, keeper.requires.groups);
    context.connect(transport.provides.groups, keeper.requires.network);
    also?.(context, { peer, groups, resident });
  };
  return new RoutedCluster({ ...options, protocols: { groups: groupProtocol }, settle });
}

/**
 * Returns the counts since the last reset: messages, deliveries, duplicate deliveries, and the longest chain of
 * messages.
 */
export function heardIn(cluster) {
  const heard = { messages: 0, reached: 0, duplicates: 0, depth: 0 };
  for (const one of cluster.alive) {
    heard.messages += one.heard.messages;
    heard.reached += Math.min(1, one.heard.deliveries);
    heard.duplicates += Math.max(0, one.heard.deliveries - 1);
    heard.depth = Math.max(heard.depth, one.heard.depth);
    Object.assign(one.heard, { deliveries: 0, messages: 0, depth: 0 });
  }
  return heard;
}
