import { keyOfBytes } from '../../dist/foundation/base/index.js';
import { component } from '../../dist/foundation/component/index.js';
import { Ring, RingPeer, ringProtocol } from '../../dist/foundation/overlay/ring/index.js';
import { constantLatency, Universe } from '../../dist/foundation/world/simulated/index.js';

const keyBytes = 8;

/** Tracks the ring position of its peer, and gives access to the peer. */
const Resident = component('resident', {
  requires: { ring: Ring },
  setup: ({ requires: { ring }, ref }, { resident, told }) => {
    ring.on.moved((place) => {
      resident.place = place;
      told(resident);
    });
    ring.on.phase(({ phase }) => {
      resident.phase = phase;
    });
    ring.on.outOfReach(() => {
      resident.isStuck = true;
    });
    resident.meet = ref((stranger) => ring.emit.meet({ stranger }));
  },
});

/** The root of every host. It is defined once, so that all hosts run the same code. */
const Root = component('root', {
  setup: (context, { platform, resident, init, protocol, told }) => {
    const transport = context.create(platform.transport({ ring: protocol }));
    const peer = context.create(RingPeer, { world: platform.world, self: resident.self, ...init });
    const own = context.create(Resident, { resident, told });
    context.connect(transport.provides.ring, peer.requires.network);
    context.connect(transport.provides.links, peer.requires.links);
    context.connect(peer.provides.ring, own.requires.ring);
  },
});

/** Simulated peers of one or several rings; every message that arrives is counted by its kind. */
export class RingCluster {
  universe;
  residents = [];
  /** Messages that arrived, and that were sent, by kind. */
  heard = {};
  said = {};
  #init;
  #protocol;

  constructor(seed, init) {
    this.universe = new Universe({ seed });
    this.#init = init;
    const { schema } = ringProtocol;
    const read = (reader) => {
      const message = schema.read(reader);
      this.heard[message.kind] = (this.heard[message.kind] ?? 0) + 1;
      return message;
    };
    const write = (writer, message) => {
      this.said[message.kind] = (this.said[message.kind] ?? 0) + 1;
      schema.write(writer, message);
    };
    this.#protocol = { ...ringProtocol, schema: { write, read } };
  }

  get random() {
    return this.universe.random;
  }

  /** Called whenever a peer moves. */
  onMove = () => {};

  freshKey() {
    return keyOfBytes(Uint8Array.from({ length: keyBytes }, () => this.random.below(256)));
  }

  /**
   * Adds a peer at a random position, which joins through the contact. The first peer of a ring has none. `prepare`
   * runs before it starts.
   */
  add(contact, id = this.freshKey(), prepare = () => {}) {
    const resident = {
      self: undefined,
      place: undefined,
      meet: undefined,
      host: undefined,
      isStuck: false,
      phase: 'gas',
    };
    resident.contact = contact?.self.address;
    const told = (one) => this.onMove(one);
    resident.host = this.universe.addHost(`p${this.residents.length}`, ({ system, platform }) =>
      system
        .create(Root, {
          ...{ platform, resident, protocol: this.#protocol, told },
          init: { ...this.#init, contact: resident.contact },
        })
        .start(),
    );
    resident.self = { id, address: resident.host.address };
    this.residents.push(resident);
    prepare(resident);
    resident.host.start();
    return resident;
  }

  /** Starts a new peer, at another position, on the host of a stopped one. */
  renew(resident, contact) {
    const { address } = resident.self;
    Object.assign(resident, { self: { id: this.freshKey(), address }, place: undefined, phase: 'gas', isStuck: false });
    resident.contact = contact.self.address;
    resident.host.start();
  }

  /** Builds a separate ring. Each wave doubles the number of peers, until there are `count`. */
  found(count, waveMs = 2_000) {
    const ring = [this.add(undefined)];
    while (ring.length < count) {
      const known = ring.length;
      for (let i = 0; i < known && ring.length < count; i++) {
        const id = this.freshKey();
        const contact = ring[this.random.below(known)];
        ring.push(undefined);
        const at = ring.length - 1;
        this.universe.after((i / known) * waveMs, () => {
          ring[at] = this.add(contact, id);
        });
      }
      this.universe.runFor(waveMs * 1.5);
    }
    return ring;
  }

  /** Sets the exact delay of every message from now on. */
  setUnit(ms) {
    this.universe.network.setConditions({ latency: constantLatency(ms) });
  }
}

/** Returns the residents in ring order. */
export function inOrder(residents) {
  return [...residents].sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
}

/** Returns the peers whose predecessor or successor is not the adjacent peer. */
export function misplaced(residents) {
  const order = inOrder(residents);
  return order.filter(({ place }, i) => {
    const before = order[(i + order.length - 1) % order.length].self.id;
    const behind = order[(i + 1) % order.length].self.id;
    return place?.successor?.id !== behind || place?.predecessor?.id !== before;
  });
}
