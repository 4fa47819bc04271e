import { assert, type Bytes, encode, type Range, unreachable } from '../../foundation/base/index.ts';
import type { Address, JournalPosition } from '../../foundation/world/index.ts';
import {
  type AppliedGroup,
  type CellRow,
  type CellState,
  type LogPosition,
  rangesInSlot,
  rowsInSlot,
  type SlotLayout,
} from '../state/index.ts';
import type { ApplierHost } from './applierHost.ts';
import { CatchUp, type CatchUpHost } from './catchUp/catchUp.ts';
import { CatchUpServer } from './catchUp/catchUpServer.ts';
import { type CellConfig, rangeOfConfig } from './cellConfig.ts';
import type { MessageOf } from './cellMessages.ts';
import type { Acceptor } from './consensus/acceptor.ts';
import { type Entry, endsEpoch } from './consensus/entry.ts';
import { PromiseRecovery } from './consensus/promiseRecovery.ts';
import { type Failpoint, reachFailpoint } from './failpoints.ts';
import { type CheckpointRow, checkpointKey, checkpointRow, type JournalRecord } from './journalRecords.ts';
import { countedKeys, countingMs, seeingMs, walkedKeysMax } from './limits.ts';
import type { ReplicaContext } from './replicaContext.ts';
import { MergeApplier, type MergeApplierHost } from './splitMerge/mergeApplier.ts';
import { Checkpointer } from './storage/checkpointer.ts';
import { PendingSplits } from './storage/pendingSplits.ts';
import { ReplicaRows } from './storage/replicaRows.ts';
import { Scrubber, type ScrubberHost } from './storage/scrubber.ts';

/** Holds the state of a replica: applies the log to it, catches up, and knows whether the state can be trusted. */
export class Applier implements MergeApplierHost, CatchUpHost, ScrubberHost {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #host: ApplierHost;
  readonly state: CellState;
  readonly catchUpServer: CatchUpServer;
  readonly catchUp: CatchUp;
  readonly checkpointer: Checkpointer;
  readonly scrubber: Scrubber;
  readonly mergeApplier: MergeApplier;
  readonly rows: ReplicaRows;
  /** Cells split off here that are not on disk yet. */
  readonly pendingSplits: PendingSplits;
  readonly #promiseRecovery: PromiseRecovery;
  /** False while no rows here can be trusted. */
  #hasState: boolean;
  /** Synced records were lost, so earlier promises are unknown. */
  #isAmnesiac: boolean;
  #isReplaying = true;
  /** When the epoch began, by the clock here. After a restart: the start. */
  epochSinceMs: number;
  /** The last index that was applied while the rows were whole: replay starts after it. */
  #wholeUpTo: number;
  /** How often the data was found damaged. */
  damages = 0;

  constructor(
    context: ReplicaContext,
    acceptor: Acceptor,
    state: CellState,
    { status, index }: CheckpointRow,
    host: ApplierHost,
  ) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#host = host;
    this.state = state;

    // If not even the applied index of damaged rows is readable, they cannot be replayed from.
    this.#hasState = status === 'whole' && (!state.isDamaged || state.applied.index === index);
    this.#isAmnesiac = status === 'damaged';
    this.#wholeUpTo = index;
    this.epochSinceMs = context.world.clock.monotonicMs();
    this.rows = new ReplicaRows(context, acceptor);
    this.catchUpServer = new CatchUpServer(context, acceptor);
    this.catchUp = new CatchUp(context, acceptor, this);
    this.mergeApplier = new MergeApplier(context, acceptor, state, this);
    this.#promiseRecovery = new PromiseRecovery(context, acceptor);
    this.pendingSplits = new PendingSplits(context);
    this.scrubber = new Scrubber(context, acceptor, this);
    this.checkpointer = new Checkpointer(
      context,
      acceptor,
      state,
      this.pendingSplits,
      () => this.catchUpServer.pinnedIndex,
    );
  }

  get cell(): string {
    return this.config.cell;
  }

  get config(): CellConfig {
    return this.#acceptor.config;
  }

  /** The epoch of the state here, 0 if there is none. Sent in `fetch`. */
  get epoch(): number {
    return this.#hasState && !this.mergeApplier.isStalled ? this.#acceptor.epoch : 0;
  }

  /** The highest chosen index, as far as this replica knows. Everything up to it is applied, or about to be. */
  get chosen(): number {
    if (!this.#hasState) return 0;
    return this.mergeApplier.isWaiting ? this.state.applied.index : this.#acceptor.chosen;
  }

  /** Whether this replica has applied the seal that ends the log. */
  get isSealed(): boolean {
    return this.#hasState && this.state.stage?.kind === 'sealed';
  }

  /**
   * Whether this replica has applied the end of the epoch and the next one has not begun here. Other members are then
   * answered `ahead`.
   */
  get hasLeftEpoch(): boolean {
    return this.isSealed || this.mergeApplier.isWaiting;
  }

  /** Whether the state is whole, and none of it is being committed. */
  get isAtRest(): boolean {
    const isWhole = this.#hasState && !this.#isReplaying && !this.state.isDamaged;
    const isBusy = this.checkpointer.isUnderWay || this.pendingSplits.configs.length > 0 || this.catchUp.isInstalling;
    return isWhole && !isBusy;
  }

  get hasState(): boolean {
    return this.#hasState;
  }

  get hasLostVotes(): boolean {
    return this.#isAmnesiac;
  }

  /** Whether this replica may vote in the epoch. 'afresh': only after a leader has sent its whole log. */
  get mayVote(): 'yes' | 'afresh' | 'no' {
    if (this.#isReplaying || !this.#hasState || !this.#acceptor.hasVote() || this.hasLeftEpoch) return 'no';
    if (!this.#isAmnesiac) return 'yes';
    return this.#promiseRecovery.isDone ? 'afresh' : 'no';
  }

  /** A member that installs a snapshot votes but does not lead, so that others need not wait for it. */
  get mayLead(): boolean {
    return this.mayVote === 'yes' && !this.catchUp.isInstalling;
  }

  /** Replays a record of the journal; false if an earlier record is missing. */
  replay(record: JournalRecord, position: JournalPosition): boolean {
    this.checkpointer.countFrom(position);
    // A replica without state fetches everything anew. Records that do not fit belong to an earlier copy, or to an
    // epoch that only a state leads to.
    if (!this.#acceptor.replay(record, position)) return !this.#hasState;
    this.applyChosen();
    return true;
  }

  /** Starts taking part. `isDamaged`: the journal lost synced records. */
  begin(isDamaged: boolean): void {
    this.#isReplaying = false;
    this.#acceptor.endReplay();
    this.#host.onReady(this.#acceptor.promise);
    this.rows.removePartialSnapshot();
    if (isDamaged || this.state.isDamaged) this.damaged();
  }

  /**
   * Synced records or rows are lost: this replica does not vote until it has recovered them from the others (CELL-10).
   */
  damaged(): void {
    if (this.#isAmnesiac && !this.#hasState) return;

    this.#context.world.log.note(
      'error',
      'cell',
      () =>
        `cell ${this.cell}: data on this disk is damaged, fetching it again from the other members. If this happens again, replace the disk`,
    );
    this.damages++;
    this.#isAmnesiac = true;
    this.#loseState();
    this.#promiseRecovery.forget();

    const row = this.#acceptor.checkpoint('damaged', this.#wholeUpTo);
    const rows = [{ key: checkpointKey(this.cell), value: encode(checkpointRow, row) }];
    this.pendingSplits.commit([], rows, () => undefined);
  }

  applyUpTo(upTo: number): void {
    if (!this.#hasState || upTo <= this.#acceptor.chosen) return;
    this.#acceptor.choose(upTo);
    this.applyChosen();
  }

  /** Applies chosen entries, in order. */
  applyChosen(): void {
    this.catchUp.passed(this.chosen);
    while (this.#hasState && !this.mergeApplier.isWaiting && this.state.applied.index < this.#acceptor.chosen) {
      const index = this.state.applied.index + 1;
      const entry = this.#acceptor.log.get(index);
      const position = { epoch: this.#acceptor.epoch, index };
      switch (entry.kind) {
        case 'batch': {
          const groups = this.#apply(position, entry.batch);
          if (this.state.isDamaged && !this.#isReplaying) return this.damaged();
          if (index === this.scrubber.wantedIndex) this.scrubber.reached();
          this.#host.applied(index, groups);
          break;
        }
        case 'raise':
          this.state.raise(position, entry.level);
          if (this.state.isDamaged && !this.#isReplaying) return this.damaged();
          this.#host.applied(index, []);
          break;
        case 'stopSign':
          this.state.skip(position);
          this.#reach('members/3 applied');
          this.#enter(entry.config);
          this.#reach('members/4 in the next epoch');
          break;
        case 'split':
          if (!this.#split(position, entry)) return;
          break;
        case 'merging':
          this.state.skip(position, { kind: 'merging', upper: entry.upper, upperEpoch: entry.upperEpoch });
          this.#reach('merge/1 said');
          this.#enter(entry.config);
          break;
        case 'seal':
          this.state.skip(position, { ...entry, kind: 'sealed' });
          this.#reach('merge/2 sealed');
          this.scrubber.unpin();
          this.#host.sealed();
          break;
        case 'absorb':
          this.#host.absorbs();
          this.mergeApplier.wait(position, entry);
          break;
        default:
          unreachable(entry);
      }
    }
    this.#host.flushLater();
  }

  #apply(position: LogPosition, batch: Bytes): readonly AppliedGroup[] {
    const { votes, undecided } = this.state.transactions;
    const groups = this.state.apply(position, batch);
    const after = this.state.transactions;
    if (this.#isReplaying) return groups;

    if (after.votes > votes) this.#reach('commit/2 a vote is applied');
    if (after.undecided < undecided) this.#reach('commit/5 an outcome is applied');
    return groups;
  }

  #reach(failpoint: Failpoint): void {
    if (!this.#isReplaying) reachFailpoint(this.#context.world.log, failpoint);
  }

  learn(first: number, entries: readonly Entry[]): void {
    // Later entries belong to the next epoch, which begins when the cell above is absorbed.
    if (this.mergeApplier.isWaiting) return;
    let from = 0;
    for (let i = 0; i < entries.length; i++) {
      // An epoch ends with its stop-sign, and later entries belong to the next one.
      if (!endsEpoch(entries[i]!) && i < entries.length - 1) continue;
      if (this.#acceptor.learn(first + from, entries.slice(from, i + 1))) this.#host.onSuperseded();
      this.applyChosen();
      from = i + 1;
      if (!this.#hasState || this.mergeApplier.isWaiting) return;
    }
  }

  /** The whole log of a ballot at least as high as every earlier promise is synced, so nothing is unknown any more. */
  synced(): void {
    // More damage may have been found while that log was being written: then the state is still not whole.
    if (!this.#isAmnesiac || !this.#hasState || this.checkpointer.isUnderWay) return;
    // The epoch after the stop-sign may have begun, and promises made in it are unknown too.
    if (this.#acceptor.isAtEnd) return;
    this.#isAmnesiac = false;
    this.#promiseRecovery.forget();
    this.checkpointer.demand(() => undefined);
  }

  beginInstall(): CheckpointRow | undefined {
    this.#host.onStateLost();
    if (this.#hasState) return undefined;
    return this.#acceptor.checkpoint(this.#isAmnesiac ? 'damaged' : 'installing', this.#wholeUpTo);
  }

  get slot(): SlotLayout {
    return this.#context.rowSlots.active;
  }

  /** Deletes everything here except a mark that the replica existed. */
  remove(epoch: number, then: () => void): void {
    this.#reach('members/5 let go');
    const { clear, rows } = this.rows.removal(epoch);
    this.pendingSplits.commit(clear, rows, () => {
      this.#reach('members/6 cleared away');
      then();
    });
  }

  absorbing(): void {
    this.checkpointer.hold();
    this.close();
  }

  absorbed(config: CellConfig, index: number): void {
    this.checkpointer.installed(index, true);
    this.#enter(config);
    this.#context.trimJournal();
    this.applyChosen();
  }

  /** If there was no state before, the index reached by an incomplete snapshot says nothing about the journal. */
  #loseState(): void {
    if (this.#hasState) this.#wholeUpTo = this.state.applied.index;
    this.#hasState = false;
    this.close();
    this.#host.onStateLost();
  }

  /** Ends snapshots and checksums that others are reading from these rows. */
  close(): void {
    this.catchUpServer.close();
    this.scrubber.unpin();
  }

  afterInstall(snapshot: CheckpointRow): ReturnType<Acceptor['beside']> {
    this.#loseState();
    return this.#acceptor.beside(snapshot, this.#isAmnesiac);
  }

  /**
   * Cells split off here that wait for their commit are whole, and the snapshot contains none of their keys, so they
   * are committed with it.
   */
  commitInstalled(clear: readonly Range[], rows: readonly CellRow[], then: () => void): void {
    this.pendingSplits.commit(clear, rows, then);
  }

  installed(checkpoint: CheckpointRow): void {
    this.mergeApplier.forget();
    this.#acceptor.install(checkpoint, this.#isAmnesiac);
    this.state.load(rangeOfConfig(checkpoint.config));
    this.#hasState = true;
    this.checkpointer.installed(checkpoint.index);
    this.#promiseRecovery.forget();
    this.#host.onReady(this.#acceptor.promise);
    this.#context.trimJournal();
    this.applyChosen();
  }

  /** `other` is the peer to ask if the source does not answer. */
  tick(other: Address | undefined): void {
    this.catchUpServer.tick();
    this.scrubber.tick();
    this.catchUp.tick(other);
    this.mergeApplier.tick();
    this.checkpointer.tick();
    if (this.mergeApplier.isUnderWay) return;

    if (this.#hasState && !this.state.isDamaged && !this.checkpointer.isResting) this.#count();
    if (this.#isAmnesiac && this.#hasState && this.#acceptor.isMember()) this.#promiseRecovery.ask();
  }

  /**
   * Counts some of the keys. It may have to read rows from disk, so it stops after a short time: requests come first.
   */
  #count(): void {
    const { clock } = this.#context.world;
    const endMs = clock.monotonicMs() + (this.state.isSeen() ? countingMs : seeingMs);
    for (
      let keys = 0;
      keys < walkedKeysMax && !this.state.isCounted && clock.monotonicMs() < endMs;
      keys += countedKeys
    )
      this.state.countSome(countedKeys);
    if (this.state.isDamaged) this.damaged();
  }

  /** Runs at the end of a turn. */
  flush(): void {
    this.mergeApplier.tick();
    if (this.#hasState && !this.#isAmnesiac && !this.checkpointer.maybe()) this.damaged();
  }

  onRecover(to: Address, message: MessageOf<'recover'>): void {
    if (this.mayVote === 'yes') this.#promiseRecovery.answer(to, message);
  }

  onRecovered(message: MessageOf<'recovered'>): void {
    const promise = this.#promiseRecovery.take(message);
    if (promise !== undefined) this.#host.onReady(promise);
  }

  /** Turns the upper part into a cell of its own. False if the state turned out to be damaged. */
  #split(position: LogPosition, { lower, upper }: Extract<Entry, { kind: 'split' }>): boolean {
    assert(this.state.stage === undefined, 'CELL-18: a cell splits in the middle of a merge');
    assert(position.index <= this.#acceptor.chosen, 'CELL-13: a split is acted on before it is chosen');
    assert(lower.to === upper.from && lower.from < upper.from, 'CELL-13: the parts of a split leave a gap, or overlap');

    const made = this.state.split(position, { cell: upper.cell, from: upper.from });
    if (this.state.isDamaged) {
      // A damaged state cannot be split: others will invite this peer to the upper cell. A replay continues, to restore
      // the promises.
      if (this.#isReplaying) this.#enter(lower);
      else this.damaged();
      return this.#isReplaying;
    }

    this.#reach('split/2 applied');
    const { timeMs, version } = this.state;
    const slot = this.#context.rowSlots.active;
    const parts = { slot, clear: rangesInSlot(slot, made.clear), rows: rowsInSlot(slot, made.rows) };
    this.pendingSplits.add(upper, position.index, {
      ...parts,
      leads: this.#host.isLeading,
      timeMs,
      version,
      past: made.past,
    });
    this.#enter(lower);
    return true;
  }

  #enter(config: CellConfig): void {
    this.#host.onEpochEnd();
    this.scrubber.unpin();
    this.#acceptor.enter(config);
    this.epochSinceMs = this.#context.world.clock.monotonicMs();
    this.#promiseRecovery.forget();
    this.#host.onEpochStart();
  }
}
