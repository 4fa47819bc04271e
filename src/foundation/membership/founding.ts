import type { Ref } from '../component/index.ts';
import { type Address, failpointTopic, type Log, type World } from '../world/index.ts';
import type { FirstMember, FoundingMessage } from './foundingMessages.ts';
import {
  foundingRoundsUntilJoin,
  foundRoundsMax,
  joinRetryMaxMs,
  joinRetryMs,
  joinRoundsUntilTrouble,
} from './limits.ts';
import type { PeerId } from './membership.ts';

/** The failpoints of a peer that creates a system. They are announced like those of cells. */
export const beginFailpoints = [
  'begin/1 asks the others',
  'begin/2 all are empty',
  'begin/3 belongs to a system',
  'begin/4 its cell is on the disk',
] as const;

/** Announces a failpoint: a test may end the peer right here. */
export function reachBegin(log: Log, failpoint: (typeof beginFailpoints)[number]): void {
  log.note('debug', failpointTopic, () => failpoint);
}

export interface FoundingEffects {
  sendFounding(to: Address, message: FoundingMessage): void;
  ref<E>(handler: (event: E) => void): Ref<E>;
  trouble(reason: string, isFinal: boolean): void;
  /** This peer belongs to the system from now on, and holds the first cell if it is among the members. */
  begin(systemId: string, members: readonly FirstMember[]): void;
  /** A system exists: ask its peers to join, repeatedly until one accepts. */
  join(): void;
}

interface Plan {
  /** The addresses of all peers that create the system together; the same list on each peer. */
  readonly peers: readonly Address[];
  /** Number of these peers that hold the first cell. */
  readonly members: number;
}

interface Answer {
  readonly peer: PeerId;
  readonly own: string;
}

/**
 * Creates a system together with other empty peers, once (docs/internals/founding.md). The first peer of the list
 * creates it when all others have confirmed in this run that they belong to none. After such a confirmation a peer
 * ignores all older messages: each message to it must carry the nonce that it drew for the confirmation (FND-1).
 */
export class Founding {
  readonly #world: World;
  readonly #self: { readonly id: PeerId; readonly address: Address };
  readonly #plan: Plan;
  readonly #effects: FoundingEffects;
  readonly #run: string;
  #nonce: string;
  /** The last run of the first peer that this peer answered. */
  #answeredRun = '';
  readonly #answers = new Map<Address, Answer>();
  /** This peer's address as written in the list. The spelling can differ from the listen address. */
  #own: Address | undefined;
  #rounds = 0;
  #isOver = false;
  #differing = '';
  /** The system that peers of the list belong to, if one was found, and the round in which it was found. */
  #found: { readonly systemId: string; readonly members: readonly FirstMember[]; readonly round: number } | undefined;

  constructor(
    world: World,
    self: { readonly id: PeerId; readonly address: Address },
    plan: Plan,
    effects: FoundingEffects,
  ) {
    this.#world = world;
    this.#self = self;
    this.#plan = plan;
    this.#effects = effects;
    this.#run = world.entropy.hex(16);
    this.#nonce = world.entropy.hex(16);
    if (plan.peers.includes(self.address)) this.#own = self.address;
  }

  /** Asks all other peers until a system exists. */
  ask(): void {
    if (this.#isOver) return;

    this.#rounds++;
    // The peer that reported the system may have lost its disk since, and may have been the only one that knew it.
    if (this.#found !== undefined && this.#rounds - this.#found.round > foundRoundsMax) this.#found = undefined;

    const { peers } = this.#plan;
    const question = { kind: 'ask', peer: this.#self.id, run: this.#run, nonce: this.#nonce, peers } as const;
    const mayBegin = this.#isFirst;
    for (const at of this.#others) this.#effects.sendFounding(at, { ...question, at, mayBegin });
    reachBegin(this.#world.log, 'begin/1 asks the others');
    if (this.#rounds % joinRoundsUntilTrouble === 0) this.#effects.trouble(this.#describe(), false);

    // Peers of the first release do not answer these questions. They report their system when this peer asks to join.
    if (this.#found !== undefined || (this.#isPatient && this.#silent.length > 0)) this.#effects.join();
    const delayMs = Math.min(joinRetryMs * 2 ** (this.#rounds - 1), joinRetryMaxMs);
    this.#world.timer.after(
      delayMs,
      this.#effects.ref(() => this.ask()),
    );
  }

  /** Whether this peer waits for a welcome of that system. */
  mayJoin(systemId: string): boolean {
    return this.#found === undefined ? this.#isPatient : this.#found.systemId === systemId;
  }

  /** The members that the first cell of that system began with, if a peer has named them. */
  membersOf(systemId: string): readonly FirstMember[] {
    return this.#found?.systemId === systemId ? this.#found.members : [];
  }

  get #isPatient(): boolean {
    return this.#rounds >= foundingRoundsUntilJoin;
  }

  /** This peer belongs to a system now. */
  done(): void {
    this.#isOver = true;
  }

  receive(from: Address, message: FoundingMessage): void {
    if (this.#isOver) return;
    switch (message.kind) {
      case 'ask':
        return this.#onAsk(from, message);
      case 'empty':
        if (message.nonce !== this.#nonce || !this.#plan.peers.includes(message.at)) return;
        this.#answers.set(message.at, message);
        return this.#maybeBegin();
      case 'differs':
        if (message.nonce === this.#nonce)
          this.#differing = `${from} was started with --join ${message.peers.join(',')}`;
        return;
      case 'begin':
        if (message.nonce === this.#nonce) this.#onBegin(message);
        return;
    }
  }

  #onAsk(from: Address, { peer, at, run, nonce, peers, mayBegin }: FoundingMessage & { readonly kind: 'ask' }): void {
    if (peer === this.#self.id) {
      this.#own = at;
      return;
    }

    if (peers.join() !== this.#plan.peers.join()) {
      this.#differing = `${from} was started with --join ${peers.join(',')}`;
      return this.#effects.sendFounding(from, { kind: 'differs', nonce, peers: this.#plan.peers });
    }

    if (this.#found !== undefined) return;

    if (mayBegin && run !== this.#answeredRun) {
      this.#answeredRun = run;
      this.#nonce = this.#world.entropy.hex(16);
      this.#answers.clear();
    }

    this.#effects.sendFounding(from, { kind: 'empty', peer: this.#self.id, at, nonce, own: this.#nonce });
  }

  /**
   * Creates the system and tells the others, if this is the first peer of the list and all others confirmed in this run
   * that they are empty.
   */
  #maybeBegin(): void {
    if (!this.#isFirst || this.#found !== undefined || this.#silent.length > 0) return;

    const { peers, members: count } = this.#plan;
    const all = peers.map((address) => {
      const { id } = address === this.#own ? this.#self : { id: this.#answers.get(address)!.peer };
      return { id, address };
    });

    const members = all.slice(0, count);
    const systemId = this.#world.entropy.hex(16);
    reachBegin(this.#world.log, 'begin/2 all are empty');
    this.#effects.begin(systemId, members);

    for (const [address, { own }] of this.#answers) {
      this.#effects.sendFounding(address, { kind: 'begin', nonce: own, systemId, members });
    }
  }

  #onBegin({ systemId, members }: FoundingMessage & { readonly kind: 'begin' }): void {
    if (members.some(({ id }) => id === this.#self.id)) return this.#effects.begin(systemId, members);
    this.#found = { systemId, members, round: this.#rounds };
  }

  get #isFirst(): boolean {
    return this.#own !== undefined && this.#own === this.#plan.peers[0];
  }

  get #others(): readonly Address[] {
    return this.#plan.peers.filter((address) => address !== this.#own);
  }

  /** The peers that have not answered. */
  get #silent(): readonly Address[] {
    return this.#others.filter((address) => !this.#answers.has(address));
  }

  #describe(): string {
    const { peers } = this.#plan;
    if (this.#differing !== '')
      return `the peers have different --join lists: ${this.#differing}. Start all of them with the same list`;

    const silent = this.#silent;
    if (silent.length > 0)
      return silent.length === 1
        ? `waiting for the peer at ${silent[0]}. Start it, or correct --join`
        : `waiting for the peers at ${silent.join(', ')}. Start them, or correct --join`;

    if (this.#own === undefined)
      return `this peer listens at ${this.#self.address}, which is not in --join ${peers.join(',')}: add it, or correct --listen`;
    return `waiting for the peer at ${peers[0]}, which begins the system`;
  }
}

/** Number of peers that hold the first cell: the largest possible odd number. */
export function firstMembers(peers: number, replicas: number): number {
  const count = Math.min(peers, replicas);
  return count % 2 === 0 ? count - 1 : count;
}
