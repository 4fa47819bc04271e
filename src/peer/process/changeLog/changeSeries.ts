import { appendFile, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { changesPart, nextSequence, type SnapshotLabel } from '../../../management/backup/index.ts';
import type { SnapshotStore } from '../../../management/backup/repository/index.ts';
import { type ChangeChunk, LogProgress, lastTimeUpTo, type RangeProgress } from '../../../store/state/index.ts';
import { frameOfChunk, pieceNameOf } from '../../backupFiles/index.ts';
import { seriesBytesMax, seriesPiecesMax } from './limits.ts';

export interface ChangeSeriesInit {
  readonly folder: string;
  readonly system: string;
  readonly chain: number;
  /** Where it begins. */
  readonly progress: readonly RangeProgress[];
  /** Throws unless the disk has room for that many bytes. */
  requireRoom(bytes: number): Promise<void>;
}

/**
 * Some hours of the change log, on the disk of the manager. Each snapshot has all its pieces. restic uploads only the new
 * one, and a pruning leaves one snapshot of the series.
 */
export class ChangeSeries {
  readonly chain: number;
  readonly progress: LogProgress;
  /** The closed version of its last snapshot, or of its beginning. */
  savedVersion: number;
  /** The open piece changes a key. */
  hasChanges = false;
  readonly #init: ChangeSeriesInit;
  readonly #fromMs: number;
  #last: SnapshotLabel | undefined;
  #pieces = 0;
  #bytes = 0;

  private constructor(init: ChangeSeriesInit) {
    this.#init = init;
    this.chain = init.chain;
    this.progress = new LogProgress(init.progress);
    this.savedVersion = this.progress.closedVersion;
    this.#fromMs = lastTimeUpTo(this.savedVersion);
  }

  static async begin(init: ChangeSeriesInit): Promise<ChangeSeries> {
    await rm(init.folder, { recursive: true, force: true });
    await mkdir(init.folder, { recursive: true, mode: 0o700 });
    return new ChangeSeries(init);
  }

  get isFull(): boolean {
    return this.#bytes >= seriesBytesMax || this.#pieces >= seriesPiecesMax;
  }

  /** Appends to the open piece. After a failure the series has a gap, and must be given up. */
  async add(chunk: ChangeChunk): Promise<void> {
    const frame = frameOfChunk(chunk);
    await this.#init.requireRoom(frame.length);
    await appendFile(join(this.#init.folder, pieceNameOf(this.#pieces + 1)), frame);

    this.#bytes += frame.length;
    this.hasChanges ||= chunk.hasChanges;
  }

  /** Ends the open piece, and makes a snapshot whose sequence number is above `baseSequence`. */
  async upload(repository: SnapshotStore, baseSequence: number): Promise<void> {
    const { system, chain, folder } = this.#init;
    const { closedVersion } = this.progress;
    const earlier = this.#last === undefined ? (await repository.list()).snapshots : [this.#last];

    // The number stays used after a failure, because the snapshot may exist all the same.
    const sequence = Math.max(nextSequence(earlier, Date.now()), baseSequence + 1);
    const { seriesSequence = sequence } = this.#last ?? {};
    const times = { fromMs: this.#fromMs, toMs: lastTimeUpTo(closedVersion) };
    const place = { series: String(seriesSequence), sequence, seriesSequence, chain, pieces: this.#pieces + 1 };
    this.#last = { ...changesPart, system, ...place, ...times, bytes: this.#bytes };

    await repository.save(this.#last, folder);
    this.#pieces++;
    this.savedVersion = closedVersion;
    this.hasChanges = false;
  }
}
