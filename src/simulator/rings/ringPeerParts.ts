import type { Bytes, Key } from '../../foundation/base/index.ts';
import { component, type Ref } from '../../foundation/component/index.ts';
import {
  Aggregator,
  type AverageView,
  averageProtocol,
  type Estimate,
  type LoadSample,
  Sampler,
  samplingProtocol,
} from '../../foundation/overlay/gossip/index.ts';
import {
  type Delivered,
  type Gathered,
  groupProtocol,
  type Message,
  MulticastPeer,
} from '../../foundation/overlay/multicast/index.ts';
import {
  type Contact,
  type Found,
  Ring,
  type RingMessage,
  type RingView,
  ringProtocol,
  seatProtocol,
} from '../../foundation/overlay/ring/index.ts';
import { Links, type Protocol, type World } from '../../foundation/world/index.ts';
import { ringAverageEveryMs, ringShuffleEveryMs } from '../limits.ts';

/** References to one generation of a peer. Those to parts that it does not run are missing. */
export interface PeerRefs {
  readonly find: Ref<{ readonly key: Key; readonly done: (found: Found) => void }>;
  readonly meet: Ref<Contact>;
  readonly leave?: Ref<void>;
  readonly take?: Ref<{ readonly id: Key; readonly contact: string | undefined }>;
  readonly giveUp?: Ref<Key>;
  readonly gossip?: GossipWays;
  readonly group?: GroupWays;
}

export interface GossipWays {
  readonly report: Ref<LoadSample>;
  readonly introduce: Ref<readonly Contact[]>;
}

export interface GroupWays {
  readonly tell: Ref<Message>;
  readonly ask: Ref<Message & { readonly done: (gathered: Gathered) => void }>;
}

/** The state of one generation of a peer that checks observe. */
export interface Witness {
  /** The peer received a message. `address` names the virtual node, if it has several. */
  heard(address: string, message: RingMessage): void;
  shows(view: RingView): void;
  moved(address: string): void;
  /** The peer did not get this position, and should try another one. */
  outOfReach(id: Key, near: Contact | undefined): void;
  /** The peer holds averages. The returned function is called when they may have changed. */
  holdsAverages(view: AverageView): (by: 'message' | 'cycle') => void;
  estimated(estimate: Estimate): void;
  /** The peer was asked to pass this message on. */
  spreads(payload: Bytes): void;
  delivered(delivered: Delivered): void;
}

/** The protocols of ring peers. Messages for a part that a peer does not run are ignored. */
export function protocolsOf(witness: Witness, { address }: Contact) {
  return {
    ring: overheard(ringProtocol, (message) => witness.heard(address, message)),
    seats: seatProtocol,
    sampling: samplingProtocol,
    averages: averageProtocol,
    groups: groupProtocol,
  };
}

interface GossipInit {
  readonly world: World;
  readonly self: Contact;
  readonly isFirst: boolean;
  readonly witness: Witness;
  readonly hand: (ways: GossipWays) => void;
}

/** The gossip of a peer: a sample of the other peers, and averages over all. */
export const GossipComponent = component('gossip', {
  requires: { sampling: samplingProtocol.port, averages: averageProtocol.port, links: Links },
  setup: (context, { world, self, isFirst, witness, hand }: GossipInit) => {
    const { create, connect, attach, ref } = context;
    const sampler = create(Sampler, { world, self, everyMs: ringShuffleEveryMs });
    const show = (view: AverageView) => witness.holdsAverages(view);
    const aggregator = create(Aggregator, { world, isFirst, everyMs: ringAverageEveryMs, show });
    connect(context.inner.requires.sampling, sampler.requires.network);
    connect(context.inner.requires.links, sampler.requires.links);
    connect(context.inner.requires.averages, aggregator.requires.network);
    connect(sampler.provides.sampling, aggregator.requires.sampling);

    const sampling = attach(sampler.provides.sampling);
    const aggregates = attach(aggregator.provides.aggregates);
    aggregates.on.estimated((estimate) => witness.estimated(estimate));
    hand({
      report: ref((loadSample) => aggregates.emit.report(loadSample)),
      introduce: ref((peers) => sampling.emit.introduce({ peers })),
    });
  },
});

interface GroupInit {
  readonly world: World;
  readonly self: Contact;
  readonly witness: Witness;
  readonly hand: (ways: GroupWays) => void;
}

/** The messages that a peer sends to all peers, and those that it receives. */
export const MulticastComponent = component('group', {
  requires: { ring: Ring, groups: groupProtocol.port, links: Links },
  setup: (context, { world, self, witness, hand }: GroupInit) => {
    const { create, connect, attach, ref } = context;
    const peer = create(MulticastPeer, { world, address: self.address });
    connect(context.inner.requires.ring, peer.requires.ring);
    connect(context.inner.requires.groups, peer.requires.network);
    connect(context.inner.requires.links, peer.requires.links);

    const groups = attach(peer.provides.groups);
    context.requires.groups.on.received(({ message }) => {
      if (message.kind === 'spread') witness.spreads(message.payload);
    });

    groups.on.delivered((delivered) => witness.delivered(delivered));
    hand({
      tell: ref((message) => groups.emit.tell(message)),
      ask: ref(({ done, ...message }) => groups.emit.ask({ ...message, reply: ref(done) })),
    });
  },
});

/** A protocol that reports every message that a peer decodes. */
function overheard<M>(protocol: Protocol<M>, hears: (message: M) => void): Protocol<M> {
  const { schema } = protocol;
  const read: typeof schema.read = (reader) => {
    const message = schema.read(reader);
    hears(message);
    return message;
  };
  return { ...protocol, schema: { ...schema, read } };
}
