import { type Bytes, keyAfter, must, parse, type Range } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address, Snapshot } from '../../../foundation/world/index.ts';
import { type SlotLayout, scanSlot } from '../../state/index.ts';
import { isMember, rangeOfConfig } from '../cellConfig.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { type CheckpointRow, checkpointKey, checkpointRow } from '../journalRecords.ts';
import {
  chunkBytesMax,
  chunkRowsMax,
  snapshotIdleMs,
  snapshotsMax,
  spareChunkBytes,
  spareRestMsMax,
  spareRestTimes,
} from '../limits.ts';
import { hasEnoughMembers } from '../placement/spareCopies.ts';
import type { ReplicaContext } from '../replicaContext.ts';

interface Transfer {
  readonly id: number;
  readonly snapshot: Snapshot;
  readonly checkpoint: CheckpointRow;
  readonly bytes: Bytes;
  readonly ranges: readonly Range[];
  readonly slot: SlotLayout;
  usedMs: number;
  isPulled: boolean;
  /** When the last rows were sent. */
  sentMs: number;
  /** A request that is answered later, to leave time for callers. */
  rest: { readonly to: Address; readonly pull: MessageOf<'pull'>; readonly untilMs: number } | undefined;
}

/**
 * Sends others the chosen entries that they lack, or a snapshot of the state if the log does not have them any more.
 */
export class CatchUpServer {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #transfers = new Map<PeerId, Transfer>();
  /** The peers that receive entries, and their chosen index at the last request. */
  readonly #followers = new Map<PeerId, { readonly chosen: number; readonly requestedMs: number }>();
  /**
   * Transfer ids begin at the end of the journal, so they are higher than before a restart: a peer that still pulls an
   * old snapshot must not get rows of another state.
   */
  #nextTransfer: number;
  /**
   * A damaged row was found that this replica does not need now. It offers no snapshots for a while, and others will.
   * Discarding its own copy might leave the cell without a majority.
   */
  #silentUntilMs = Number.NEGATIVE_INFINITY;
  /** Peers whose copy took longer than the log after it was kept. Their next one does not rest. */
  readonly #lagging = new Set<PeerId>();
  snapshotsSent = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#nextTransfer = context.world.storage.end + 1;
  }

  /**
   * The lowest index up to which a peer has the log, or will have when its snapshot is installed. Entries after it will
   * be requested.
   */
  get pinnedIndex(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { checkpoint } of this.#transfers.values()) lowest = Math.min(lowest, checkpoint.index);
    for (const { chosen } of this.#followers.values()) lowest = Math.min(lowest, chosen);
    return lowest;
  }

  /**
   * Answers a peer that has everything up to `chosen`, or nothing at all if its epoch is 0. False if the peer has to
   * wait for its turn.
   */
  send(to: Address, peer: PeerId, epoch: number, chosen: number): boolean {
    const { log, chosen: upTo } = this.#acceptor;
    if (epoch === 0 || chosen + 1 < log.first) return this.#offer(to, peer);

    this.#end(peer);
    this.#lagging.delete(peer);

    const entries = chosen >= upTo ? [] : log.slice(chosen + 1, upTo, chunkBytesMax);
    if (chosen + entries.length >= upTo) this.#followers.delete(peer);
    // A peer that repeats the same request makes no progress, and the log is not kept for it: its disk may be full for
    // hours.
    else if (this.#followers.get(peer)?.chosen !== chosen)
      this.#followers.set(peer, { chosen, requestedMs: this.#context.nowMs() });

    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'chosen', first: chosen + 1, entries });
    return true;
  }

  /** A peer has everything up to `chosen`: a snapshot of that index is installed, or not needed any more. */
  onProgress(peer: PeerId, chosen: number): void {
    if ((this.#transfers.get(peer)?.checkpoint.index ?? Number.POSITIVE_INFINITY) <= chosen) this.#end(peer);
  }

  onPull(to: Address, pull: MessageOf<'pull'>): void {
    const transfer = this.#timelyTransfer(pull.from);
    if (transfer === undefined || transfer.id !== pull.transfer || transfer.ranges[pull.range] === undefined) {
      this.#context.reply(to, { ...this.#acceptor.header(), kind: 'expired', transfer: pull.transfer });
      return;
    }

    const now = this.#context.nowMs();
    transfer.usedMs = now;
    transfer.isPulled = true;
    if (transfer.rest !== undefined) return;

    // A copy that no one waits for takes a part of the time only, however long a chunk takes here and at the receiver.
    const restMs = this.#isSpare(pull.from) ? Math.min((now - transfer.sentMs) * spareRestTimes, spareRestMsMax) : 0;
    if (restMs === 0) this.#sendRows(to, pull, transfer);
    else transfer.rest = { to, pull, untilMs: now + restMs };
  }

  #sendRows(to: Address, { from, range: number, after }: MessageOf<'pull'>, transfer: Transfer): void {
    const { id } = transfer;
    const range = must(transfer.ranges[number], 'the request was checked');
    const rest = after === '' ? range : { from: keyAfter(after), to: range.to };
    const limit = { rowsMax: chunkRowsMax, bytesMax: this.#isSpare(from) ? spareChunkBytes : chunkBytesMax };
    const page = scanSlot(transfer.slot, transfer.snapshot, rest, limit);

    if (page === 'damaged') {
      this.#end(from);
      this.#silentUntilMs = this.#context.nowMs() + snapshotIdleMs;
      this.#context.reply(to, { ...this.#acceptor.header(), kind: 'expired', transfer: id });
      return;
    }

    transfer.sentMs = this.#context.nowMs();
    const { rows, more } = page;
    this.#context.reply(to, {
      ...this.#acceptor.header(),
      kind: 'rows',
      transfer: id,
      range: number,
      after,
      rows,
      more,
    });
  }

  /** Whether the cell has all the copies that it needs without the one of this peer, so that it is in no hurry. */
  #isSpare(peer: PeerId): boolean {
    const { config } = this.#acceptor;
    return !isMember(config, peer) && !this.#lagging.has(peer) && hasEnoughMembers(config, this.#context.view());
  }

  /** The snapshot that a peer is fetching, unless the log after it has been trimmed meanwhile. */
  #timelyTransfer(peer: PeerId): Transfer | undefined {
    const transfer = this.#transfers.get(peer);
    if (transfer === undefined || !this.#isLate(transfer)) return transfer;

    const text = () =>
      `cell ${this.#acceptor.config.cell}: more was written than memory holds while ${peer} fetched a copy, which begins anew; ` +
      'if that goes on, split the cell';
    this.#context.world.log.note('warn', 'cell', text);
    this.#lagging.add(peer);
    this.#end(peer);
    return undefined;
  }

  /** Closes snapshots that are not pulled any more, and stops keeping the log for peers that stopped asking. */
  tick(): void {
    const now = this.#context.nowMs();
    for (const [peer, transfer] of this.#transfers) {
      const { rest, usedMs } = transfer;
      if (rest !== undefined && now >= rest.untilMs) {
        transfer.rest = undefined;
        this.#sendRows(rest.to, rest.pull, transfer);
      } else if (now - usedMs >= snapshotIdleMs) this.#end(peer);
    }
    for (const [peer, { requestedMs }] of this.#followers)
      if (now - requestedMs >= snapshotIdleMs) this.#followers.delete(peer);
  }

  close(): void {
    for (const peer of [...this.#transfers.keys()]) this.#end(peer);
    this.#followers.clear();
  }

  #offer(to: Address, peer: PeerId): boolean {
    let transfer = this.#transfers.get(peer);
    // Repeats an offer that may have been lost. If the log after the snapshot is gone, a new one is needed.
    if (transfer !== undefined && this.#isOutdated(transfer)) {
      this.#end(peer);
      transfer = undefined;
    }

    if (transfer === undefined && this.#mayOpen) {
      if (!this.#context.snapshotLimiter.begin(peer)) return false;
      transfer = this.#open(peer);
      if (transfer === undefined) this.#context.snapshotLimiter.end(peer);
    }

    if (transfer === undefined) return true;

    const { id, bytes } = transfer;
    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'snapshot', transfer: id, checkpoint: bytes });
    return true;
  }

  get #mayOpen(): boolean {
    return this.#transfers.size < snapshotsMax && this.#context.nowMs() >= this.#silentUntilMs;
  }

  /** The log after it is gone, or the peer never pulled it, perhaps because it is from an epoch with another range. */
  #isOutdated(transfer: Transfer): boolean {
    return this.#isLate(transfer) || (!transfer.isPulled && transfer.checkpoint.config.epoch < this.#acceptor.epoch);
  }

  /** Whether the log after the snapshot is gone. */
  #isLate({ checkpoint }: Transfer): boolean {
    return checkpoint.index + 1 < this.#acceptor.log.first;
  }

  #open(peer: PeerId): Transfer | undefined {
    const snapshot = this.#context.world.storage.snapshot();
    const { cell } = this.#acceptor.config;
    const rowKey = checkpointKey(cell);
    const page = snapshot.scan({ from: rowKey, to: keyAfter(rowKey) }, { rowsMax: 1, bytesMax: chunkBytesMax });
    const row = page === 'damaged' ? undefined : page.rows[0];
    const parsed = row === undefined ? undefined : parse(checkpointRow, row.value);

    if (!parsed?.ok || parsed.value.status !== 'whole') {
      snapshot.close();
      return undefined;
    }

    const checkpoint = parsed.value;
    const ranges = this.#context.stateRanges(cell, rangeOfConfig(checkpoint.config));
    const bytes = must(row, 'a row was parsed').value;

    // A commit that changes the slot ends all transfers, so the current slot holds the rows of the snapshot.
    const slot = this.#context.rowSlots.active;
    const content = { snapshot, checkpoint, bytes, ranges, slot };
    const now = this.#context.nowMs();
    const progress = { usedMs: now, sentMs: now, isPulled: false, rest: undefined };
    const transfer: Transfer = { id: this.#nextTransfer++, ...content, ...progress };
    this.#transfers.set(peer, transfer);
    this.snapshotsSent++;
    return transfer;
  }

  #end(peer: PeerId): void {
    const transfer = this.#transfers.get(peer);
    if (transfer === undefined) return;
    transfer.snapshot.close();
    this.#transfers.delete(peer);
    this.#context.snapshotLimiter.end(peer);
  }
}
