import { type Bytes, type Key, keyAfter, keyOfBytes, levelFor, type Range } from '../../../foundation/base/index.ts';
import type { ScanLimit, Snapshot, World } from '../../../foundation/world/index.ts';
import { elementPrefix, elementsOf, type Field, namesIn, rowOf, type ValueKind } from '../../command/index.ts';
import {
  elementIn,
  expiryInRow,
  expiryRowOf,
  expiryRowsFrom,
  homePrefix,
  isStagingKey,
  itemCodec,
  itemPrefix,
  type LogPlace,
  logPlaceIn,
  noExpiry,
  rowRange,
  type SlotLayout,
  scanSlot,
} from '../../state/index.ts';
import type { CellReport } from '../cellReport.ts';
import { reachFailpoint } from '../failpoints.ts';
import { pinIdleMs, pinsMax } from '../limits.ts';
import type { Replica } from '../replica.ts';
import { VotePause } from './votePause.ts';

/** The cell and the log position whose state is pinned. */
interface PinnedAt {
  readonly cell: string;
  readonly from: Key;
  readonly to: Key | undefined;
  readonly epoch: number;
  readonly index: number;
  readonly timeMs: number;
}

/** A key that had not expired, with its expiry. */
export interface PinnedRow {
  readonly key: Key;
  /** The type of the value. A collection has elements instead. */
  readonly kind: ValueKind;
  /** A view: encode or copy it before the next read. */
  readonly value: Bytes;
  readonly expiresAtMs: number | undefined;
  /** It is a hash with rows for the expiries of fields. */
  readonly hasExpiryRows: boolean;
}

/** One page of a pinned cell. If there is more, continue after `last`. */
interface PinnedPage {
  readonly rows: readonly PinnedRow[];
  /** The hidden keys that collect the rows of a copy. */
  readonly stagingKeys: readonly Key[];
  readonly last: Key | undefined;
  readonly more: boolean;
}

/** One page of the elements of a pinned collection. Values are views. */
interface PinnedElements {
  readonly elements: readonly Field[];
  /** If there is more, continue after this key. */
  readonly last: Key | undefined;
  readonly more: boolean;
}

/** The result of a request to pin a cell. */
export type PinReply =
  | { readonly kind: 'pinned'; readonly pinnedSnapshot: PinnedSnapshot }
  | { readonly kind: 'refused'; readonly reason: string };

/**
 * An unchanging state of a cell, read page by page while the cell continues. Close it, because it keeps pages on the
 * disk in use.
 */
export class PinnedSnapshot {
  readonly at: PinnedAt;
  readonly #snapshot: Snapshot;
  readonly #slot: SlotLayout;
  readonly #world: World;
  #usedMs: number;
  #isOpen = true;

  constructor(at: PinnedAt, snapshot: Snapshot, slot: SlotLayout, world: World) {
    this.at = at;
    this.#snapshot = snapshot;
    this.#slot = slot;
    this.#world = world;
    this.#usedMs = world.clock.monotonicMs();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get isForgotten(): boolean {
    return this.#world.clock.monotonicMs() - this.#usedMs >= pinIdleMs;
  }

  /** Its place in the change log; undefined if that row is damaged. */
  get logPlace(): LogPlace | undefined {
    return logPlaceIn(this.at.cell, (key) => this.#get(key));
  }

  /** The rows after a key, or the first ones. */
  read(after: Key | undefined, limit: ScanLimit): PinnedPage | 'damaged' | 'closed' {
    if (!this.#isOpen) return 'closed';

    this.#usedMs = this.#world.clock.monotonicMs();
    const range: Range = { from: after === undefined ? this.at.from : keyAfter(after), to: this.at.to };
    const page = scanSlot(this.#slot, this.#snapshot, rowRange(itemPrefix, range), limit);
    if (page === 'damaged') return 'damaged';

    const rows: PinnedRow[] = [];
    const stagingKeys: Key[] = [];
    for (const { key, value } of page.rows) {
      const item = itemCodec.decode(value);
      if (item === undefined) return 'damaged';
      if (item.endsAtMs <= this.at.timeMs) continue;

      if (isStagingKey(key, levelFor.stagedCopies)) {
        stagingKeys.push(key.slice(itemPrefix.length));
        continue;
      }

      const expiresAtMs = item.expiresAtMs === noExpiry ? undefined : item.expiresAtMs;
      const hasExpiryRows = item.kind === 'hash' && item.collectionHeader.expiring !== undefined;
      rows.push({ key: key.slice(itemPrefix.length), kind: item.kind, value: item.value, expiresAtMs, hasExpiryRows });
    }

    reachFailpoint(this.#world.log, 'backup/3 a page is read');
    return { rows, stagingKeys, last: page.rows.at(-1)?.key.slice(itemPrefix.length), more: page.more };
  }

  /** The elements of a collection after one of them, or the first ones. */
  readElements(
    { key, kind, hasExpiryRows }: Pick<PinnedRow, 'key' | 'kind' | 'hasExpiryRows'>,
    after: Key | undefined,
    limit: ScanLimit,
  ): PinnedElements | 'damaged' | 'closed' {
    const page = this.readRows({ key, hasExpiryRows }, after, limit);
    if (typeof page === 'string') return page;

    const { home, last, more } = page;
    const elements: Field[] = [];

    for (const { name: row, value } of page.elements) {
      const element = elementIn(kind, row, value);
      const expiry = hasExpiryRows ? this.#get(elementPrefix + rowOf(home, expiryRowOf(row))) : undefined;
      if (expiry === 'damaged') return 'damaged';
      if (element === undefined) continue;

      if (expiry === undefined) elements.push(element);
      else if (expiryInRow(expiry) > this.at.timeMs) elements.push({ ...element, expiresAtMs: expiryInRow(expiry) });
    }

    return { elements, last, more };
  }

  /** The same as they are stored: each one has the name of its row. */
  readRows(
    { key, hasExpiryRows }: Pick<PinnedRow, 'key' | 'hasExpiryRows'>,
    after: Key | undefined,
    limit: ScanLimit,
  ): (PinnedElements & { readonly home: Key }) | 'damaged' | 'closed' {
    if (!this.#isOpen) return 'closed';

    this.#usedMs = this.#world.clock.monotonicMs();
    const homeRow = this.#get(homePrefix(this.at.cell) + key);
    if (homeRow === 'damaged') return 'damaged';

    const home = homeRow === undefined ? key : keyOfBytes(homeRow);
    const { from, to } = elementsOf(home, after);
    const range = rowRange(elementPrefix, { from, to: hasExpiryRows ? rowOf(home, expiryRowsFrom) : to });
    const page = scanSlot(this.#slot, this.#snapshot, range, limit);
    if (page === 'damaged') return 'damaged';

    const elements = page.rows.map(({ key, value }) => ({
      name: namesIn(key.slice(elementPrefix.length)).name,
      value,
    }));
    return { home, elements, last: elements.at(-1)?.name, more: page.more };
  }

  #get(key: Key): Bytes | undefined | 'damaged' {
    const page = scanSlot(this.#slot, this.#snapshot, { from: key, to: keyAfter(key) }, { rowsMax: 1, bytesMax: 0 });
    return page === 'damaged' ? page : page.rows[0]?.value;
  }

  close(): void {
    if (this.#isOpen) this.#snapshot.close();
    this.#isOpen = false;
  }
}

/** The pinned states of one peer: a limited number at a time, and unused ones are closed. */
export class PinnedSnapshots {
  readonly #world: World;
  readonly #open = new Set<PinnedSnapshot>();
  /** By the id that the backup has chosen. */
  readonly #pauses = new Map<string, VotePause>();
  /** Requests that wait for transactions to be decided. Each one returns false to be called again. */
  #waiting: (() => boolean)[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * Pins the state of the cell when everything that it has applied by now is in the engine. Only the leader can do
   * this, and only if it leads with the same ballot until the end: then the state contains everything that was
   * acknowledged before the request. `pauseId` also begins a `VotePause`.
   */
  pinnedSnapshot(replica: Replica | undefined, pauseId: string | undefined, then: (reply: PinReply) => void): void {
    const before = replica?.report();
    if (replica === undefined || before?.role !== 'leader') return then(refused('this peer does not lead the cell'));

    this.#tidy();
    if (this.#open.size + this.#waiting.length >= pinsMax || this.#pauses.size >= pinsMax) {
      return then(refused('too many backups read from this peer already'));
    }

    const { state } = replica.applier;
    if (pauseId !== undefined && state.level < levelFor.votePauses) return then(refused('the cell is being upgraded'));

    reachFailpoint(this.#world.log, 'backup/1 wished for');
    const pause = pauseId === undefined ? undefined : this.#pause(pauseId, replica);
    let timeMs: number | undefined;

    // A committed transaction is acknowledged before each of its cells has logged the outcome (TX-10).
    const attempt = (): boolean => {
      if (replica.report().role !== 'leader') then(refused(hasChanged));
      else if (pause !== undefined && this.#world.clock.monotonicMs() > pause.untilMs) then(refused(staysUndecided));
      // Writes that the previous leader acknowledged may be in the log without being known as chosen yet (CELL-8).
      else if (state.applied.index < replica.leadership!.adoptedEnd) return false;
      else if (!state.isDecidedUpTo((timeMs ??= state.timeMs))) return false;
      else if (pause !== undefined && !pause.beginIfQuiet()) return false;
      else this.#take(replica, before, then);
      return true;
    };

    if (!attempt()) this.#waiting.push(attempt);
  }

  /** Returns whether the cell has kept its leader, and has cast no vote since its pin. */
  endPause(id: string): boolean {
    const pause = this.#pauses.get(id);
    if (pause === undefined) return false;

    this.#pauses.delete(id);
    return pause.end() && this.#ledOn(pause.before, pause.replica.report());
  }

  #pause(id: string, replica: Replica): VotePause {
    const pause = new VotePause(replica, this.#world.clock.monotonicMs());
    this.#pauses.set(id, pause);
    return pause;
  }

  #take(replica: Replica, before: CellReport, then: (reply: PinReply) => void): void {
    replica.applier.checkpointer.demand((timeMs, index) => {
      const after = replica.report();
      if (!this.#ledOn(before, after)) return then(refused(hasChanged));

      const { cell, from, to, epoch } = after;
      const pinnedSnapshot = new PinnedSnapshot(
        { cell, from, to, epoch, index, timeMs },
        this.#world.storage.snapshot(),
        replica.applier.slot,
        this.#world,
      );
      this.#open.add(pinnedSnapshot);
      reachFailpoint(this.#world.log, 'backup/2 pinned');
      then({ kind: 'pinned', pinnedSnapshot });
    });
  }

  tick(): void {
    if (this.#waiting.length > 0) this.#waiting = this.#waiting.filter((attempt) => !attempt());
    if (this.#open.size + this.#pauses.size > 0) this.#tidy();
  }

  close(): void {
    for (const pinnedSnapshot of this.#open) pinnedSnapshot.close();
  }

  /** Whether no other member can have led in between. */
  #ledOn(before: CellReport, after: CellReport): boolean {
    const isSame = after.epoch === before.epoch && after.ballot.n === before.ballot.n;
    return after.role === 'leader' && isSame && after.hasLease;
  }

  #tidy(): void {
    const nowMs = this.#world.clock.monotonicMs();
    for (const [id, { beganMs }] of this.#pauses) if (nowMs - beganMs >= pinIdleMs) this.endPause(id);

    for (const pinnedSnapshot of this.#open) {
      if (pinnedSnapshot.isForgotten) pinnedSnapshot.close();
      if (!pinnedSnapshot.isOpen) this.#open.delete(pinnedSnapshot);
    }
  }
}

const staysUndecided = 'a transaction over several cells is not decided yet';
const hasChanged = 'the cell was changing its leader or its members';

function refused(reason: string): PinReply {
  return { kind: 'refused', reason };
}
