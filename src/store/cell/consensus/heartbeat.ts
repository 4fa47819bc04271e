import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { Applier } from '../applier.ts';
import { isMember, majorityOf } from '../cellConfig.ts';
import type { Beat } from '../cellMessages.ts';
import { hearingMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Acceptor } from './acceptor.ts';
import { compareBallots, noBallot, sameBallot } from './ballot.ts';
import type { Election } from './election.ts';
import type { Leadership } from './leadership.ts';
import type { LeaseGranter, Moment } from './lease.ts';
import { LogClock } from './logClock.ts';
import { StalenessBound } from './staleness.ts';

/** The parts of a replica that change with the epoch. */
export interface HeartbeatHost {
  readonly election: Election | undefined;
  readonly leadership: Leadership | undefined;
  readonly granter: LeaseGranter;
}

/** Handles the heartbeats of a replica: ballots for the election, leases, and how far the log is chosen. */
export class Heartbeat {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  readonly #host: HeartbeatHost;
  /** The last report of each member, and when it arrived. */
  readonly #heard = new Map<PeerId, { readonly beat: Beat; readonly atMs: number }>();
  /** How old the applied state is at most, as confirmed by the leader. */
  readonly stalenessBound: StalenessBound;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Applier, host: HeartbeatHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
    this.#host = host;
    this.stalenessBound = new StalenessBound(context.world.clock);
  }

  get own(): Beat {
    return this.#beat(false);
  }

  /**
   * The report at the start of a round, in which a leader asks for its lease. A leader that hears no majority does not
   * ask: the lease would be useless to it, and would keep the members that hear it from promising another leader.
   */
  ping(): Beat {
    const { leadership, election } = this.#host;
    const wants = leadership?.isLeading === true;
    const isHeard = election?.mayHearMajority(this.#context.world.clock.monotonicMs()) === true;
    return this.#beat(wants && isHeard && leadership.stopSign === undefined);
  }

  onPing(from: Address, peer: PeerId, beat: Beat): Beat {
    this.#notice(from, peer, beat);
    const isLeaders = beat.epoch === this.#acceptor.epoch && beat.promise.member === peer;
    if (!isLeaders || this.#applier.mayVote === 'no') return this.#beat(this.#vouches());

    if (sameBallot(beat.promise, this.#acceptor.accepted)) {
      this.#applier.applyUpTo(Math.min(beat.chosen, this.#acceptor.log.end));
    }

    const grants = beat.lease && this.#mayGrant(beat);
    if (grants) this.#host.granter.grant(peer);
    return this.#beat(grants);
  }

  /** `sentAt` is a moment before the ping that this answers was sent. */
  onPong(from: Address, peer: PeerId, beat: Beat, sentAt: Moment): void {
    this.#notice(from, peer, beat);
    const { election, leadership } = this.#host;
    if (beat.epoch !== this.#acceptor.epoch || !isMember(this.#acceptor.config, peer)) return;

    election?.hear(peer, beat, this.#context.world.clock.monotonicMs());
    if (leadership === undefined) {
      if (beat.lease && beat.promise.member === peer) this.stalenessBound.confirmed(sentAt, beat.chosen);
      return;
    }

    leadership.clock.hear(peer, beat.wallMs);
    if (beat.lease && sameBallot(beat.promise, leadership.ballot)) leadership.lease.granted(peer, sentAt);
  }

  /** Only the holder of the promise gets a lease, and only while that promise is the latest and synced. */
  #mayGrant(beat: Beat): boolean {
    if (beat.epoch !== this.#acceptor.epoch || this.#applier.mayVote !== 'yes') return false;
    return this.#acceptor.isPromiseDurable && sameBallot(beat.promise, this.#acceptor.promise);
  }

  /** Whether this replica leads now, and knows as chosen everything that any caller was told (TX-18). */
  #vouches(): boolean {
    const { leadership } = this.#host;
    if (leadership?.isLeading !== true || leadership.stopSign !== undefined) return false;
    return this.#applier.chosen >= leadership.adoptedEnd && leadership.lease.isValid();
  }

  /** The log time that an entry would get now, as far as this replica can tell. Reads count lifetimes from it. */
  get logNowMs(): number {
    const { leadership } = this.#host;
    if (leadership !== undefined) return leadership.clock.nowMs;
    const { config } = this.#acceptor;
    const clock = new LogClock(this.#context.world.clock, majorityOf(config));
    for (const [peer, { beat, atMs }] of this.#heard) if (isMember(config, peer)) clock.hear(peer, beat.wallMs, atMs);
    return clock.nowMs;
  }

  /** Whether too many members report that their disks take no writes to choose an entry without them. */
  get isMajorityFull(): boolean {
    const { config } = this.#acceptor;
    return config.members.filter(({ id }) => this.lastOf(id)?.takesWrites === false).length >= majorityOf(config);
  }

  /** The recent report of a peer about its copy; undefined if there is none. */
  lastOf(peer: PeerId): Beat | undefined {
    const heard = this.#heard.get(peer);
    return heard !== undefined && this.#context.world.clock.monotonicMs() - heard.atMs < hearingMs
      ? heard.beat
      : undefined;
  }

  /** A peer in a later epoch has entries that this replica lacks. */
  #notice(from: Address, peer: PeerId, beat: Beat): void {
    this.#heard.set(peer, { beat, atMs: this.#context.world.clock.monotonicMs() });
    if (beat.epoch > this.#acceptor.epoch) this.#applier.catchUp.fetch(from);
    this.#doubtLease(peer, beat);
  }

  /**
   * While a machine is paused both its clocks stand still, so its lease seems valid afterwards. A higher promise of
   * another member is the first sign that it is not.
   */
  #doubtLease(peer: PeerId, { epoch, promise }: Beat): void {
    const { leadership } = this.#host;
    if (leadership === undefined || epoch < this.#acceptor.epoch) return;
    if (epoch > this.#acceptor.epoch) leadership.lease.giveUp();
    else if (compareBallots(promise, leadership.ballot) > 0) leadership.lease.revoked(peer);
  }

  #beat(lease: boolean): Beat {
    const { epoch, promise, accepted, log } = this.#acceptor;
    const { ballot, hasQuorum } = this.#host.election ?? { ballot: noBallot, hasQuorum: false };
    const wallMs = this.#context.world.clock.wallMs();
    const { cell, chosen } = this.#applier;
    const standing = this.#applier.hasState && !this.#applier.hasLostVotes ? { accepted, end: log.end } : undefined;
    const takesWrites = !this.#context.takesNoWrites;
    return { cell, epoch, ballot, hasQuorum, promise, chosen, wallMs, lease, log: standing, takesWrites };
  }
}
