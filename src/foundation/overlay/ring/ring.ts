import type { Key } from '../../base/index.ts';
import {
  attribute,
  type Context,
  component,
  event,
  port,
  type Ref,
  valueType,
  wholeNumber,
} from '../../component/index.ts';
import { type Address, type Clock, type Entropy, Links, type Timer } from '../../world/index.ts';
import type { Contact } from './contact.ts';
import { IndirectReachability } from './indirectReachability.ts';
import {
  adriftCheckRounds,
  answerMissesMax,
  arityAtFirst,
  joinRetryMs,
  joinTriesMax,
  lonelyRoundsMax,
  pointersEveryMs,
  recoveryRoundsMax,
  silentPeriods,
  stabiliseEveryMs,
  unheardPeriods,
} from './limits.ts';
import { Merging, type MergingPace } from './merging.ts';
import { type RingMessage, ringProtocol } from './messages.ts';
import { type Phase, phaseOf, SmoothedPhase } from './phase.ts';
import { RelaxedRing } from './relaxedRing.ts';
import { type Place, type RingView, viewOf } from './ringView.ts';
import type { Arity } from './routing/fingerTable.ts';
import type { Found } from './routing/lookups.ts';
import { lookupOf, type Manner, Routing } from './routing/routing.ts';
import { Suspects } from './suspects.ts';

/** The peer at an address is gone for good. The peer that replaced it may have another position. */
export interface Replaced {
  readonly address: Address;
  readonly by: Contact | undefined;
}

/**
 * The peers that one peer knows, without those that did not answer recently. Protocols on top of the ring use them for
 * their messages.
 */
export interface Surroundings {
  readonly place: Place;
  /** The successor and the peers after it, the nearest first. */
  readonly successors: readonly Contact[];
  /** Farther peers, the nearest first. */
  readonly pointers: readonly Contact[];
  /** Peers that may still have this one as successor, although others are in between. Not sorted. */
  readonly branch: readonly Contact[];
}

/** The ring for the components above it. All its answers are hints: consensus decides which peers hold a key. */
export const Ring = port('ring', {
  requests: {
    /** Finds the holder of a key. The default manner is `recursive`. */
    find: event<{ readonly key: Key; readonly manner?: Manner; readonly reply: Ref<Found> }>(),
    /** Returns the peers that this one knows. */
    survey: event<{ readonly reply: Ref<Surroundings> }>(),
    /** Leaves the ring. Afterwards the peer is silent. */
    leave: event(),
    /** This peer may be in another ring. If it is, the two rings are merged. */
    meet: event<{ readonly stranger: Contact }>(),
    replaced: event<Replaced>(),
  },
  indications: {
    /** The neighbours of this peer have changed. */
    moved: event<Place>(),
    /** The phase of this peer has changed. */
    phase: event<{ readonly phase: Phase }>(),
    /**
     * The holder of this joining peer's position does not answer. Create the peer again at another position, preferably
     * right before `near`.
     */
    outOfReach: event<{ readonly near: Contact | undefined }>(),
  },
});

/** Time between two questions to the successor, and between two refreshes of the pointers. */
export interface RingPeriods {
  readonly stabiliseMs: number;
  readonly pointersMs: number;
}

/** The parts of a world that the ring and the protocols on top of it use. */
export interface RingWorld {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timer: Timer;
  readonly entropy: Pick<Entropy, 'fraction'>;
}

export interface RingInit {
  readonly world: RingWorld;
  readonly self: Contact;
  /** A peer of the ring; undefined for the first peer, which is a ring by itself. */
  readonly contact: Address | undefined;
  /** The periods; undefined for the defaults in `limits.ts`. Large simulations use longer ones. */
  readonly periods: RingPeriods | undefined;
  /** Other peers to ask if the first one does not answer. */
  readonly others?: readonly Address[];
  /** The defaults are in `limits.ts`. */
  readonly merging?: Partial<MergingPace>;
  /** Passes this peer's state to the checks of a simulation. Omitted if there are none. */
  readonly show?: (view: RingView) => void;
}

const arityType = valueType('2, 4, 8 or 16', (value): value is Arity => [2, 4, 8, 16].includes(value as number));

const attributes = {
  /** The density of pointers. More pointers cost more messages and make lookups shorter. */
  arity: attribute(arityType, arityAtFirst),
  /** The estimated number of peers; 0 if unknown. If there are few, every peer knows all others. */
  peersEstimated: attribute(wholeNumber({ min: 0 }), 0),
} as const;

const ports = { provides: { ring: Ring }, requires: { network: ringProtocol.port, links: Links } } as const;
type Means = Context<typeof ports.provides, typeof ports.requires, typeof attributes>;

/** One peer's part of a relaxed ring, with pointers that make every key a few hops away. */
export const RingPeer = component('ring', {
  ...ports,
  attributes,
  setup: (context, init: RingInit) => void new Peer(context, init),
});

class Peer {
  readonly #context: Means;
  readonly #init: RingInit;
  readonly #ring: RelaxedRing;
  readonly #routing: Routing;
  readonly #merging: Merging;
  readonly #indirectReachability: IndirectReachability;
  readonly #suspects: Suspects;
  readonly #stabiliseMs: number;
  readonly #pointersMs: number;
  /** Number of consecutive questions to the successor without an answer. */
  #misses = 0;
  readonly #smoothedPhase = new SmoothedPhase();
  #isJoining = false;
  #joinTries = 0;
  #hasLeft = false;
  /** Number of rounds without a successor and without a peer to ask for a position. */
  #lonelyRounds = 0;
  /** Number of consecutive rounds without a successor. */
  #recoveryRounds = 0;

  constructor(context: Means, init: RingInit) {
    this.#context = context;
    this.#init = init;
    this.#stabiliseMs = init.periods?.stabiliseMs ?? stabiliseEveryMs;
    this.#pointersMs = init.periods?.pointersMs ?? pointersEveryMs;

    const nowMs = (): number => init.world.clock.monotonicMs();
    this.#suspects = new Suspects(init.self, nowMs);

    const effects = {
      send: (to: Address, message: RingMessage) => this.#send(to, message),
      nowMs,
      silentMs: this.#stabiliseMs * silentPeriods,
      unheardMs: this.#stabiliseMs * unheardPeriods,
      moved: () => this.#moved(),
    };
    this.#ring = new RelaxedRing(init.self, this.#suspects, effects);

    const chance = {
      after: (delayMs: number, run: () => void) => this.#after(delayMs, run),
      fraction: () => init.world.entropy.fraction(),
    };
    this.#routing = new Routing(this.#ring, this.#suspects, context.attributes.arity, {
      ...chance,
      send: effects.send,
      nowMs,
    });

    const merging = {
      ...effects,
      ...chance,
      pointers: () => this.#routing.known,
      isSuspected: (one: Contact) => this.#suspects.has(one),
      miss: (stranger: Contact) => this.#indirectReachability.reportUnreachable(stranger),
    };
    this.#merging = new Merging(this.#ring, merging, init.merging);
    this.#indirectReachability = new IndirectReachability(this.#ring, { ...merging, others: () => this.#others() });
    init.show?.(viewOf(this.#ring.neighbours, this.#merging, this.#smoothedPhase));
    this.#subscribe();
  }

  #subscribe(): void {
    const { provides, requires, onStart, onAttribute } = this.#context;
    provides.ring.on.survey(({ reply }) => reply.tell(this.#surroundings()));
    onAttribute('peersEstimated', (peers) => this.#routing.setPeersEstimated(peers));
    onAttribute('arity', (arity) => this.#routing.setArity(arity));
    provides.ring.on.find(({ key, manner, reply }) => this.#routing.find(key, manner ?? 'recursive', reply));

    provides.ring.on.leave(() => {
      this.#ring.leave();
      this.#hasLeft = true;
    });

    provides.ring.on.meet(({ stranger }) => this.#merging.detect(stranger));
    provides.ring.on.replaced((told) => this.#replace(told));
    requires.network.on.received(({ from, message }) => this.#receive(from, message));
    requires.links.on.down(({ address }) => this.#lose(address));

    onStart(() => {
      if (this.#init.contact === undefined) this.#ring.becomeSingleton();
      else this.#join(0);
      // Peers that started together should not ask at the same time.
      this.#after(this.#init.world.entropy.fraction() * this.#stabiliseMs, () => this.#tick());
      this.#after(this.#init.world.entropy.fraction() * this.#pointersMs, () => this.#refresh());
    });
  }

  #sayOutOfReach(): void {
    const heard = this.#merging.knownPeers.known.filter((one) => !this.#suspects.has(one));
    const near = heard[Math.floor(this.#init.world.entropy.fraction() * heard.length)];
    this.#context.provides.ring.emit.outOfReach({ near });
  }

  /** Searches for the holder of this peer's position until it has one. */
  #join(tries: number): void {
    const { neighbours } = this.#ring;
    const { self, contact: first, others = [] } = this.#init;
    this.#isJoining = first !== undefined && neighbours.successor === undefined && neighbours.predecessor === undefined;
    if (first === undefined || !this.#isJoining) return;

    this.#joinTries = tries;
    // Peers that were heard since may be reachable if the others are not.
    const heard = this.#merging.knownPeers.known.map(({ address }) => address);
    const contacts = [first, ...others, ...heard];
    const hopeful = contacts.filter((address) => !this.#suspects.has({ address }));
    const contact = hopeful[tries % hopeful.length] ?? contacts[tries % contacts.length]!;
    if (tries > 0 && tries % joinTriesMax === 0) this.#sayOutOfReach();

    // The way begins here: a peer that cannot reach this one returns the answer over others.
    this.#send(contact, { ...lookupOf(self, self.id, 0, tries > 0), way: [self.address] });
    this.#after(joinRetryMs * (1 + this.#init.world.entropy.fraction()), () => this.#join(tries + 1));
  }

  #receive(from: Address, message: RingMessage): void {
    if (this.#hasLeft) return;

    if (message.kind === 'leaving') this.#routing.forget(message.self);
    if (message.kind === 'hint') this.#routing.doubt(from);
    this.#suspects.heard(from);
    this.#merging.heed(message, from);
    if ('self' in message) this.#meet(message.self);
    if (message.kind === 'neighbours' && message.self.id === this.#ring.neighbours.successor?.id) this.#misses = 0;
    if (message.kind === 'joinOk') this.#after(0, () => this.#routing.refresh());
    if (this.#ring.receive(message, from) || this.#merging.receive(message, from)) return;
    if (this.#indirectReachability.receive(message)) return;

    if (message.kind === 'found' && message.token === 0 && message.way.length === 0) {
      // The holder could not be reached before, but the peer that returned its answer can. There may be a position
      // before that one.
      if (this.#joinTries > 0 && from !== message.owner.address) {
        this.#send(from, { kind: 'ping', self: this.#init.self });
      }
      return this.#seekPlace(message.owner);
    }

    if (message.kind === 'goTo') return this.#seekPlace(message.to);
    // A peer that has no successor now (`tryLater`) is asked again in the next round.
    this.#routing.receive(message, from);
  }

  /** If another peer has the address of a known one, that one is gone for good. */
  #meet({ id, address }: Contact): void {
    const { successors, branch, predecessor } = this.#ring.neighbours;
    for (const one of [...successors, ...branch.values(), predecessor]) {
      if (one?.address === address && one.id !== id) this.#ring.bury(one);
    }
  }

  #seekPlace(owner: Contact): void {
    if (this.#ring.neighbours.successor === undefined) this.#ring.askForPlace(owner);
  }

  #refresh(): void {
    this.#routing.refresh();
    this.#after(this.#pointersMs, () => this.#refresh());
  }

  #tick(): void {
    if (this.#hasLeft) return;

    this.#after(this.#stabiliseMs, () => this.#tick());
    this.#merging.round();
    this.#indirectReachability.round();
    if (this.#smoothedPhase.observe(this.#phaseSeen)) this.#tellPhase();

    const { neighbours } = this.#ring;
    if (neighbours.successor === undefined) return this.#recover();

    this.#recoveryRounds = 0;
    if (this.#misses >= answerMissesMax) return this.#lose(neighbours.successor.address);

    if (this.#ring.stabilise() !== undefined) this.#misses++;
    if (this.#ring.isAdrift && this.#init.world.entropy.fraction() * adriftCheckRounds < 1) {
      const others = this.#others();
      const any = others[Math.floor(this.#init.world.entropy.fraction() * others.length)];
      if (any !== undefined) this.#merging.seekSelf(any);
    }
  }

  /** Without a successor, asks for the place of the next peer after it, or any known peer. */
  #recover(): void {
    const { successors, predecessor } = this.#ring.neighbours;
    // The ring that it joined was lost before it had a predecessor. It holds nothing, and joins again.
    if (predecessor === undefined) return this.#isJoining ? undefined : this.#join(0);

    const { knownPeers } = this.#merging;
    const known = [...successors, predecessor, ...this.#routing.known, ...knownPeers.known];
    const candidates = known.filter((one) => !this.#suspects.has(one) && one.id !== this.#init.self.id);
    this.#lonelyRounds = candidates.length === 0 ? this.#lonelyRounds + 1 : 0;

    // In turn, because a peer that does not answer may be out of reach for good.
    const candidate = candidates[this.#recoveryRounds++ % candidates.length];
    if (candidate !== undefined && this.#recoveryRounds <= recoveryRoundsMax) {
      this.#merging.seekSelf(candidate);
      return this.#ring.askToFollow(candidate);
    }

    if (candidate === undefined && this.#lonelyRounds < lonelyRoundsMax) return;

    for (const one of known) knownPeers.lose(one);
    this.#ring.becomeSingleton();
  }

  /** All known peers that are believed to be alive. */
  #others(): readonly Contact[] {
    const { successors } = this.#ring.neighbours;
    const known = [...successors, ...this.#routing.known, ...this.#merging.knownPeers.known];
    return known.filter((one) => !this.#suspects.has(one));
  }

  /** The peer at this address does not answer. */
  #lose(address: Address): void {
    const { neighbours } = this.#ring;
    const gone = [...neighbours.successors, ...neighbours.branch.values(), ...this.#routing.known];
    if (neighbours.predecessor !== undefined) gone.push(neighbours.predecessor);
    gone.push(...this.#merging.knownPeers.known);

    const found = gone.find((one) => one.address === address);
    if (address === this.#init.self.address) return;

    this.#suspects.add({ address });
    if (found === undefined) return;

    this.#misses = 0;
    this.#routing.forget(found);
    this.#merging.knownPeers.lose(found);
    this.#ring.lose(found);
  }

  /** The replaced peer is no longer asked whether it is back. Its replacement may be in another ring. */
  #replace({ address, by }: Replaced): void {
    this.#lose(address);
    const { knownPeers } = this.#merging;
    const gone = knownPeers.lostAt(address);
    if (gone !== undefined) knownPeers.forget(gone.id);
    if (by !== undefined && this.#ring.neighbours.successor !== undefined) this.#merging.detect(by);
  }

  get #phaseSeen(): Phase {
    return phaseOf({ ...this.#ring.signs, isSuccessorLate: this.#misses > 0 });
  }

  #tellPhase(): void {
    this.#context.provides.ring.emit.phase({ phase: this.#smoothedPhase.phase });
  }

  #moved(): void {
    // A worse phase is reported before the components above get the new neighbours.
    if (this.#smoothedPhase.seeBetween(this.#phaseSeen)) this.#tellPhase();
    this.#routing.moved(this.#place());
    this.#context.provides.ring.emit.moved(this.#place());
  }

  #place(): Place {
    const { self, predecessor, successor } = this.#ring.neighbours;
    return { self, predecessor, successor };
  }

  #surroundings(): Surroundings {
    const isHeard = (one: Contact): boolean => !this.#suspects.has(one);
    const { successors, branch } = this.#ring.neighbours;
    return {
      place: this.#place(),
      successors: successors.filter(isHeard),
      pointers: this.#routing.known.filter(isHeard),
      branch: [...branch.values()].filter(isHeard),
    };
  }

  #send(to: Address, message: RingMessage): void {
    if (!this.#hasLeft) this.#context.requires.network.emit.send({ to, message });
  }

  #after(delayMs: number, run: () => void) {
    return this.#init.world.timer.after(delayMs, this.#context.ref(run));
  }
}
