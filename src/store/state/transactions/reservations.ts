import { type Bytes, encode, type Key, parse } from '../../../foundation/base/index.ts';
import { type Footprint, type ReservationHolder, type ReservationRow, reservationRow } from '../../command/index.ts';
import type { CellRow } from '../storage/cellRow.ts';

/**
 * The reserved keys of a cell, with their holders and the log time at which they end. All of it is replicated state
 * that changes only through the log. So no reservation is lost when the leader changes, and checkpoints, snapshots,
 * splits and merges include it (TX-22).
 */
export class Reservations {
  readonly #rows = new Map<Key, ReservationRow>();
  /** No lease ends before this log time. */
  #endMs = Number.POSITIVE_INFINITY;
  /** Keys whose reservations changed since the last checkpoint. */
  readonly #changed = new Set<Key>();

  get isFree(): boolean {
    return this.#rows.size === 0;
  }

  get count(): number {
    return this.#rows.size;
  }

  /** When the next lease may end. Undefined if there is none. */
  get nextEndMs(): number | undefined {
    return this.isFree ? undefined : this.#endMs;
  }

  get(key: Key): ReservationRow | undefined {
    return this.#rows.get(key);
  }

  set(key: Key, row: ReservationRow): void {
    this.#rows.set(key, row);
    this.#changed.add(key);
    for (const { untilMs } of row.holders) this.#endMs = Math.min(this.#endMs, untilMs);
  }

  delete(key: Key): void {
    this.#rows.delete(key);
    this.#changed.add(key);
  }

  /** Whether the holder still has its reservation: exclusive, or at least shared. */
  isHeld(key: Key, holder: string, isExclusive: boolean): boolean {
    const row = this.#rows.get(key);
    return row !== undefined && (row.isExclusive || !isExclusive) && row.holders.some(({ id }) => id === holder);
  }

  /**
   * A holder whose reservation prevents a write by the given holders. A shared key cannot be written, and an exclusive
   * one only by its holder (TX-20).
   */
  rivalOf(
    { writes, clears }: Pick<Footprint, 'writes' | 'clears'>,
    holders: readonly string[],
  ): ReservationHolder | undefined {
    if (this.isFree) return undefined;
    if (clears) for (const { holders: all } of this.#rows.values()) return all[0];
    for (const key of writes) {
      const row = this.#rows.get(key);
      const [first] = row?.holders ?? [];
      if (row === undefined || first === undefined) continue;
      if (!row.isExclusive || !holders.includes(first.id)) return first;
    }
    return undefined;
  }

  /** Ends the leases that are over at that log time. Returns the keys that were reserved exclusively. */
  sweep(timeMs: number): Key[] {
    if (timeMs < this.#endMs) return [];

    this.#endMs = Number.POSITIVE_INFINITY;
    const free: Key[] = [];
    for (const [key, row] of this.#rows) {
      const holders = row.holders.filter(({ untilMs }) => untilMs > timeMs);
      if (holders.length > 0) {
        if (holders.length < row.holders.length) this.#changed.add(key);
        this.#rows.set(key, { ...row, holders });
        for (const { untilMs } of holders) this.#endMs = Math.min(this.#endMs, untilMs);
        continue;
      }
      this.delete(key);
      if (row.isExclusive) free.push(key);
    }

    // After a restart the order of the map is different, but all replicas must report the same order to change feeds
    // (TX-7).
    return free.sort();
  }

  /** Keeps only the reservations of keys below `from`, and adds the others to the rows of a commit. */
  splitAt(from: Key, prefix: Key, rows: CellRow[]): void {
    for (const [key, row] of this.#rows) {
      if (key < from) continue;
      this.delete(key);
      rows.push({ key: prefix + key, value: encode(reservationRow, row) });
    }
  }

  /** The rows of all reservations, for another cell that takes them over. */
  *rows(prefix: Key): Iterable<CellRow> {
    for (const [key, row] of this.#rows) yield { key: prefix + key, value: encode(reservationRow, row) };
  }

  /** The rows of what changed since the last call. Undefined for released keys. */
  freeze(prefix: Key, rows: CellRow[]): void {
    for (const key of this.#changed) {
      const row = this.#rows.get(key);
      rows.push({ key: prefix + key, value: row === undefined ? undefined : encode(reservationRow, row) });
    }
    this.#changed.clear();
  }

  clear(): void {
    this.#rows.clear();
    this.#changed.clear();
    this.#endMs = Number.POSITIVE_INFINITY;
  }

  /** Restores the reservation of a key from its row. Returns false if the row is invalid. */
  restore(key: Key, row: Bytes): boolean {
    const parsed = parse(reservationRow, row);
    if (!parsed.ok || parsed.value.holders.length === 0) return false;
    this.set(key, parsed.value);
    this.#changed.delete(key);
    return true;
  }
}
