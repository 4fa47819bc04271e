import { type Bytes, bytesOfKey, bytesOfText, type Key, keyOfBytes, type Random } from '../../foundation/base/index.ts';
import { type AverageView, type Estimate, gapBetween } from '../../foundation/overlay/gossip/index.ts';
import type { Delivered } from '../../foundation/overlay/multicast/index.ts';
import type { Contact, Found, RingMessage, RingView } from '../../foundation/overlay/ring/index.ts';
import {
  type Moment,
  type PeerRun,
  type SimulatedHost,
  type TraceFilter,
  Universe,
} from '../../foundation/world/simulated/index.ts';
import { DiskDamageLimit } from '../faults/diskDamageLimit.ts';
import type { FaultTarget } from '../faults/nemesis.ts';
import { ringContactsMax, ringPeersMost } from '../limits.ts';
import { seededDraw } from '../seededDraw.ts';
import type { RingOptions, RingPeerOptions } from './ringPeerOptions.ts';
import type { PeerRefs, Witness } from './ringPeerParts.ts';
import { ringPeerRoot, virtualNodeRoot } from './ringPeerRoots.ts';

export interface RingPeersOptions {
  readonly seed: number;
  readonly shape: RingOptions;
  readonly trace?: TraceFilter | undefined;
  readonly until?: Moment | undefined;
}

/** One generation of a ring peer, or one virtual node of a peer that has several. */
export interface RunningPeer {
  readonly host: SimulatedHost;
  readonly self: Contact;
  /** The peer's current view. It can be read at any time. */
  readonly view: RingView;
  /** Positions of the peers that it heard directly. */
  readonly heard: ReadonlySet<string>;
  /** Whether a holder gave it its position. */
  readonly wasAdmitted: () => boolean;
}

/** The gossip state of one generation of a peer. */
export interface Gossiper {
  readonly host: SimulatedHost;
  readonly view: AverageView;
  readonly load: number;
  /** The last settled estimate. */
  estimate: Estimate | undefined;
}

/** Callbacks for checks that need more than the state of the peers. */
export interface RingObservers {
  /** A peer said goodbye a moment ago and ends now. `beside` are its neighbours. */
  departed: (resident: RunningPeer, beside: readonly RunningPeer[]) => void;
  /**
   * A peer received a lookup. `lastHops` is the number of hops since a peer took the next one for the holder of the
   * key.
   */
  lookedUp: (by: SimulatedHost, lastHops: number) => void;
  /** The averages of a peer may have changed, or the peer ended. */
  averaged: (gossiper: Gossiper, by: 'message' | 'cycle' | 'end') => void;
  delivered: (to: SimulatedHost, delivered: Delivered) => void;
  spreads: (payload: Bytes) => void;
}

const placeBytes = 6;
const goodbyeMs = 20;
const loadMax = 1_000;

/**
 * Simulated peers that run a ring, and optionally gossip, multicast and virtual nodes. The nemesis injects faults, and
 * checks read their state after every event.
 */
export class RingPeers implements FaultTarget {
  readonly universe: Universe;
  readonly diskDamageLimit = new DiskDamageLimit(() => false);
  readonly ringPeerOptions: RingPeerOptions;
  readonly ears: RingObservers = {
    departed: () => undefined,
    lookedUp: () => undefined,
    averaged: () => undefined,
    delivered: () => undefined,
    spreads: () => undefined,
  };
  readonly #seed: number;
  readonly #random: Random;
  readonly #hasGaps: boolean;
  readonly #gone = new Set<SimulatedHost>();
  /** By the addresses of the peers or of their virtual nodes. */
  readonly #byAddress = new Map<string, RunningPeer>();
  readonly #ways = new Map<SimulatedHost, Partial<PeerRefs>>();
  readonly #gossipers = new Map<SimulatedHost, Gossiper>();
  /** The next positions of peers that did not get theirs. */
  readonly #nextPlaces = new Map<SimulatedHost, Key>();
  /** Peers whose neighbours may have changed since the last check. */
  readonly changed = new Set<RunningPeer>();
  readonly #firsts = new Set<Key>();
  /** Number of times that a joiner gave up a position which it may have been given, and took another one. */
  movesOn = 0;

  constructor({ seed, shape, trace, until }: RingPeersOptions) {
    const { network, ringPeerOptions } = shape;
    this.universe = new Universe({ seed, network, trace, until });
    this.ringPeerOptions = ringPeerOptions;
    this.#seed = seed;
    this.#random = this.universe.random.fork();
    this.#hasGaps = network.access !== undefined || network.apart !== undefined;
  }

  get hosts(): readonly SimulatedHost[] {
    return [...this.universe.hosts.values()].filter((host) => !this.#gone.has(host));
  }

  /** Whether some pairs of peers can never communicate. */
  get hasGaps(): boolean {
    return this.#hasGaps;
  }

  /** Whether two peers can communicate now. */
  canTalk(a: SimulatedHost, b: SimulatedHost): boolean {
    const { network } = this.universe;
    return network.canTalk(a, b) && !network.isCut(a, b) && !network.isCut(b, a);
  }

  /** The peers that run now. */
  get residents(): readonly RunningPeer[] {
    return [...this.#byAddress.values()];
  }

  get gossipers(): readonly Gossiper[] {
    return [...this.#gossipers.values()];
  }

  /** Whether this generation of a peer still runs. */
  isLiving(resident: RunningPeer): boolean {
    return this.#byAddress.get(resident.self.address) === resident;
  }

  isGossiping(gossiper: Gossiper): boolean {
    return this.#gossipers.get(gossiper.host) === gossiper;
  }

  /** Whether the peer that took this position had no contacts, and so began a ring of its own. */
  isFirst(id: Key): boolean {
    return this.#firsts.has(id);
  }

  /** The peer that runs at this position. */
  at(contact: Contact | undefined): RunningPeer | undefined {
    const resident = contact && this.#byAddress.get(contact.address);
    return resident?.self.id === contact?.id ? resident : undefined;
  }

  waysOf(host: SimulatedHost): Partial<PeerRefs> | undefined {
    return this.#ways.get(host);
  }

  /** Starts a peer that begins a ring of its own. */
  found(): SimulatedHost {
    const host = this.#add(() => []);
    host.start();
    return host;
  }

  /** A new peer joins and gets these contacts. Default: some random ones. */
  join(contacts: readonly RunningPeer[] = []): SimulatedHost | undefined {
    if (this.universe.hosts.size >= ringPeersMost) return undefined;
    const addresses = contacts.map(({ self }) => self.address);
    const host = this.#add(() => (addresses.length > 0 ? addresses : this.#contacts(this.#random)));
    host.start();
    return host;
  }

  crash(host: SimulatedHost): void {
    this.#end(host);
    host.crash();
  }

  kill(host: SimulatedHost): void {
    this.#end(host);
    host.kill();
  }

  /** Ring peers have nothing to hand over before they stop. */
  stop(host: SimulatedHost): boolean {
    this.kill(host);
    return true;
  }

  start(host: SimulatedHost): void {
    if (!this.#gone.has(host)) host.start();
  }

  leave(host: SimulatedHost): boolean {
    if (this.#ways.size <= 2) return false;

    this.#gone.add(host);
    // Some peers say goodbye and end a moment later. Others end at once.
    const isPolite = this.#random.chance(0.5);
    const residents = isPolite ? this.seatsOf(host) : [];
    const { leave, giveUp } = this.#ways.get(host)!;
    if (isPolite) leave?.tell();
    for (const { self } of residents) giveUp?.tell(self.id);

    const ends = residents.map((one) => this.#departing(one));
    this.universe.after(goodbyeMs, () => {
      for (const end of ends) end();
      this.kill(host);
    });

    return true;
  }

  leaderApart(): undefined {
    return undefined;
  }

  isWhole(): boolean {
    return false;
  }

  find(from: RunningPeer, key: string, done: (found: Found) => void): void {
    this.#ways.get(from.host)?.find?.tell({ key, done });
  }

  /** Tells a peer about another one that may be in another ring. */
  introduce(one: RunningPeer, stranger: RunningPeer): void {
    this.#ways.get(one.host)?.meet?.tell(stranger.self);
  }

  /** The virtual nodes of a peer. Without virtual nodes: the peer itself. */
  seatsOf(host: SimulatedHost): readonly RunningPeer[] {
    return this.residents.filter((one) => one.host === host);
  }

  /**
   * Adds a virtual node to a peer, in the ring of a peer that has a position. `random` draws its position, if possible
   * right before `near`.
   */
  takeSeat(host: SimulatedHost, random: Random, near?: Contact): void {
    const id = near === undefined ? this.#drawPlace(random) : placeBefore(near.id, random);
    const [contact] = this.#contacts(random);
    if (contact === undefined) this.#firsts.add(id);
    if (host.isRunning) this.#ways.get(host)?.take?.tell({ id, contact });
  }

  /** Removes one virtual node of a peer. */
  giveUpSeat(seat: RunningPeer): void {
    this.#ways.get(seat.host)?.giveUp?.tell(seat.self.id);
    const end = this.#departing(seat);
    this.universe.after(goodbyeMs, () => {
      end();
      this.#endSeat(seat);
    });
  }

  /** Returns the function to call when a peer that says goodbye now has sent it. */
  #departing(resident: RunningPeer): () => void {
    const { predecessor, successor } = resident.view;
    const isBeside = ({ self, host }: RunningPeer): boolean =>
      host !== resident.host && !host.isStalled && (self.id === predecessor?.id || self.id === successor?.id);
    const beside = resident.host.isStalled ? undefined : this.residents.filter(isBeside);
    return () => {
      if (beside !== undefined && this.isLiving(resident) && !resident.host.isStalled) {
        this.ears.departed(resident, beside);
      }
    };
  }

  #end(host: SimulatedHost): void {
    for (const resident of this.seatsOf(host)) this.#endSeat(resident);
    const gossiper = this.#gossipers.get(host);
    this.#gossipers.delete(host);
    if (gossiper !== undefined) this.ears.averaged(gossiper, 'end');
    this.#ways.delete(host);
  }

  #endSeat(resident: RunningPeer): void {
    if (!this.isLiving(resident)) return;
    this.changed.add(resident);
    this.#byAddress.delete(resident.self.address);
  }

  /**
   * Some peers that have a position, as contacts for a joiner. Empty if there are none: then the joiner begins a ring.
   */
  #contacts(random: Random): readonly string[] {
    const placed = this.residents.filter(({ view }) => view.successor !== undefined);
    return random
      .shuffle(placed)
      .slice(0, ringContactsMax)
      .map(({ self }) => self.address);
  }

  #drawPlace(random: Random): Key {
    return keyOfBytes(Uint8Array.from({ length: placeBytes }, () => random.below(256)));
  }

  #add(contacts: () => readonly string[]): SimulatedHost {
    let isNew = true;
    const host: SimulatedHost = this.universe.addHost(`p${this.universe.hosts.size}`, (run) => {
      // A peer that comes back has another position, and joins again.
      this.#boot(host, run, isNew ? contacts() : this.#contacts(this.#random));
      isNew = false;
    });
    return host;
  }

  /**
   * A peer that cannot communicate with the holder of its position takes another one, if possible right before a peer
   * that it hears.
   */
  #moveOn(host: SimulatedHost, id: Key, near: Contact | undefined): void {
    if (!host.isRunning) return;

    this.movesOn++;
    if (this.ringPeerOptions.hasSeats) {
      for (const seat of this.seatsOf(host)) if (seat.self.id === id) this.#endSeat(seat);
      return this.takeSeat(host, this.#random, near);
    }

    if (near !== undefined) this.#nextPlaces.set(host, placeBefore(near.id, this.#random));
    this.kill(host);
    host.start();
  }

  #boot(host: SimulatedHost, { system, platform }: PeerRun, contacts: readonly string[]): void {
    const id = this.#nextPlaces.get(host) ?? this.#drawPlace(this.#random);
    this.#nextPlaces.delete(host);
    if (contacts.length === 0) this.#firsts.add(id);

    const self = { id, address: host.address };
    let ways: Partial<PeerRefs> = {};
    const hand = (given: Partial<PeerRefs>): void => {
      ways = { ...ways, ...given };
      this.#ways.set(host, ways);
    };

    const root = this.ringPeerOptions.hasSeats ? virtualNodeRoot : ringPeerRoot;
    const init = {
      platform,
      ringPeerOptions: this.ringPeerOptions,
      witness: this.#witness(host),
      self,
      contacts,
      hand,
    };
    system.create(root(init)).start();
    if (this.ringPeerOptions.hasSeats) ways.take?.tell({ id, contact: contacts[0] });
  }

  /** Observes one generation of a peer. */
  #witness(host: SimulatedHost): Witness {
    const heard = new Map<string, Set<string>>();
    const heardBy = (address: string): Set<string> => {
      if (!heard.has(address)) heard.set(address, new Set());
      return heard.get(address)!;
    };

    const admitted = new Set<string>();
    const touch = (address: string): void => {
      const resident = this.#byAddress.get(address);
      if (resident !== undefined) this.changed.add(resident);
    };

    return {
      heard: (address: string, message: RingMessage) => {
        if ('self' in message) heardBy(address).add(message.self.id);
        if (message.kind === 'joinOk') admitted.add(address);
        if (message.kind === 'lookup') this.ears.lookedUp(host, message.isLast);
        touch(address);
      },
      shows: (view) => {
        const { self } = view;
        const wasAdmitted = (): boolean => admitted.has(self.address);
        this.#byAddress.set(self.address, { host, self, view, heard: heardBy(self.address), wasAdmitted });
      },
      moved: (address) => {
        touch(address);
        this.#report(host);
      },
      outOfReach: (id, near) => void this.universe.after(0, () => this.#moveOn(host, id, near)),
      holdsAverages: (view) => {
        const load = Math.floor(seededDraw(this.#seed, `load ${host.name}`) * loadMax);
        const gossiper = { host, view, load, estimate: undefined };
        this.#gossipers.set(host, gossiper);
        return (by) => this.ears.averaged(gossiper, by);
      },
      estimated: (estimate) => {
        const gossiper = this.#gossipers.get(host);
        if (gossiper !== undefined && estimate.isSettled) gossiper.estimate = estimate;
      },
      spreads: (payload) => this.ears.spreads(payload),
      delivered: (delivered) => {
        delivered.reply?.tell(bytesOfText(host.name));
        this.ears.delivered(host, delivered);
      },
    };
  }

  /** Tells the gossip of a peer its share of the keys, and its neighbours. */
  #report(host: SimulatedHost): void {
    const gossip = this.#ways.get(host)?.gossip;
    const gossiper = this.#gossipers.get(host);
    if (gossip === undefined || gossiper === undefined) return;

    const placed = this.seatsOf(host).filter(({ view }) => view.predecessor !== undefined);
    const gap = placed.reduce((sum, { self, view }) => sum + gapBetween(view.predecessor!.id, self.id), 0);
    gossip.report.tell({ gap: Math.min(1, gap), load: gossiper.load });

    const beside = placed.flatMap(({ view }) => [view.predecessor!, ...view.successors.slice(0, 1)]);
    gossip.introduce.tell(beside.map(({ id, address }) => ({ id, address: address.split('/')[0]! })));
  }
}

/** A position shortly before another one. Most likely there is no peer between the two. */
function placeBefore(place: Key, random: Random): Key {
  const bytes = bytesOfKey(place);
  // The third byte from the end is lowered by one, with a borrow from those before it. The last two are drawn.
  for (let at = bytes.length - 3; at >= 0; at--) {
    bytes[at] = (bytes[at]! + 255) % 256;
    if (bytes[at] !== 255) break;
  }
  for (let at = bytes.length - 2; at < bytes.length; at++) bytes[at] = random.below(256);
  return keyOfBytes(bytes);
}
