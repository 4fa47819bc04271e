import { encode, type Range } from '../../../foundation/base/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import { type CellRow, slotRow } from '../../state/index.ts';
import type { CellConfig } from '../cellConfig.ts';
import { noBallot } from '../consensus/ballot.ts';
import { reachFailpoint } from '../failpoints.ts';
import { checkpointKey, checkpointRow } from '../journalRecords.ts';
import type { ReplicaContext, SplitOffCell } from '../replicaContext.ts';
import { trimPositionRow } from './journalTrim.ts';

/**
 * Cells that a replica has split off and that are not in the engine yet. They are written in one commit with the next
 * checkpoint of the original cell, and their replicas start only after that. So a disk never holds one part without the
 * other, nor both with the keys of the upper part (CELL-14).
 */
export class PendingSplits {
  readonly #context: ReplicaContext;
  #waiting: SplitOffCell[] = [];
  /** Cells whose commit is in progress. */
  readonly #underWay = new Set<SplitOffCell>();

  constructor(context: ReplicaContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** The configurations of all cells that have not started. */
  get configs(): readonly CellConfig[] {
    return [...this.#waiting, ...this.#underWay].map(({ checkpoint }) => checkpoint.config);
  }

  add(config: CellConfig, index: number, parts: Omit<SplitOffCell, 'checkpoint'>): void {
    // An earlier replica of the cell may have been removed here, before this one lost its state and started again
    // (CELL-10).
    const votesAbove = this.#context.votesAbove(config.cell);
    const place = { start: index + 1, index, promise: noBallot, accepted: noBallot, votesAbove };
    this.#waiting.push({ ...parts, checkpoint: { status: 'whole', config, ...place } });
  }

  /** Commits ranges and rows, including the checkpoint of the original cell, together with all waiting cells. */
  commit(clear: readonly Range[], rows: readonly CellRow[], then: () => void): void {
    const children = this.#waiting;
    this.#waiting = [];
    for (const splitOffCell of children) this.#underWay.add(splitOffCell);

    const ticket = this.#context.world.storage.commit({
      clear: [...clear, ...children.flatMap((splitOffCell) => splitOffCell.clear)],
      rows: [...rows, ...children.flatMap((splitOffCell) => rowsOf(splitOffCell, this.#context.world))],
    });
    if (children.length > 0) reachFailpoint(this.#context.world.log, 'split/3 both parts on their way to the disk');

    this.#context.whenCommitted(ticket, () => {
      if (children.length > 0) reachFailpoint(this.#context.world.log, 'split/4 both parts on the disk');
      for (const splitOffCell of children) {
        this.#underWay.delete(splitOffCell);
        this.#context.startSplitOff(splitOffCell);
      }
      if (children.length > 0) reachFailpoint(this.#context.world.log, 'split/5 the upper part begins');
      then();
    });
  }
}

/** Older journal records under that name belong to an earlier copy. */
function rowsOf({ checkpoint, slot, rows }: SplitOffCell, { storage }: World): CellRow[] {
  const { cell } = checkpoint.config;
  const row = { key: checkpointKey(cell), value: encode(checkpointRow, checkpoint) };
  return [...rows, row, trimPositionRow(cell, storage.end, storage), slotRow(cell, slot)];
}
