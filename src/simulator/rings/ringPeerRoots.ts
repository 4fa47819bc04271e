import type { Key } from '../../foundation/base/index.ts';
import { component, type Definition } from '../../foundation/component/index.ts';
import {
  type Contact,
  type Found,
  RingPeer,
  type RingView,
  VirtualNodePeer,
} from '../../foundation/overlay/ring/index.ts';
import type { Platform } from '../../foundation/world/index.ts';
import type { RingPeerOptions } from './ringPeerOptions.ts';
import { GossipComponent, MulticastComponent, type PeerRefs, protocolsOf, type Witness } from './ringPeerParts.ts';

/** The initial values of one generation of a ring peer. */
export interface RootInit {
  readonly platform: Platform;
  readonly ringPeerOptions: RingPeerOptions;
  readonly witness: Witness;
  /** Its address and its position. With virtual nodes: the position of the first one. */
  readonly self: Contact;
  /** Addresses of peers that may admit it. Empty for the first peer of a ring. */
  readonly contacts: readonly string[];
  readonly hand: (ways: Partial<PeerRefs>) => void;
}

// biome-ignore lint/complexity/noBannedTypes: a root has no ports, which is what {} says.
type Root = Definition<{}, {}, void>;
interface FindRequest {
  readonly key: Key;
  readonly done: (found: Found) => void;
}

/** A peer with one position on the ring. */
export function ringPeerRoot({ platform, ringPeerOptions, witness, self, contacts, hand }: RootInit): Root {
  const { world } = platform;
  const [contact, ...others] = contacts;
  return component('root', {
    setup: ({ create, connect, attach, ref }) => {
      const { provides } = create(platform.transport(protocolsOf(witness, self)));
      const show = (view: RingView): void => witness.shows(view);
      const peer = create(RingPeer, { world, self, contact, others, periods: undefined, show });
      connect(provides.ring, peer.requires.network);
      connect(provides.links, peer.requires.links);

      const ring = attach(peer.provides.ring);
      ring.on.moved(() => witness.moved(self.address));
      ring.on.outOfReach(({ near }) => witness.outOfReach(self.id, near));
      hand({
        find: ref(({ key, done }: FindRequest) => ring.emit.find({ key, reply: ref(done) })),
        leave: ref(() => ring.emit.leave()),
        meet: ref((stranger) => ring.emit.meet({ stranger })),
      });

      if (ringPeerOptions.hasGroups) {
        const group = create(MulticastComponent, { world, self, witness, hand: (ways) => hand({ group: ways }) });
        connect(peer.provides.ring, group.requires.ring);
        connect(provides.groups, group.requires.groups);
        connect(provides.links, group.requires.links);
      }

      if (!ringPeerOptions.hasGossip) return;

      const isFirst = contact === undefined;
      const gossip = create(GossipComponent, { world, self, isFirst, witness, hand: (ways) => hand({ gossip: ways }) });
      connect(provides.sampling, gossip.requires.sampling);
      connect(provides.averages, gossip.requires.averages);
      connect(provides.links, gossip.requires.links);
    },
  });
}

/** A peer with several virtual nodes behind one transport. */
export function virtualNodeRoot({ platform, ringPeerOptions, witness, self, contacts, hand }: RootInit): Root {
  const { world, address } = platform;
  return component('root', {
    setup: ({ create, connect, attach, ref }) => {
      const { provides } = create(platform.transport(protocolsOf(witness, self)));
      const show = (view: RingView): void => witness.shows(view);
      const peer = create(VirtualNodePeer, { world, address, periods: undefined, show });
      connect(provides.seats, peer.requires.network);
      connect(provides.links, peer.requires.links);

      // Messages between virtual nodes of one peer are not encoded, so they are observed here and not when they are
      // decoded.
      attach(provides.seats).on.received(({ message }) => {
        if (message.kind === 'say') witness.heard(message.to, message.message);
      });

      const seats = attach(peer.provides.seats);
      seats.on.holds(({ seat }) => witness.moved(seat.address));
      seats.on.refused(({ id, near }) => witness.outOfReach(id, near));
      hand({
        find: ref(({ key, done }: FindRequest) => seats.emit.find({ key, reply: ref(done) })),
        meet: ref((stranger) => seats.emit.meet({ stranger })),
        take: ref((request) => seats.emit.take(request)),
        giveUp: ref((id) => seats.emit.giveUp({ id })),
      });
      if (!ringPeerOptions.hasGossip) return;

      const isFirst = contacts.length === 0;
      const gossip = create(GossipComponent, { world, self, isFirst, witness, hand: (ways) => hand({ gossip: ways }) });
      connect(provides.sampling, gossip.requires.sampling);
      connect(provides.averages, gossip.requires.averages);
      connect(provides.links, gossip.requires.links);
    },
  });
}
