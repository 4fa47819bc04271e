import {
  assert,
  bytesOfKey,
  checksum,
  encode,
  intersection,
  type Key,
  keyAfter,
  must,
  type Range,
} from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address, Row, Scan, ScanLimit, Snapshot } from '../../../foundation/world/index.ts';
import { batch } from '../../command/index.ts';
import { type CellState, type SlotLayout, scanSlot } from '../../state/index.ts';
import { majorityOf, othersOf, rangeOfConfig } from '../cellConfig.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Leadership } from '../consensus/leadership.ts';
import {
  pinIdleMs,
  resendMs,
  scrubAgainMs,
  scrubAsksMax,
  scrubBytes,
  scrubPauseMs,
  scrubPinMs,
  scrubPinnedMsMax,
  scrubRows,
} from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Checkpointer } from './checkpointer.ts';

/** The services of the replica's applier that this class needs. */
export interface ScrubberHost {
  readonly state: CellState;
  readonly slot: SlotLayout;
  readonly checkpointer: Checkpointer;
  readonly hasState: boolean;
  readonly mayVote: 'yes' | 'afresh' | 'no';
  /** The rows here are invalid: the replica fetches them again from the other members. */
  damaged(): void;
}

/** The rows as they were after one entry of the log, kept for one round. */
interface PinnedRows {
  readonly round: number;
  readonly snapshot: Snapshot;
  readonly slot: SlotLayout;
  readonly range: Range;
  usedMs: number;
}

/** The keys that are being compared: those after `after`, up to and including `upTo`. */
interface Part {
  readonly after: Key | undefined;
  readonly upTo: Key | undefined;
  /** The checksum that each member reports for them. */
  readonly sums: Map<PeerId, string>;
  asks: number;
  requestedMs: number;
}

/** One round of the leader, which covers all keys part by part. */
interface Round {
  readonly number: number;
  readonly beganMs: number;
  part: Part | undefined;
  nextMs: number;
  after: Key | undefined;
}

/**
 * Compares what the members of a cell have on disk. All members pin their rows after the same log entry, and the leader
 * slowly compares checksums of them, part by part. A member that differs from a majority treats its rows as damaged and
 * fetches them again (CELL-17).
 */
export class Scrubber {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #host: ScrubberHost;
  /** The entry after which the rows are to be pinned; 0 if none. */
  wantedIndex = 0;
  #wantedRound = 0;
  #pin: PinnedRows | undefined;
  #leadership: Leadership | undefined;
  /** The last round of any leader, or the start of this replica. */
  #restedSinceMs: number;
  #round: Round | undefined;
  /** Where the next round continues, if the last one had to release its rows. */
  #behind: Key | undefined;
  /** The differences that the last round found, in words; empty if it found none. */
  words = '';
  rounds = 0;
  differences = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor, host: ScrubberHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#host = host;
    this.#restedSinceMs = context.nowMs();
  }

  /** The entry at `wantedIndex` was just applied: the state is written to disk now and pinned. */
  reached(): void {
    this.wantedIndex = 0;
    const round = this.#wantedRound;
    const { checkpointer, state, mayVote } = this.#host;
    const isBusy = checkpointer.isUnderWay || !this.#acceptor.isSettled || !state.isSeen();
    if (isBusy || state.isDamaged || mayVote !== 'yes') return this.unpin();

    const { epoch, config } = this.#acceptor;
    const { applied } = state;
    checkpointer.demand((_, index) => {
      if (this.#acceptor.epoch !== epoch || this.#wantedRound !== round) return;
      assert(index === applied.index, 'CELL-17: rows are pinned after another entry than on the other members');
      const snapshot = this.#context.world.storage.snapshot();
      this.#pin = {
        round,
        snapshot,
        slot: this.#host.slot,
        range: rangeOfConfig(config),
        usedMs: this.#context.nowMs(),
      };
    });

    checkpointer.take();
  }

  receive(to: Address, { from, part }: MessageOf<'scrub'>): void {
    switch (part.kind) {
      case 'pin':
        return this.#want(part.round, part.index);
      case 'ask':
        if (part.upTo === undefined) this.#rest();
        return this.#answer(to, part);
      case 'sum':
        return this.#onSums(from, part);
      case 'differs':
        if (part.round === this.#pin?.round && from === this.#acceptor.promise.member) this.#giveUpRows();
        return;
    }
  }

  /** The leader's part, called periodically. `isSound`: no repair of the cell is in progress. */
  lead(leadership: Leadership, isSound: boolean): void {
    const { scrubEveryMs } = this.#context.policy;
    if (scrubEveryMs === undefined) return;
    if (leadership !== this.#leadership || !isSound) {
      this.#leadership = leadership;
      this.#behind = undefined;
      this.#postpone();
    } else if (this.#round !== undefined) this.#go(this.#round);
    else if (this.#context.nowMs() - this.#restedSinceMs >= scrubEveryMs) this.#begin(leadership);
  }

  /** Releases rows that the leader does not ask for any more. */
  tick(): void {
    if (this.#pin !== undefined && this.#context.nowMs() - this.#pin.usedMs >= pinIdleMs) this.unpin();
  }

  unpin(): void {
    this.#pin?.snapshot.close();
    this.#pin = undefined;
    this.wantedIndex = 0;
    this.#wantedRound = 0;
  }

  #rest(): void {
    this.#round = undefined;
    this.#restedSinceMs = this.#context.nowMs();
  }

  /** The round failed because a member was busy or silent: the next one starts soon. */
  #tryAgain(): void {
    const { scrubEveryMs = 0 } = this.#context.policy;
    this.#rest();
    this.#restedSinceMs -= Math.max(0, scrubEveryMs - scrubAgainMs);
  }

  /** The interval does not begin anew, or a cell with a new leader each day would never be compared. */
  #postpone(): void {
    const restedSinceMs = this.#restedSinceMs;
    this.#tryAgain();
    this.#restedSinceMs = Math.max(restedSinceMs, this.#restedSinceMs);
  }

  #want(round: number, index: number): void {
    this.unpin();
    if (!this.#host.hasState || index <= this.#host.state.applied.index) return;
    this.wantedIndex = index;
    this.#wantedRound = round;
  }

  /** All members pin their rows after an entry without operations, which is proposed right after they are asked to. */
  #begin(leadership: Leadership): void {
    const followers = [...leadership.followers];
    const isQuiet = leadership.stopSign === undefined && !this.#context.takesNoWrites;
    if (!isQuiet || this.#host.checkpointer.isUnderWay || !followers.every(({ isSynced }) => isSynced)) return;

    const number = this.#context.world.entropy.u32();
    const index = this.#acceptor.log.end + 1;
    const now = this.#context.nowMs();
    this.#want(number, index);
    this.#round = { number, beganMs: now, part: undefined, nextMs: now + scrubPauseMs, after: this.#behind };
    this.#tellAll({ kind: 'pin', round: number, index });

    const timeMs = leadership.clock.nowMs;
    leadership.propose({ kind: 'batch', batch: encode(batch, { timeMs, groups: [], change: undefined }) });
  }

  #go(round: Round): void {
    const now = this.#context.nowMs();
    const { part } = round;
    if (this.#pin?.round !== round.number) {
      // This leader was busy with another checkpoint at that moment, or its disk is slow.
      if (this.#wantedRound !== round.number || now - round.beganMs >= scrubPinMs) this.#tryAgain();
    } else if (part === undefined) {
      if (now >= round.nextMs) this.#next(round, this.#pin);
    } else if (part.sums.size === this.#acceptor.config.members.length) this.#compareSums(round, part);
    else if (now - part.requestedMs >= resendMs) {
      if (part.asks < scrubAsksMax) this.#askFor(round, part);
      else this.#tryAgain();
    }
  }

  #next(round: Round, pin: PinnedRows): void {
    const page = this.#read(pin, round.after, undefined, { rowsMax: scrubRows, bytesMax: scrubBytes });
    if (page === 'damaged') return this.#host.damaged();
    const upTo = page.more ? page.rows.at(-1)?.key : undefined;
    const sums = new Map([[this.#context.self, sumOf(page.rows)]]);
    round.part = { after: round.after, upTo, sums, asks: 0, requestedMs: 0 };
    this.#askFor(round, round.part);
  }

  #askFor(round: Round, part: Part): void {
    part.asks++;
    part.requestedMs = this.#context.nowMs();
    const { after, upTo, sums } = part;
    this.#tellAll({ kind: 'ask', round: round.number, after, upTo }, sums);
  }

  /**
   * The checksum of the rows here for the keys that the leader asks for. The number of rows is limited to a few times
   * what the leader holds: beyond that the result differs anyway.
   */
  #answer(to: Address, { round, after, upTo }: Extract<MessageOf<'scrub'>['part'], { kind: 'ask' }>): void {
    if (this.#pin?.round !== round) return;
    const page = this.#read(this.#pin, after, upTo, { rowsMax: scrubRows * 4, bytesMax: scrubBytes * 4 });
    if (page === 'damaged') return this.#host.damaged();
    const sum = sumOf(page.rows);
    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'scrub', part: { kind: 'sum', round, after, sum } });
  }

  #onSums(from: PeerId, { round, after, sum }: Extract<MessageOf<'scrub'>['part'], { kind: 'sum' }>): void {
    const part = this.#round?.part;
    if (part === undefined || this.#round?.number !== round || part.after !== after) return;
    part.sums.set(from, sum);
  }

  #compareSums(round: Round, { sums, upTo }: Part): void {
    const counts = new Map<string, number>();
    for (const sum of sums.values()) counts.set(sum, (counts.get(sum) ?? 0) + 1);
    if (counts.size > 1) return this.#report(round, sums, counts);

    round.part = undefined;
    round.after = upTo;
    round.nextMs = this.#context.nowMs() + scrubPauseMs;
    this.#behind = upTo;

    if (upTo !== undefined) {
      if (this.#context.nowMs() - round.beganMs < scrubPinnedMsMax) return;
      // The disk cannot reuse space while old rows are pinned. The rest is compared in a new round, with new pins.
      this.unpin();
      return this.#tryAgain();
    }

    this.rounds++;
    this.words = '';
    this.unpin();
    this.#rest();
  }

  #report(round: Round, sums: ReadonlyMap<PeerId, string>, counts: ReadonlyMap<string, number>): void {
    const { config } = this.#acceptor;
    const most = [...counts].find(([, count]) => count >= majorityOf(config))?.[0];
    const differing = [...sums].filter(([, sum]) => sum !== most).map(([id]) => id);
    this.differences++;
    this.#rest();

    // One member at a time: to recover its vote, it needs all others.
    const [unsound] = differing;
    this.words =
      most === undefined
        ? 'members hold different rows, and no majority of them the same: restore a backup'
        : `the rows of ${unsound} differ from those of a majority, and are fetched again`;
    this.#context.world.log.note('error', 'cell', () => `cell ${config.cell}: ${this.words}`);
    if (most === undefined) return;

    if (differing.length > 1) this.#tryAgain();
    if (unsound === this.#context.self) return this.#giveUpRows();

    const member = must(
      config.members.find(({ id }) => id === unsound),
      'members were compared',
    );
    this.#context.send(member, {
      ...this.#acceptor.header(),
      kind: 'scrub',
      part: { kind: 'differs', round: round.number },
    });
  }

  #giveUpRows(): void {
    this.unpin();
    this.#host.damaged();
  }

  #read(pin: PinnedRows, after: Key | undefined, upTo: Key | undefined, limit: ScanLimit): Scan | 'damaged' {
    pin.usedMs = this.#context.nowMs();
    // Compares only the rows of keys and elements, which are the first two ranges. The rest of the state follows from
    // the log in the same way.
    const ranges = this.#context.stateRanges(this.#acceptor.config.cell, pin.range).slice(0, 2);
    const request = {
      from: after === undefined ? '' : keyAfter(after),
      to: upTo === undefined ? undefined : keyAfter(upTo),
    };
    const rows: Row[] = [];

    for (const range of ranges) {
      const part = intersection(range, request);
      const rowsMax = limit.rowsMax - rows.length;
      if (part === undefined) continue;
      if (rowsMax === 0) return { rows, more: true };

      const page = scanSlot(pin.slot, pin.snapshot, part, { ...limit, rowsMax });
      if (page === 'damaged') return page;

      rows.push(...page.rows);
      if (page.more) return { rows, more: true };
    }

    return { rows, more: false };
  }

  #tellAll(part: MessageOf<'scrub'>['part'], except: ReadonlyMap<PeerId, unknown> = new Map()): void {
    for (const member of othersOf(this.#acceptor.config, this.#context.self)) {
      if (!except.has(member.id)) this.#context.send(member, { ...this.#acceptor.header(), kind: 'scrub', part });
    }
  }
}

/** The number of rows, and a checksum over their keys and values. */
function sumOf(rows: readonly Row[]): string {
  let sum = 0;
  for (const { key, value } of rows) sum = checksum(value, checksum(bytesOfKey(key), sum));
  return `${rows.length}:${sum}`;
}
