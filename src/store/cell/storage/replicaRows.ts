import type { Range } from '../../../foundation/base/index.ts';
import type { Batch } from '../../../foundation/world/index.ts';
import { rangesInSlot, type SlotLayout, slotA, slotB } from '../../state/index.ts';
import { rangeOfConfig } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { goneRows } from '../journalRecords.ts';
import type { ReplicaContext } from '../replicaContext.ts';

/** Knows where the rows of a copy are in the engine, and how to remove them. */
export class ReplicaRows {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;

  constructor(context: ReplicaContext, acceptor: Acceptor) {
    this.#context = context;
    this.#acceptor = acceptor;
  }

  on(slot: SlotLayout): readonly Range[] {
    const { config } = this.#acceptor;
    return rangesInSlot(slot, this.#context.stateRanges(config.cell, rangeOfConfig(config)));
  }

  /** Removes everything here except the mark of a removed replica. */
  removal(epoch: number): Batch {
    return { clear: [...this.on(slotA), ...this.on(slotB)], rows: goneRows(this.#acceptor.config, epoch) };
  }

  /** The changes that remove this copy as part of another cell's commit. */
  rowsForRemoval(): Batch {
    const { config } = this.#acceptor;
    return { clear: this.on(this.#context.rowSlots.active), rows: goneRows(config, config.epoch) };
  }

  /** The same if the items stay, because the cell below takes them over in place. */
  rowsForMerge(): Batch {
    const { config } = this.#acceptor;
    return { clear: this.on(this.#context.rowSlots.inactive), rows: goneRows(config, config.epoch) };
  }

  /** Removes a snapshot that was incomplete when the peer stopped: it cannot be continued. */
  removePartialSnapshot(): void {
    if (this.#context.isReplaced(this.#acceptor.config)) return;

    const { storage } = this.#context.world;
    const left = this.on(this.#context.rowSlots.inactive);
    const isEmpty = left.every((range) => {
      const page = storage.scan(range, { rowsMax: 1, bytesMax: 1 });
      return page !== 'damaged' && page.rows.length === 0;
    });

    if (!isEmpty) storage.commit({ clear: left, rows: [] });
  }
}
