import { assert, encode } from '../../../foundation/base/index.ts';
import {
  type CellState,
  isLaidOutByKey,
  type LogPosition,
  overlaid,
  rangesInSlot,
  rowsInSlot,
  slotRow,
} from '../../state/index.ts';
import { type CellConfig, rangeOfConfig } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { noBallot } from '../consensus/ballot.ts';
import type { Entry } from '../consensus/entry.ts';
import { reachFailpoint } from '../failpoints.ts';
import { checkpointKey, checkpointRow } from '../journalRecords.ts';
import { learnerHeardMs } from '../limits.ts';
import type { LocalReplica, ReplicaContext } from '../replicaContext.ts';

type Absorb = Extract<Entry, { kind: 'absorb' }>;

/** The services of the lower cell's applier that this class needs. */
export interface MergeApplierHost {
  /** Whether the state here is whole, and no other commit of it is in progress. */
  readonly isAtRest: boolean;
  readonly hasLostVotes: boolean;
  damaged(): void;
  /** The commit has started: nothing else is written, and no peer gets rows that are about to change. */
  absorbing(): void;
  /** The commit is on disk: the next epoch begins. */
  absorbed(config: CellConfig, index: number): void;
}

/**
 * The member's part of a merge. It waits at the entry that absorbs until the upper cell is sealed here, merges both
 * cells in one commit, and only then enters the next epoch. So a disk holds either both cells or the merged one, and a
 * member that votes in the next epoch has all of it synced (CELL-20).
 */
export class MergeApplier {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #state: CellState;
  readonly #host: MergeApplierHost;
  #waiting: { readonly position: LogPosition; readonly entry: Absorb; readonly sinceMs: number } | undefined;
  #isUnderWay = false;

  constructor(context: ReplicaContext, acceptor: Acceptor, state: CellState, host: MergeApplierHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#state = state;
    this.#host = host;
  }

  get isWaiting(): boolean {
    return this.#waiting !== undefined;
  }

  get isUnderWay(): boolean {
    return this.#isUnderWay;
  }

  /** The upper cell does not reach its seal here: other members may have the merged cell. */
  get isStalled(): boolean {
    const { waiting, now } = { waiting: this.#waiting, now: this.#context.world.clock.monotonicMs() };
    return waiting !== undefined && !this.#isUnderWay && now - waiting.sinceMs >= learnerHeardMs;
  }

  /** The entry is chosen, and everything before it is applied. */
  wait(position: LogPosition, entry: Absorb): void {
    this.#waiting ??= { position, entry, sinceMs: this.#context.world.clock.monotonicMs() };
    reachFailpoint(this.#context.world.log, 'merge/3 to be absorbed');
    this.#context.flushLater();
  }

  /** The state was lost, or replaced by a later one. */
  forget(): void {
    assert(!this.#isUnderWay, 'CELL-20: a state is dropped while it is being merged');
    this.#waiting = undefined;
  }

  /** Absorbs the upper cell if that is ready. */
  tick(): void {
    const waiting = this.#waiting;
    // A copy that has lost votes is not reliable: it fetches the merged cell from the others.
    if (waiting === undefined || this.#isUnderWay || !this.#host.isAtRest || this.#host.hasLostVotes) return;

    const upper = this.#context.neighbour(waiting.entry.upper);
    if (this.#context.isReplaced(waiting.entry.config)) return;
    if (upper === undefined || upper.isRetired || !upper.merger.hasReachedSeal(waiting.entry.nonce)) return;

    this.#state.examine(upper.applier.state);
    if (upper.applier.state.isDamaged) upper.damaged();
    else if (this.#state.isDamaged) this.#host.damaged();
    else this.#absorb(upper, waiting.position, waiting.entry);
  }

  #absorb(upper: LocalReplica, position: LogPosition, { config }: Absorb): void {
    assert(this.#state.stage?.kind === 'merging', 'CELL-18: a cell absorbs another without having logged the merge');
    assert(upper.isSealed, 'CELL-19: a cell is absorbed before its seal is chosen');
    this.#isUnderWay = true;
    this.#host.absorbing();
    upper.close();

    const { rowSlots, stateRanges, world } = this.#context;
    const { cell } = config;
    const made = this.#state.unite(position, upper.applier.state);
    const slotLayout = overlaid(rowSlots.active, rangeOfConfig(upper.config), upper.applier.slot);
    const place = { config, start: position.index + 1, promise: noBallot, accepted: noBallot };
    const checkpoint = { ...this.#acceptor.checkpoint('whole', position.index), ...place };
    const row = { key: checkpointKey(cell), value: encode(checkpointRow, checkpoint) };
    const leavings = upper.applier.rows.rowsForMerge();
    const others = stateRanges(upper.config.cell, rangeOfConfig(upper.config)).filter(
      ({ from }) => !isLaidOutByKey(from),
    );
    const ticket = world.storage.commit({
      clear: [...rangesInSlot(slotLayout, made.clear), ...rangesInSlot(upper.applier.slot, others), ...leavings.clear],
      rows: [...rowsInSlot(slotLayout, made.rows), row, slotRow(cell, slotLayout), ...leavings.rows],
    });
    const text = () => `cell ${cell}: absorbs cell ${upper.config.cell} (epoch ${config.epoch})`;
    world.log.note('info', 'cell', text);
    reachFailpoint(world.log, 'merge/4 one cell on its way to the disk');

    this.#context.whenCommitted(ticket, () => {
      reachFailpoint(world.log, 'merge/5 one cell on the disk');
      this.#isUnderWay = false;
      this.#waiting = undefined;
      rowSlots.change(slotLayout);
      this.#state.committed();
      this.#state.load(rangeOfConfig(config));
      this.#state.history = made.past;
      this.#context.absorbed(upper);
      this.#host.absorbed(config, position.index);
    });
  }
}
