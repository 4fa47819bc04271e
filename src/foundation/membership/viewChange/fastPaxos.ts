import { assert, unreachable } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import type { Timeout, World } from '../../world/index.ts';
import { coordinatorEveryMs, fastRoundMs, tellAllMax, voteEveryMs, voteFanOut, voteMsMax } from '../limits.ts';
import type { Accepted, AgreementMessage, Ballot, Electorate } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';
import { compareBallots, FastPaxosRound, fastQuorum } from './fastPaxosRound.ts';
import { Tallies } from './tallies.ts';

export interface FastPaxosEffects {
  /** Sends to a voting generation, which can be this peer's own. */
  sendTo(generation: number, message: AgreementMessage): void;
  ref<E>(handler: (event: E) => void): Ref<E>;
  /** The voters agreed to remove these generations. The set of voters is a new one from here on. */
  decided(generations: readonly number[]): void;
  /** Whether this peer accepts a coordinator's proposal to remove these generations. */
  mayCut(generations: readonly number[]): boolean;
  /** This peer's vote had no result and cannot be withdrawn. The peer must vote as a new generation from now on. */
  startAnew(): void;
}

const fast: Ballot = { round: 0, coordinator: 0 };

/** The state that a voter must remember for one set of voters. */
interface Instance {
  readonly electorate: Electorate;
  readonly electors: readonly number[];
  readonly tallies: Tallies;
  promised: Ballot;
  accepted: Accepted | undefined;
  fastPaxosRound: FastPaxosRound | undefined;
  votedMs: number;
  readonly timers: Set<Timeout>;
}

/**
 * Agrees on a removal among the peers of the view before it (Fast Paxos, Lamport 2006, as in Rapid). Each peer votes
 * for the removal that follows from the reports it has. If three quarters vote for the same one, it is decided without
 * a coordinator. Otherwise a coordinator asks a majority. Votes count only for the set of voters in which they were
 * given; when that set changes, voting restarts.
 */
export class FastPaxos {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #effects: FastPaxosEffects;
  #open: Instance | undefined;

  constructor(world: World, table: PeerTable, effects: FastPaxosEffects) {
    this.#world = world;
    this.#table = table;
    this.#effects = effects;
  }

  /** Votes to remove these generations. A peer votes once; further calls have no effect. */
  propose(generations: readonly number[]): void {
    const instance = this.#current();
    const { electors } = instance;
    if (instance.accepted !== undefined || instance.promised.round > 0) return;

    const areElectors = generations.every((generation) => electors.includes(generation));
    assert(areElectors && generations.length > 0, 'MEM-5: a vote to cut out peers that are not in the view');
    instance.accepted = { ballot: fast, generations };
    instance.votedMs = this.#world.clock.monotonicMs();
    instance.tallies.vote(generations, electors.indexOf(this.#table.self.generation));
    this.#passOn(instance);
    if (this.#countVotes(instance)) return;

    const here = this.#here(instance);
    const waitMs = here.length >= fastQuorum(electors.length) ? fastRoundMs : 0;
    const rank = here.indexOf(this.#table.self.generation);
    this.#after(instance, waitMs + rank * coordinatorEveryMs, () => this.#coordinate(instance, generations));
    this.#passOnLater(instance);
  }

  /** Returns false if the message belongs to other voters than those of this peer's view. */
  receive(message: AgreementMessage): boolean {
    const instance = this.#current();
    if (!isSameElectorate(message.electorate, instance.electorate)) return false;
    switch (message.kind) {
      case 'votes':
        for (const tally of message.tallies) instance.tallies.add(tally);
        this.#countVotes(instance);
        break;
      case 'prepare':
        this.#promise(instance, message.ballot);
        break;
      case 'promise':
        this.#promised(instance, message);
        break;
      case 'accept':
        this.#accept(instance, message.ballot, message.generations);
        break;
      case 'accepted':
        this.#accepted(instance, message);
        break;
      default:
        unreachable(message);
    }
    return true;
  }

  /** The instance for the current set of voters. Earlier instances are over. */
  #current(): Instance {
    const { electorate } = this.#table;
    if (this.#open !== undefined && isSameElectorate(this.#open.electorate, electorate)) return this.#open;

    for (const timer of this.#open?.timers ?? []) timer.cancel();
    const electors = this.#table.electors();
    const tallies = new Tallies(electors.length);
    const nothing = {
      promised: fast,
      accepted: undefined,
      fastPaxosRound: undefined,
      votedMs: 0,
      timers: new Set<Timeout>(),
    };
    this.#open = { electorate, electors, tallies, ...nothing };
    return this.#open;
  }

  #passOnLater(instance: Instance): void {
    if (instance.electors.length <= tellAllMax) return;
    this.#after(instance, voteEveryMs, () => {
      this.#passOn(instance);
      this.#passOnLater(instance);
    });
  }

  /** Sends the known votes to some other peers; in a small system to all. */
  #passOn({ electorate, electors, tallies }: Instance): void {
    const { self } = this.#table;
    const others = this.#table
      .others()
      .filter(({ generation }) => generation !== self.generation && !this.#table.isDoubted(generation));
    const message = { kind: 'votes', electorate, tallies: tallies.all } as const;
    const count = electors.length <= tellAllMax ? others.length : voteFanOut;

    for (let i = 0; i < count && others.length > 0; i++) {
      const [peer] = others.splice(Math.floor(this.#world.entropy.fraction() * others.length), 1);
      this.#effects.sendTo(peer!.generation, message);
    }
  }

  #countVotes({ electors, tallies }: Instance): boolean {
    const winner = tallies.winner(fastQuorum(electors.length));
    if (winner !== undefined) this.#decide(winner);
    return winner !== undefined;
  }

  /** The voters that are expected to answer, sorted. */
  #here({ electors }: Instance): number[] {
    return electors.filter((generation) => {
      const peer = this.#table.byGeneration(generation);
      return peer !== undefined && this.#table.isPresent(peer) && !this.#table.isDoubted(generation);
    });
  }

  /**
   * The votes gave no result: this peer becomes coordinator. If that fails too, it asks again later with a higher
   * ballot.
   */
  #coordinate(instance: Instance, generations: readonly number[]): void {
    const { electors, electorate, promised, votedMs } = instance;
    const isOld = this.#world.clock.monotonicMs() - votedMs >= voteMsMax;
    // The peer to remove is back. The old vote would otherwise stay, and remove the peer at once when it is next
    // suspected.
    if (isOld && !this.#effects.mayCut(generations)) return this.#effects.startAnew();

    const ballot = { round: promised.round + 1, coordinator: this.#table.self.generation };
    instance.fastPaxosRound = new FastPaxosRound(ballot, electors.length, generations);
    for (const generation of electors) this.#effects.sendTo(generation, { kind: 'prepare', electorate, ballot });

    const pauseMs = fastRoundMs * (1 + this.#world.entropy.fraction());
    this.#after(instance, pauseMs, () => this.#coordinate(instance, generations));
  }

  #promise(instance: Instance, ballot: Ballot): void {
    if (compareBallots(ballot, instance.promised) <= 0) return;
    instance.promised = ballot;
    const { electorate, accepted } = instance;
    const voter = this.#table.self.generation;
    this.#effects.sendTo(ballot.coordinator, { kind: 'promise', electorate, ballot, voter, accepted });
  }

  #promised(instance: Instance, message: Extract<AgreementMessage, { kind: 'promise' }>): void {
    const { fastPaxosRound, electorate, electors } = instance;
    if (fastPaxosRound === undefined || compareBallots(message.ballot, fastPaxosRound.ballot) !== 0) return;
    const generations = fastPaxosRound.promised(message.voter, message.accepted);
    if (generations === undefined) return;
    const accept = { kind: 'accept', electorate, ballot: message.ballot, generations } as const;
    for (const generation of electors) this.#effects.sendTo(generation, accept);
  }

  #accept(instance: Instance, ballot: Ballot, generations: readonly number[]): void {
    if (compareBallots(ballot, instance.promised) < 0 || !this.#effects.mayCut(generations)) return;
    instance.promised = ballot;
    instance.accepted = { ballot, generations };
    const { electorate } = instance;
    const voter = this.#table.self.generation;
    this.#effects.sendTo(ballot.coordinator, { kind: 'accepted', electorate, ballot, voter });
  }

  #accepted({ fastPaxosRound }: Instance, { ballot, voter }: Extract<AgreementMessage, { kind: 'accepted' }>): void {
    if (fastPaxosRound === undefined || compareBallots(ballot, fastPaxosRound.ballot) !== 0) return;
    const generations = fastPaxosRound.accepted(voter);
    if (generations !== undefined) this.#decide(generations);
  }

  #decide(generations: readonly number[]): void {
    for (const timer of this.#open?.timers ?? []) timer.cancel();
    this.#open?.timers.clear();
    this.#effects.decided(generations);
  }

  /** Runs an action later, unless the set of voters has changed by then. */
  #after(instance: Instance, delayMs: number, action: () => void): void {
    const isDue = (): void => {
      instance.timers.delete(timer);
      if (this.#current() === instance) action();
    };
    const timer = this.#world.timer.after(delayMs, this.#effects.ref(isDue));
    instance.timers.add(timer);
  }
}

export function isSameElectorate(a: Electorate, b: Electorate): boolean {
  return a.high === b.high && a.low === b.low;
}
