import { type Key, keyAfter, lowestKey, type Range } from '../../../base/index.ts';
import { type AnyHandle, type Context, component, event, port, type Ref } from '../../../component/index.ts';
import { type Address, Links, type Outgoing, type World } from '../../../world/index.ts';
import type { Contact } from '../contact.ts';
import { goodbyeMs, seatHostsMax, seatNameDigits, seatsMax, seatsMeetEveryMs } from '../limits.ts';
import type { RingMessage } from '../messages.ts';
import type { RingPeriods } from '../ring.ts';
import type { Place, RingView } from '../ringView.ts';
import type { Found } from '../routing/lookups.ts';
import { type SeatGone, type SeatMessage, seatProtocol } from './messages.ts';
import { VirtualNode, type VirtualNodeInit, type VirtualNodeRefs } from './virtualNode.ts';

/** The virtual nodes of one peer on a ring. The ranges that they hold are hints, like all answers of a ring. */
export const VirtualNodes = port('seats', {
  requests: {
    /** Adds a virtual node at a key: in the ring of the virtual node at `contact`, or in a ring of its own. */
    take: event<{ readonly id: Key; readonly contact: Address | undefined }>(),
    giveUp: event<{ readonly id: Key }>(),
    /** Finds the holder of a key through any virtual node. The result is `lost` if there is none. */
    find: event<{ readonly key: Key; readonly reply: Ref<Found> }>(),
    /** This peer may be in another ring. If it is, the two rings are merged. Handled by any virtual node. */
    meet: event<{ readonly stranger: Contact }>(),
  },
  indications: {
    /**
     * The keys of a virtual node have changed: one range, two if it holds the end and the beginning of the key space,
     * none without a position.
     */
    holds: event<{ readonly seat: Contact; readonly ranges: readonly Range[] }>(),
    /**
     * The virtual node was not added, because the holder of its position cannot be reached or there are too many. Add
     * another one, preferably right before `near`, which can be reached.
     */
    refused: event<{ readonly id: Key; readonly near: Contact | undefined }>(),
  },
});

export interface VirtualNodesInit {
  readonly world: World;
  /** The address on which the transport of this peer listens. */
  readonly address: Address;
  readonly periods: RingPeriods | undefined;
  /** Passes the state of each virtual node to the checks of a simulation. Omitted if there are none. */
  readonly show?: (view: RingView) => void;
}

const ports = { provides: { seats: VirtualNodes }, requires: { network: seatProtocol.port, links: Links } } as const;

interface Taken {
  readonly self: Contact;
  readonly ways: VirtualNodeRefs;
  readonly part: AnyHandle;
}

/** Several virtual nodes on one transport. They are added and removed while the peer runs. */
export const VirtualNodePeer = component('seats', {
  ...ports,
  setup: (context, init: VirtualNodesInit) => void new VirtualNodeHub(context, init),
});

/** The keys of a position as ranges that do not wrap; none if it holds no keys. */
export function rangesOf({ self, predecessor }: Place): readonly Range[] {
  if (predecessor === undefined) return [];

  const from = keyAfter(predecessor.id);
  const to = keyAfter(self.id);
  if (predecessor.id < self.id) return [{ from, to }];

  return [
    { from: lowestKey, to },
    { from, to: undefined },
  ];
}

class VirtualNodeHub {
  readonly #context: Context<typeof ports.provides, typeof ports.requires>;
  readonly #init: VirtualNodesInit;
  /** By their addresses: that of the peer, and a random name that is unique, also across generations. */
  readonly #seats = new Map<Address, Taken>();
  /**
   * The virtual nodes of other peers that got messages, by the address of their peer: a broken link affects them all.
   */
  readonly #spokenTo = new Map<Address, Set<Address>>();
  /** The peers with broken links, and which virtual nodes were told about which of theirs. */
  readonly #broken = new Map<Address, Set<string>>();

  constructor(context: Context<typeof ports.provides, typeof ports.requires>, init: VirtualNodesInit) {
    this.#context = context;
    this.#init = init;

    const { seats } = context.provides;
    const { network, links } = context.requires;
    seats.on.take(({ id, contact }) => this.#take(id, contact));
    seats.on.giveUp(({ id }) => this.#giveUp(id));
    seats.on.find(({ key, reply }) => this.#find(key, reply));
    seats.on.meet(({ stranger }) => this.#any?.ways.meet.tell(stranger));
    network.on.received(({ from, message }) => this.#receive(from, message));
    links.on.down(({ address, reason }) => this.#break(address, reason));
    links.on.up(({ address }) => void this.#broken.delete(address));

    const { timer, entropy } = init.world;
    const meet = context.ref(() => {
      this.#meetEachOther();
      timer.after(seatsMeetEveryMs, meet);
    });

    context.onStart(() => void timer.after(seatsMeetEveryMs * entropy.fraction(), meet));
  }

  #take(id: Key, contact: Address | undefined): void {
    const { world, address, periods, show } = this.#init;
    const { provides, create, ref } = this.#context;
    if (this.#seats.size >= seatsMax) return provides.seats.emit.refused({ id, near: undefined });

    const name = world.entropy.hex(seatNameDigits);
    const self = { id, address: `${address}/${name}` };
    let ways: VirtualNodeRefs | undefined;
    const init: VirtualNodeInit = {
      world,
      self,
      contact,
      periods,
      show,
      send: ref((outgoing) => this.#send(self.address, outgoing)),
      moved: ref((place) => {
        provides.seats.emit.holds({ seat: self, ranges: rangesOf(place) });
        if (place.successor?.id === id) this.#reunite(self);
      }),
      outOfReach: ref(({ near }) => {
        provides.seats.emit.refused({ id, near });
        this.#giveUp(id);
      }),
      hand: (given) => {
        ways = given;
      },
    };

    const part = create(VirtualNode, init, { name: `seat-${name}` });
    this.#seats.set(self.address, { self, ways: ways!, part });
  }

  #find(key: Key, reply: Ref<Found>): void {
    if (this.#any === undefined) reply.tell({ kind: 'lost' });
    else this.#any.ways.find.tell({ key, reply });
  }

  /** Tells a virtual node that lost all others about another one of its peer, which it can always reach (RING-13). */
  #reunite({ address }: Contact): void {
    const other = [...this.#seats.values()].find(({ self }) => self.address !== address);
    if (other !== undefined) this.#seats.get(address)?.ways.meet.tell(other.self);
  }

  /**
   * Regularly introduces two virtual nodes of this peer: some may have been separated together, and all others that
   * they knew may be gone since.
   */
  #meetEachOther(): void {
    if (this.#seats.size < 2) return;
    const seats = [...this.#seats.values()];
    const at = Math.floor(this.#init.world.entropy.fraction() * seats.length);
    seats[at]!.ways.meet.tell(seats[(at + 1) % seats.length]!.self);
  }

  get #any(): Taken | undefined {
    return this.#seats.values().next().value;
  }

  /** The virtual node says goodbye, and is removed afterwards. */
  #giveUp(id: Key): void {
    const seat = [...this.#seats.values()].find(({ self }) => self.id === id);
    if (seat === undefined) return;

    this.#seats.delete(seat.self.address);
    seat.ways.leave.tell();
    this.#init.world.timer.after(
      goodbyeMs,
      this.#context.ref(() => seat.part.kill()),
    );
  }

  /** The link to a peer is broken. This is reported once, but affects all its virtual nodes. */
  #break(address: Address, reason: string): void {
    const told = new Set<string>();
    for (const seat of this.#spokenTo.get(address) ?? []) {
      for (const own of this.#seats.keys()) told.add(`${own} ${seat}`);
      this.#tellDown(seat, reason);
    }

    this.#spokenTo.delete(address);
    this.#broken.delete(address);
    this.#broken.set(address, told);
    if (this.#broken.size > seatHostsMax) this.#broken.delete(this.#broken.keys().next().value!);
  }

  /** Reports a link that broke before the first message to this virtual node. */
  #tellBroken(from: Address, to: Address): void {
    const told = this.#broken.get(hostOf(to));
    if (told === undefined || told.has(`${from} ${to}`)) return;
    told.add(`${from} ${to}`);
    this.#seats.get(from)?.ways.down.tell({ address: to, reason: 'the link to its peer is broken' });
  }

  #send(from: Address, { to, message }: Outgoing<RingMessage>): void {
    const host = hostOf(to);
    this.#tellBroken(from, to);

    let seats = this.#spokenTo.get(host);
    if (seats === undefined) {
      seats = new Set();
      this.#spokenTo.set(host, seats);
      if (this.#spokenTo.size > seatHostsMax) this.#spokenTo.delete(this.#spokenTo.keys().next().value!);
    }

    if (seats.size < seatsMax) seats.add(to);
    this.#context.requires.network.emit.send({ to: host, message: { kind: 'say', to, from, message } });
  }

  #receive(from: Address, message: SeatMessage): void {
    this.#broken.delete(from);
    if (message.kind === 'gone') return this.#tellGone(message);

    const { to, from: asker } = message;
    const seat = this.#seats.get(to);
    if (seat !== undefined) return seat.ways.received.tell({ from: asker, message: message.message });

    const gone = { kind: 'gone', seat: to, asker, instead: this.#any?.self } as const;
    this.#context.requires.network.emit.send({ to: from, message: gone });
  }

  /**
   * Tells all virtual nodes that one is gone. The one that asked for it gets another one of the same peer, because it
   * may know no other in that ring (RING-11).
   */
  #tellGone({ seat, asker, instead }: SeatGone): void {
    for (const [own, { ways }] of this.#seats) {
      ways.replaced.tell({ address: seat, by: own === asker ? instead : undefined });
    }
  }

  #tellDown(address: Address, reason: string): void {
    for (const { ways } of this.#seats.values()) ways.down.tell({ address, reason });
  }
}

/** The address of a virtual node's peer. */
function hostOf(seat: Address): Address {
  const end = seat.lastIndexOf('/');
  return end < 0 ? seat : seat.slice(0, end);
}
