import { assert } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { type Member, majorityOf, othersOf } from '../cellConfig.ts';
import type { MessageOf, ReplicaMessage } from '../cellMessages.ts';
import { chunkBytesMax, prepareMs, resendMs, syncBytesMax } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots } from './ballot.ts';
import { type Entry, endsEpoch, keptEntry, timeOfEntry } from './entry.ts';
import { Follower, type Promised } from './follower.ts';
import { LeaseHolder } from './lease.ts';
import { LogClock } from './logClock.ts';

/** The services of the replica that a leadership needs. */
export interface LeadershipHost {
  /** A majority has synced everything up to this index in this ballot. */
  choose(upTo: number): void;
  /** That member knows chosen entries that the leader lacks: fetch them. */
  fetchFrom(member: Member): void;
  /** The follower needs more than the log holds: send it chosen entries or a snapshot. */
  feed(follower: Member, chosen: number): void;
  /** The ballot leads now: its log is complete, though not all of it is chosen yet. */
  onLeading(): void;
}

/**
 * The leader's part of Sequence Paxos, for one ballot. It collects promises from a majority, takes over the most recent
 * log among them, sends it to the followers, and then appends entries.
 */
export class Leadership {
  readonly ballot: Ballot;
  readonly lease: LeaseHolder;
  readonly clock: LogClock;
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #host: LeadershipHost;
  readonly #followers = new Map<PeerId, Follower>();
  readonly #majority: number;
  #isLeading = false;
  #selfAcked = 0;
  /** The end of the log that was taken over: reads wait until it is applied (CELL-8). */
  #adoptedEnd = 0;
  #stopSign: number | undefined;
  #isOver = false;

  constructor(context: ReplicaContext, acceptor: Acceptor, ballot: Ballot, host: LeadershipHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#host = host;
    this.ballot = ballot;
    this.#majority = majorityOf(acceptor.config);
    this.lease = new LeaseHolder(context.world.clock, this.#majority);
    this.clock = new LogClock(context.world.clock, this.#majority);
    for (const member of othersOf(acceptor.config, context.self)) this.#followers.set(member.id, new Follower(member));
  }

  get isLeading(): boolean {
    return this.#isLeading;
  }

  get majority(): number {
    return this.#majority;
  }

  get adoptedEnd(): number {
    return this.#adoptedEnd;
  }

  /** The index of the stop-sign in the log, if there is one: nothing may follow it. */
  get stopSign(): number | undefined {
    return this.#stopSign;
  }

  get followers(): Iterable<Follower> {
    return this.#followers.values();
  }

  /** Other members that have synced the log of this ballot. */
  get synced(): readonly Follower[] {
    return [...this.#followers.values()].filter(({ acked }) => acked > 0 || this.#acceptor.log.end === 0);
  }

  /** Another member leads, or the epoch is over: late callbacks do nothing. */
  end(): void {
    this.#isOver = true;
    this.#isLeading = false;
    this.lease.giveUp();
  }

  /** The leader's own promise is synced: it may ask the others, and counts its own vote (CELL-1). */
  prepare(): void {
    for (const follower of this.#followers.values()) this.#prepare(follower);
    this.#tryLead();
  }

  onPromise(message: MessageOf<'promise'>): void {
    const follower = this.#followers.get(message.from);
    if (follower === undefined || this.#isOver || compareBallots(message.ballot, this.ballot) !== 0) return;

    const { isWhole, accepted, end, chosen, first, entries, wallMs } = message;
    this.clock.hear(message.from, wallMs);

    // The entries are a view of the message. They wait for a majority, so they are copied.
    const kept = this.#isLeading ? [] : entries.map(keptEntry);
    follower.promised = { isWhole, accepted, end, chosen, first, entries: kept };
    follower.chosen = chosen;
    if (!this.#isLeading) this.#tryLead();
    else if (!follower.isSynced) this.sync(follower);
  }

  onAccepted(message: MessageOf<'accepted'>): void {
    const follower = this.#followers.get(message.from);
    if (follower === undefined || !this.#isLeading || compareBallots(message.ballot, this.ballot) !== 0) return;

    assert(message.upTo <= this.#acceptor.log.end, 'CELL-3: a follower accepted what its leader does not have');
    if (message.upTo <= follower.acked) return;

    follower.acked = message.upTo;
    follower.progressMs = this.#context.nowMs();
    this.#advanceChosen();
  }

  /** A member asks for the entries that it lacks. */
  onFetch(from: PeerId, chosen: number): void {
    const follower = this.#followers.get(from);
    if (follower === undefined || !this.#acceptor.isPromiseDurable) return;
    follower.chosen = chosen;
    if (follower.promised === undefined) this.#prepare(follower);
    else if (this.#isLeading) this.sync(follower);
  }

  isFollower(peer: PeerId): boolean {
    return this.#followers.has(peer);
  }

  /** Appends an entry and sends it. The caller has checked that there is room and no stop-sign. */
  propose(entry: Entry): number {
    assert(this.#isLeading && this.#stopSign === undefined, 'CELL-9: an entry is proposed after a stop-sign');
    const first = this.#acceptor.log.end + 1;
    if (endsEpoch(entry)) {
      this.lease.giveUp();
      this.#stopSign = first;
    } else {
      assert(timeOfEntry(entry) >= this.clock.latestMs, 'CELL-12: log time goes back');
      this.clock.reached(timeOfEntry(entry));
    }

    this.#send(first, [entry]);
    // Send to the followers first, so that their disks and this one sync at the same time.
    this.#acceptor.accept([entry], (end) => this.#onOwnDurable(end));
    return first;
  }

  /** Tells the followers the chosen index, if no entry will carry it soon. */
  announce(): void {
    this.#send(this.#acceptor.log.end + 1, []);
  }

  /** The same for the follower at that address, once for each index. */
  announceTo(address: Address): void {
    const { chosen, log } = this.#acceptor;
    for (const follower of this.#followers.values()) {
      if (!follower.isSynced || follower.announced === chosen) continue;
      if (this.#context.addressOf(follower.member) !== address) continue;
      follower.announced = chosen;
      this.#tell(follower, this.#acceptOf(log.end + 1, []));
    }
  }

  /** Resends what was lost. */
  tick(): void {
    if (!this.#acceptor.isPromiseDurable) return;
    const now = this.#context.nowMs();
    for (const follower of this.#followers.values()) {
      if (this.#context.world.busyPeers?.isBusy(this.#context.addressOf(follower.member))) continue;

      if (follower.promised === undefined || (this.#isLeading && !follower.isSynced)) {
        // A candidate retries faster: a promise may only be waiting for a lease that ends soon.
        if (now - follower.progressMs >= (this.#isLeading ? resendMs : prepareMs)) this.#prepare(follower);
      } else if (this.#isLeading && follower.acked < this.#acceptor.log.end && now - follower.progressMs >= resendMs) {
        this.#resend(follower);
      }
    }
  }

  #prepare(follower: Follower): void {
    const { accepted, chosen, log } = this.#acceptor;
    follower.progressMs = this.#context.nowMs();
    this.#tell(follower, {
      ...this.#acceptor.header(),
      kind: 'prepare',
      ballot: this.ballot,
      accepted,
      end: log.end,
      chosen,
    });
  }

  #tryLead(): void {
    const acceptor = this.#acceptor;
    if (this.#isOver || !acceptor.isPromiseDurable || compareBallots(acceptor.promise, this.ballot) !== 0) return;

    const promised = [...this.#followers.values()].filter(({ promised }) => promised?.isWhole);
    if (promised.length + 1 < this.#majority) return;

    let best: Follower | undefined;
    for (const follower of promised) if (this.#isAhead(follower, best)) best = follower;
    if (best?.promised === undefined) this.#lead(acceptor.log.end + 1, []);
    else if (best.promised.first > 0 && best.promised.first <= acceptor.chosen + 1) {
      this.#lead(best.promised.first, best.promised.entries);
    } else {
      // The log of that member continues after entries that this leader does not know as chosen yet: fetch those first,
      // then ask again.
      best.promised = undefined;
      this.#host.fetchFrom(best.member);
    }
  }

  /** Whether the follower's log is more recent than the best one so far, or than the leader's own. */
  #isAhead(follower: Follower, best: Follower | undefined): boolean {
    const { accepted, end } = follower.promised!;
    const { accepted: thanBallot, end: thanEnd } = best?.promised ?? this.#ownLog();
    const order = compareBallots(accepted, thanBallot);
    return order > 0 || (order === 0 && end > thanEnd);
  }

  #ownLog(): Pick<Promised, 'accepted' | 'end'> {
    return { accepted: this.#acceptor.accepted, end: this.#acceptor.log.end };
  }

  /** Takes over the most recent log: the own one up to `first`, followed by `entries`. */
  #lead(first: number, entries: readonly Entry[]): void {
    const { log, chosen } = this.#acceptor;
    const kept = first > chosen + 1 ? log.slice(chosen + 1, log.end, Number.POSITIVE_INFINITY) : entries;
    this.#isLeading = true;
    this.#acceptor.sync(this.ballot, Math.min(first, chosen + 1), kept, (end) => this.#onOwnDurable(end));
    this.#adoptedEnd = log.end;

    for (const follower of this.#followers.values()) {
      const known = follower.promised;
      assert(
        known === undefined || known.chosen <= log.end,
        'CELL-4: a leader took over a log that lacks chosen entries',
      );
    }

    this.#scanAdoptedLog();
    for (const follower of this.#followers.values()) {
      if (follower.promised === undefined) continue;
      // The entries are not needed any more, and may be large.
      follower.promised = { ...follower.promised, entries: [] };
      this.sync(follower);
    }

    this.#host.onLeading();
  }

  /** Finds the log time of the log that was taken over, and its stop-sign, if it has one. */
  #scanAdoptedLog(): void {
    const { log, chosen } = this.#acceptor;
    for (let index = chosen + 1; index <= log.end; index++) {
      const entry = log.get(index);
      this.clock.reached(timeOfEntry(entry));
      if (!endsEpoch(entry)) continue;
      assert(index === log.end, 'CELL-9: an entry follows a stop-sign');
      this.#stopSign = index;
      this.lease.giveUp();
    }
  }

  /**
   * Sends the log of this ballot to a follower: in one message if it fits, otherwise after chosen entries or a
   * snapshot.
   */
  sync(follower: Follower): void {
    const { log, chosen } = this.#acceptor;
    const first = follower.chosen + 1;
    follower.progressMs = this.#context.nowMs();

    // More is chosen than this leader ever proposed. So another one leads, which it cannot hear; the entries that it
    // fetches will show that.
    if (follower.chosen > log.end) return this.#host.fetchFrom(follower.member);
    if (first < log.first || (first <= chosen && log.bytesFrom(first, syncBytesMax) > syncBytesMax)) {
      follower.isSynced = false;
      this.#host.feed(follower.member, follower.chosen);
      return;
    }

    follower.isSynced = true;
    // A follower never acknowledges what it got by a snapshot. That part is chosen already, so this affects no count of
    // a majority.
    if (follower.acked > 0) follower.acked = Math.max(follower.acked, Math.min(follower.chosen, chosen));

    const entries = log.slice(first, log.end, Number.POSITIVE_INFINITY);
    this.#tell(follower, { ...this.#acceptor.header(), kind: 'sync', ballot: this.ballot, first, chosen, entries });
  }

  #resend(follower: Follower): void {
    const { log } = this.#acceptor;
    follower.progressMs = this.#context.nowMs();
    if (follower.acked === 0 || follower.acked + 1 < log.first) {
      follower.isSynced = false;
      this.#prepare(follower);
      return;
    }

    const first = follower.acked + 1;
    const entries = log.slice(first, log.end, chunkBytesMax);
    this.#tell(follower, this.#acceptOf(first, entries));
  }

  #acceptOf(first: number, entries: readonly Entry[]): MessageOf<'accept'> {
    const { chosen } = this.#acceptor;
    // All fields are listed because this runs for each entry: a spread costs ten times as much.
    const { cell, epoch, from } = this.#acceptor.header();
    return { kind: 'accept', cell, epoch, from, ballot: this.ballot, first, chosen, entries };
  }

  #send(first: number, entries: readonly Entry[]): void {
    const message = this.#acceptOf(first, entries);
    const now = this.#context.nowMs();
    for (const follower of this.#followers.values()) {
      if (!follower.isSynced) continue;
      // A follower that had everything gets more now: its silence counts from here.
      if (follower.acked >= first - 1) follower.progressMs = now;
      this.#tell(follower, message);
    }
  }

  #onOwnDurable(end: number): void {
    if (this.#isOver) return;
    this.#selfAcked = end;
    this.#advanceChosen();
  }

  /** An entry is chosen when a majority has synced it in this ballot. */
  #advanceChosen(): void {
    const acked = [this.#selfAcked];
    for (const follower of this.#followers.values()) acked.push(follower.acked);
    acked.sort((a, b) => b - a);
    const upTo = acked[this.#majority - 1]!;
    if (upTo > this.#acceptor.chosen) this.#host.choose(upTo);
  }

  #tell(follower: Follower, message: ReplicaMessage): void {
    this.#context.send(follower.member, message);
  }
}
