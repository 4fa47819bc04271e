import { assert } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { Applier } from '../applier.ts';
import type { MessageOf } from '../cellMessages.ts';
import { appliedBytesMin, syncBytesMax } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, sameBallot } from './ballot.ts';
import { endsEpoch, keptEntry } from './entry.ts';
import type { LeaseGranter } from './lease.ts';

/** The services of the replica that a voter needs. */
export interface VoterHost {
  /** 'no' while the state or the promise is missing; 'afresh' if only a leader's whole log may be accepted. */
  readonly mayVote: 'yes' | 'afresh' | 'no';
  /** A higher ballot is about to be promised: a leader or candidate with a lower one steps down. */
  stepDown(ballot: Ballot): void;
  fetch(from: Address): void;
  readonly applier: Pick<Applier, 'applyChosen' | 'state'>;
  /** The whole log of a ballot is synced here. */
  synced(): void;
}

interface Ack {
  readonly to: Address;
  readonly ballot: Ballot;
  readonly upTo: number;
}

/** The member's part of Sequence Paxos: it promises and accepts, and answers only when that is synced. */
export class Voter {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #host: VoterHost;
  readonly #granter: () => LeaseGranter;
  #ack: Ack | undefined;
  leaseRefusals = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor, granter: () => LeaseGranter, host: VoterHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#granter = granter;
    this.#host = host;
  }

  onPrepare(to: Address, message: MessageOf<'prepare'>): void {
    const { ballot } = message;
    if (this.#host.mayVote === 'no') return;

    const order = compareBallots(ballot, this.#acceptor.promise);
    if (order < 0) return this.#refuse(to);
    if (order === 0) {
      if (this.#acceptor.isPromiseDurable) this.#answer(to, message);
      return;
    }

    // A lease that was granted to another leader binds until it ends. The candidate asks again (CELL-6).
    if (this.#granter().blocks(ballot.member)) {
      this.leaseRefusals++;
      return;
    }

    this.#host.stepDown(ballot);
    this.#acceptor.promiseTo(ballot, () => this.#answer(to, message));
  }

  onSync(to: Address, message: MessageOf<'sync'>): void {
    const { ballot, first, chosen, entries } = message;
    if (!this.#isCurrent(to, ballot)) return;
    if (sameBallot(this.#acceptor.accepted, ballot)) return this.#extend(to, message);
    if (first > this.#acceptor.chosen + 1) return this.#host.fetch(to);

    this.#acceptor.sync(ballot, first, entries, (end) => {
      this.#acknowledge(to, ballot, end);
      this.#host.synced();
    });

    this.#choose(chosen);
  }

  onAccept(to: Address, message: MessageOf<'accept'>): void {
    if (!this.#isCurrent(to, message.ballot)) return;
    if (!sameBallot(this.#acceptor.accepted, message.ballot)) return this.#host.fetch(to);
    this.#extend(to, message);
  }

  onConfirm(to: Address, { ballot, round }: MessageOf<'confirm'>): void {
    if (this.#host.mayVote !== 'yes' || !this.#isCurrent(to, ballot) || !this.#acceptor.isPromiseDurable) return;
    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'confirmed', ballot, round });
  }

  /** Runs at the end of a turn: sends one acknowledgement for everything that was synced in it. */
  flush(): void {
    const ack = this.#ack;
    if (ack === undefined) return;

    this.#ack = undefined;
    if (!sameBallot(ack.ballot, this.#acceptor.accepted)) return;

    assert(ack.upTo <= this.#acceptor.durableEnd, 'CELL-1: entries are acknowledged before they are synced');
    const { cell, epoch, from } = this.#acceptor.header();
    this.#context.reply(ack.to, { kind: 'accepted', cell, epoch, from, ballot: ack.ballot, upTo: ack.upTo });
  }

  /** Drops the acknowledgement of an epoch that is over. */
  forget(): void {
    this.#ack = undefined;
  }

  #extend(to: Address, { kind, ballot, first, chosen, entries }: MessageOf<'accept' | 'sync'>): void {
    const { log } = this.#acceptor;
    // A gap: a message was lost. Appending after it would create a log that no leader has (CELL-3).
    if (first > log.end + 1) return this.#host.fetch(to);

    const known = log.end + 1 - first;
    if (known < entries.length) {
      const fresh = entries.slice(known).map(keptEntry);
      this.#acceptor.accept(fresh, (end) => this.#acknowledge(to, ballot, end));
    } else if ((kind === 'sync' || entries.length > 0) && this.#acceptor.durableEnd > 0) {
      // Sent again, perhaps because the acknowledgement was lost. The log is empty for a member that knows all of it as
      // chosen.
      this.#acknowledge(to, ballot, this.#acceptor.durableEnd);
    }

    this.#choose(chosen);
  }

  /** Whether this is the ballot that was promised here. The sender of an older one is told so. */
  #isCurrent(to: Address, ballot: Ballot): boolean {
    if (this.#host.mayVote === 'no') return false;
    const order = compareBallots(ballot, this.#acceptor.promise);
    if (order < 0) this.#refuse(to);
    return order === 0;
  }

  #choose(chosen: number): void {
    const upTo = Math.min(chosen, this.#acceptor.log.end);
    if (upTo <= this.#acceptor.chosen) return;

    this.#acceptor.choose(upTo);
    const { log } = this.#acceptor;
    const { applier } = this.#host;

    // No client waits for a follower to apply entries, and applying many at once costs less. The end of an epoch cannot
    // wait.
    const isMuch = log.bytesFrom(applier.state.applied.index + 1, appliedBytesMin) > appliedBytesMin;
    if (isMuch || endsEpoch(log.get(upTo))) applier.applyChosen();
  }

  #answer(to: Address, { ballot, accepted: theirs, end: theirEnd, chosen: theirChosen }: MessageOf<'prepare'>): void {
    const { accepted, chosen, log } = this.#acceptor;
    assert(this.#acceptor.isPromiseDurable, 'CELL-1: a promise is given before it is synced');

    const first = theirChosen + 1;
    const order = compareBallots(accepted, theirs);
    const isAhead = order > 0 || (order === 0 && log.end > theirEnd);

    // The candidate can append entries that start after its chosen part. If it lacks too much, it fetches those first.
    const fits = isAhead && first >= log.first && log.bytesFrom(first, syncBytesMax) <= syncBytesMax;
    const entries = fits ? log.slice(first, log.end, Number.POSITIVE_INFINITY) : [];
    this.#context.reply(to, {
      ...this.#acceptor.header(),
      kind: 'promise',
      ballot,
      isWhole: this.#host.mayVote === 'yes',
      accepted,
      end: log.end,
      chosen,
      first: fits ? first : 0,
      entries,
      wallMs: this.#context.world.clock.wallMs(),
    });
  }

  #acknowledge(to: Address, ballot: Ballot, upTo: number): void {
    if (this.#ack === undefined) this.#context.flushLater();
    this.#ack = { to, ballot, upTo };
  }

  #refuse(to: Address): void {
    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'refused', promise: this.#acceptor.promise });
  }
}
