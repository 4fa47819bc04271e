import { contains, parse } from '../../../foundation/base/index.ts';
import type { Fact } from '../../../foundation/membership/index.ts';
import { otherLayout, overlaid, type SlotLayout } from '../../state/index.ts';
import { type CellConfig, rangeOfConfig } from '../cellConfig.ts';
import { cellHint, cellTopicPrefix } from '../cellHint.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Replica } from '../replica.ts';
import { CellDirectory, supersedes } from './cellDirectory.ts';

/** Keeps the replicas of one peer from overlapping, and knows the hints of cells elsewhere. */
export class LocalReplicas {
  readonly #replicas: ReadonlyMap<string, Replica>;
  readonly #cellDirectory = new CellDirectory();

  constructor(replicas: ReadonlyMap<string, Replica>) {
    this.#replicas = replicas;
  }

  get cellDirectory(): Pick<CellDirectory, 'cellBelow' | 'get' | 'hints'> {
    return this.#cellDirectory;
  }

  get isRemovingMuch(): boolean {
    return [...this.#replicas.values()].some(({ applier }) => applier.checkpointer.isRemovingMuch);
  }

  /** The leader of a cell has published a hint. */
  onHint({ topic, version, bytes }: Fact): void {
    const hint = topic.startsWith(cellTopicPrefix) ? parse(cellHint, bytes) : undefined;
    if (!hint?.ok) return;
    this.#cellDirectory.learn(hint.value, version);
    for (const replica of this.#replicas.values()) replica.onHint(hint.value);
  }

  /** There is no place for a cell to which this peer is invited. */
  onBlockedInvite(wanted: CellConfig): void {
    for (const replica of this.#replicas.values())
      if (replica.config.from === wanted.from && supersedes(wanted, replica.config)) replica.onSuccessor(wanted.epoch);
  }

  /** Whether no other cell here has keys in that range, or is about to get some (CELL-14). */
  overlapsNone(config: CellConfig): boolean {
    for (const [cell, { config: own, applier }] of this.#replicas) {
      const others = cell === config.cell ? applier.pendingSplits.configs : [own, ...applier.pendingSplits.configs];
      if (others.some((other) => overlap(config, other))) return false;
      const { incoming } = applier.catchUp;
      if (cell !== config.cell && incoming !== undefined && overlap(config, incoming)) return false;
    }
    return true;
  }

  /**
   * The configuration with which a new replica can start without state; undefined if another cell blocks it. Copies of
   * cells that this one has absorbed do not block it: its snapshot replaces them (CELL-16). Until then the replica
   * holds no key, only the position of its first one, and is in the last epoch of those copies. So it accepts any
   * snapshot that is later than they are.
   */
  placeFor(config: CellConfig): CellConfig | undefined {
    if (this.overlapsNone(config)) return config;
    const gone = this.replacedBy(undefined, config);
    if (gone === undefined) return undefined;
    const begun = { ...config, epoch: Math.max(...gone.map((applier) => applier.config.epoch)), to: config.from };
    return this.overlapsNone(begun) ? begun : undefined;
  }

  /**
   * The slots into which a snapshot of a cell can be written: the unused one, and for cells here that were absorbed by
   * it, the one that they do not use. Undefined if another cell blocks it, or if one of those cells is still being
   * written.
   */
  slotFor(replica: Replica, config: CellConfig): SlotLayout | undefined {
    if (replica.applier.mergeApplier.isUnderWay) return undefined;
    const displaced = this.replacedBy(replica, config);
    return displaced?.reduce(
      (room, { config: gone, applier }) => overlaid(room, rangeOfConfig(gone), otherLayout(applier.slot)),
      otherLayout(replica.applier.slot),
    );
  }

  /**
   * Whether a snapshot of another cell is arriving that overlaps this configuration. Then nothing may be cleared there.
   * The cell is removed with the commit that completes the snapshot, or stays (CELL-16).
   */
  isReplaced(replica: Replica | undefined, config: CellConfig): boolean {
    for (const other of this.#replicas.values()) {
      const { incoming } = other.applier.catchUp;
      if (other !== replica && incoming !== undefined && overlap(config, incoming)) return true;
    }
    return false;
  }

  /**
   * Cells here that were absorbed by the cell with that configuration. That cell may have been split since. Then a
   * majority had all data of the absorbed cells, so the copies here are not needed for the other part either (CELL-21).
   */
  replacedBy(replica: Replica | undefined, config: CellConfig): readonly Replica[] | undefined {
    if (this.isReplaced(replica, config)) return undefined;
    const displaced: Replica[] = [];
    for (const other of this.#replicas.values()) {
      const { config: own, applier } = other;
      const isBusy = applier.pendingSplits.configs.length > 0;
      if (other === replica) {
        if (applier.pendingSplits.configs.some((child) => overlap(config, child))) return undefined;
        continue;
      }

      const isNear = overlap(config, own) || applier.pendingSplits.configs.some((child) => overlap(config, child));
      if (!isNear) continue;
      if (isBusy || other.isRetired || !supersedes(config, own)) return undefined;
      displaced.push(other);
    }
    return displaced;
  }

  /** The configuration of a cell led here that has absorbed the given one: then that copy may be deleted (CELL-21). */
  absorberOf({ cell, epoch }: MessageOf<'merge'>, key: string): CellConfig | undefined {
    for (const { config, isLeading } of this.#replicas.values()) {
      const holds = key >= config.from && (config.to === undefined || key < config.to);
      if (isLeading && holds && config.cell !== cell && config.epoch > epoch) return config;
    }
    return undefined;
  }
}

/**
 * Whether two ranges overlap: one of them then contains the first key of the other. A cell that has no keys yet still
 * occupies its first key.
 */
function overlap(a: CellConfig, b: CellConfig): boolean {
  return contains(rangeOfConfig(a), b.from) || contains(rangeOfConfig(b), a.from);
}
