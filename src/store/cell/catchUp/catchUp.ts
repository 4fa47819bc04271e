import { assert, copyBytes, encode, type Key, must, parse, type Range } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address, JournalPosition } from '../../../foundation/world/index.ts';
import { type CellRow, rangesInSlot, rowsInSlot, type SlotLayout, slotRow } from '../../state/index.ts';
import { type CellConfig, isWithin, rangeOfConfig } from '../cellConfig.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Entry } from '../consensus/entry.ts';
import { reachFailpoint } from '../failpoints.ts';
import { type CheckpointRow, checkpointKey, checkpointRow } from '../journalRecords.ts';
import { chunksInFlightMax, lonePullsMax, pullsMax, resendMs, tickMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { trimPositionRow } from '../storage/journalTrim.ts';
import type { ReplicaRows } from '../storage/replicaRows.ts';

/** The services of the replica that this class needs. */
export interface CatchUpHost {
  readonly cell: string;
  readonly config: CellConfig;
  /** The epoch of the state here; 0 if there is none. */
  readonly epoch: number;
  readonly chosen: number;
  readonly hasState: boolean;
  learn(first: number, entries: readonly Entry[]): void;
  /** A snapshot begins to arrive. Returns the mark to write if the disk has no state of the cell yet. */
  beginInstall(): CheckpointRow | undefined;
  /**
   * The rows here are about to be replaced: the replica neither answers nor votes until `installed`. Returns what to
   * write: the checkpoint of the snapshot, with this replica's promise if that still counts, and the position up to
   * which the journal is obsolete.
   */
  afterInstall(checkpoint: CheckpointRow): { readonly row: CheckpointRow; readonly needless: JournalPosition };
  commitInstalled(clear: readonly Range[], rows: readonly CellRow[], then: () => void): void;
  installed(checkpoint: CheckpointRow): void;
  /** Where the rows of the state are, according to the configuration here. */
  readonly rows: ReplicaRows;
}

interface Install {
  readonly source: Address;
  readonly transfer: number;
  readonly checkpoint: CheckpointRow;
  /** The slot into which its rows are written. */
  readonly slotLayout: SlotLayout;
  readonly ranges: readonly Range[];
  range: number;
  after: Key;
  /** When the unanswered pull was sent; undefined while pending commits delay the next one. */
  pulledMs: number | undefined;
  commits: number;
  isComplete: boolean;
}

/** Fetches chosen entries that this replica lacks, or a snapshot of the state, in chunks. */
export class CatchUp {
  readonly #context: ReplicaContext;
  readonly #acceptor: Pick<Acceptor, 'isSettled'>;
  readonly #host: CatchUpHost;
  #source: Address | undefined;
  #requestedMs: number | undefined;
  #waitsSinceMs = 0;
  #install: Install | undefined;
  #retries = 0;
  snapshotsInstalled = 0;

  constructor(context: ReplicaContext, acceptor: Pick<Acceptor, 'isSettled'>, host: CatchUpHost) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#host = host;
  }

  get isInstalling(): boolean {
    return this.#install !== undefined;
  }

  /** The configuration of the cell after the snapshot is installed. */
  get incoming(): CellConfig | undefined {
    return this.#install?.checkpoint.config;
  }

  /** Since when the requests of this replica have been unanswered. */
  get waitsSinceMs(): number | undefined {
    return this.#requestedMs === undefined ? undefined : this.#waitsSinceMs;
  }

  /**
   * Sends a request to the source, unless an answer is pending. Another source is tried soon: the first may be gone for
   * good, and a peer that announces news has it.
   */
  fetch(source: Address): void {
    if (this.#install !== undefined) return;

    const timeoutMs = source === this.#source ? resendMs : tickMs;
    if (this.#requestedMs !== undefined && this.#context.nowMs() - this.#requestedMs < timeoutMs) return;

    this.#source = source;
    if (this.#requestedMs === undefined) this.#waitsSinceMs = this.#context.nowMs();
    this.#requestedMs = this.#context.nowMs();

    const { chosen } = this.#host;
    this.#context.reply(source, { ...this.#header(), kind: 'fetch', chosen });
  }

  /** A leader has sent its log of the epoch, which is more than the request asked for. */
  answered(): void {
    this.#requestedMs = undefined;
  }

  onChosen(from: Address, { first, entries }: MessageOf<'chosen'>): void {
    if (this.#install !== undefined) return;

    this.#requestedMs = undefined;
    const known = this.#host.chosen;
    const skipped = known + 1 - first;
    if (skipped >= 0 && skipped < entries.length) this.#host.learn(known + 1, entries.slice(skipped));
    // There may be more: the next answer contains further entries, or the log of the ballot, or nothing.
    if (this.#host.chosen > known) this.fetch(from);
  }

  onSnapshot(from: Address, { transfer, checkpoint: bytes }: MessageOf<'snapshot'>): void {
    if (this.#install !== undefined) return;

    const parsed = parse(checkpointRow, copyBytes(bytes));
    if (!parsed.ok || (this.#host.hasState && parsed.value.index <= this.#host.chosen)) return;

    const checkpoint = parsed.value;
    // A snapshot from before a split that is known here. The upper part may have its own replica here, so wait for a
    // later snapshot from another source.
    const { epoch } = this.#host.config;
    if (!isWithin(checkpoint.config, this.#host.config) && checkpoint.config.epoch <= epoch) return;

    const slotLayout = this.#context.slotFor(checkpoint.config);
    if (slotLayout === undefined) return;

    this.#requestedMs = undefined;
    const ranges = this.#context.stateRanges(this.#host.cell, rangeOfConfig(checkpoint.config));
    const install = {
      source: from,
      transfer,
      checkpoint,
      slotLayout,
      ranges,
      range: 0,
      after: '',
      commits: 0,
    };
    this.#install = { ...install, pulledMs: undefined, isComplete: false };

    const mark = this.#host.beginInstall();
    const rows =
      mark === undefined ? [] : [{ key: checkpointKey(mark.config.cell), value: encode(checkpointRow, mark) }];

    // The snapshot is written beside the current state. An earlier one may have left incomplete rows there (CELL-16).
    this.#commit(this.#install, rangesInSlot(slotLayout, ranges), rows);
    this.#pull(this.#install);
    reachFailpoint(this.#context.world.log, 'snapshot/1 offered');
  }

  onRows(from: Address, message: MessageOf<'rows'>): void {
    const install = this.#install;
    if (install === undefined || install.source !== from || install.transfer !== message.transfer) return;
    if (message.range !== install.range || message.after !== install.after || install.pulledMs === undefined) return;

    install.pulledMs = undefined;
    const rows = message.rows.map(({ key, value }) => ({ key, value: copyBytes(value) }));
    if (rows.length > 0) this.#commit(install, [], rowsInSlot(install.slotLayout, rows));
    if (message.more && rows.length > 0) {
      install.after = must(rows.at(-1), 'there are rows').key;
    } else {
      install.range++;
      install.after = '';
    }

    reachFailpoint(this.#context.world.log, 'snapshot/2 rows came');
    this.#proceed(install);
  }

  /** The source closed the snapshot: start again, from any source that answers. */
  onExpired(from: Address, { transfer }: MessageOf<'expired'>): void {
    if (this.#install?.source !== from || this.#install.transfer !== transfer || this.#install.isComplete) return;
    this.#abandon(this.#install);
    this.fetch(from);
  }

  /** This replica knows all chosen entries up to this index: an older snapshot is not needed any more. */
  passed(chosen: number): void {
    const install = this.#install;
    if (install !== undefined && !install.isComplete && install.checkpoint.index <= chosen) this.#abandon(install);
  }

  /** Repeats unanswered requests. `other` is a source to try if the last one does not answer. */
  tick(other: Address | undefined): void {
    const now = this.#context.nowMs();
    const install = this.#install;
    if (install !== undefined) {
      if (install.pulledMs === undefined) this.#proceed(install);
      else if (now - install.pulledMs >= resendMs) this.#retry(install, other);
      return;
    }

    const source = other ?? this.#source;
    if (this.#requestedMs !== undefined && now - this.#requestedMs >= resendMs && source !== undefined)
      this.fetch(source);
  }

  /**
   * Tries another source soon. If there is none, repeats the request until the source must have closed the snapshot:
   * its address may belong to another peer by now, which has no copy and so never answers.
   */
  #retry(install: Install, other: Address | undefined): void {
    this.#retries++;
    const isAlone = other === undefined || other === install.source;
    if (this.#retries < (isAlone ? lonePullsMax : pullsMax)) return this.#pull(install);
    this.#abandon(install);
    this.fetch(other ?? install.source);
  }

  #abandon(install: Install): void {
    this.#install = undefined;
    this.#requestedMs = undefined;
    this.#context.world.storage.commit({ clear: rangesInSlot(install.slotLayout, install.ranges), rows: [] });
  }

  #proceed(install: Install): void {
    this.#retries = 0;
    if (install.range < install.ranges.length) {
      if (install.commits < chunksInFlightMax && install.pulledMs === undefined) this.#pull(install);
    } else if (install.commits === 0 && !install.isComplete && this.#acceptor.isSettled) {
      install.isComplete = true;
      this.#complete(install);
    }
  }

  #pull(install: Install): void {
    install.pulledMs = this.#context.nowMs();
    const { transfer, range, after } = install;
    this.#context.reply(install.source, { ...this.#header(), kind: 'pull', transfer, range, after });
  }

  #commit(install: Install, clear: readonly Range[], rows: readonly CellRow[]): void {
    install.commits++;
    const ticket = this.#context.world.storage.commit({ clear, rows });
    this.#context.whenCommitted(ticket, () => {
      install.commits--;
      if (this.#install === install) this.#proceed(install);
    });
  }

  /** Replaces the current state by the snapshot in one commit, so that a disk always has one of them whole. */
  #complete(install: Install): void {
    assert(install.range === install.ranges.length, 'CELL-16: a state is replaced by an incomplete snapshot');
    reachFailpoint(this.#context.world.log, 'snapshot/3 complete');

    const { rowSlots } = this.#context;
    const { slotLayout } = install;
    // Cells that this one has absorbed are removed in the same commit: a disk has either them or this cell.
    const displaced = this.#context.replacedBy(install.checkpoint.config);
    if (displaced === undefined) return this.#abandon(install);

    const { row, needless } = this.#host.afterInstall(install.checkpoint);
    const { cell } = row.config;
    const checkpoint = { key: checkpointKey(cell), value: encode(checkpointRow, row) };
    const rows: CellRow[] = [
      checkpoint,
      trimPositionRow(cell, needless, this.#context.world.storage),
      slotRow(cell, slotLayout),
    ];
    const clear = [...this.#host.rows.on(rowSlots.active)];

    for (const replica of displaced) {
      replica.close();
      const { clear: ranges, rows: marks } = replica.applier.rows.rowsForRemoval();
      clear.push(...ranges);
      rows.push(...marks);
    }

    this.#host.commitInstalled(clear, rows, () => {
      this.#install = undefined;
      this.snapshotsInstalled++;
      rowSlots.change(slotLayout);
      for (const replica of displaced) this.#context.absorbed(replica);
      this.#host.installed(row);
      reachFailpoint(this.#context.world.log, 'snapshot/4 in place');
      this.fetch(install.source);
    });
  }

  #header(): { cell: string; epoch: number; from: PeerId } {
    const { cell, epoch } = this.#host;
    return { cell, epoch, from: this.#context.self };
  }
}
