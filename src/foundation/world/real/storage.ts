import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Bytes, failure, type Key, type Range, type Result, success } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import { syncPathSync } from '../../disk/index.ts';
import type {
  Batch,
  DiskReport,
  JournalPosition,
  Recovery,
  ReportingDisk,
  Scan,
  ScanLimit,
  Snapshot,
  Storage,
} from '../index.ts';
import { Committer } from './committer.ts';
import { DiskReserve, type EngineSpace } from './disk/diskReserve.ts';
import { type DiskFiles, platformFiles } from './diskFiles.ts';
import { EngineView, engineMissing, openDatabase, usedBytesOf } from './engine.ts';
import { freeSpaceIn } from './freeSpace.ts';
import { Journal } from './journal/journal.ts';
import type { Database } from './rowTree.ts';

/** The disk of a peer in the real world: the journal in `journal/`, the engine in `state/`. */
export class RealStorage implements Storage, ReportingDisk {
  readonly #journal: Journal;
  readonly #writer: Database;
  readonly #reader: Database;
  readonly #stateFile: string;
  readonly #committer: Committer;
  readonly #reserve: DiskReserve;
  #view: EngineView;
  #reports: Ref<DiskReport> | undefined;
  /** Reports from the time before `listen` was called. */
  #unheard: DiskReport[] = [];

  private constructor(journal: Journal, stateFolder: string, report: (report: DiskReport) => void) {
    this.#journal = journal;
    this.#stateFile = join(stateFolder, 'data.mdb');
    this.#writer = openDatabase(stateFolder);
    this.#reader = openDatabase(stateFolder);
    this.#reserve = new DiskReserve(stateFolder, () => this.#engineSpace());

    const space = freeSpaceIn(stateFolder, () => this.freePageBytes);
    this.#committer = new Committer(this.#writer, this.#reader, space, report);
    this.#view = EngineView.latest(this.#reader);
  }

  /**
   * Opens the journal and the engine, and creates what is missing. A failure says what happened. `salt` is a number of
   * this disk. A test can pass its own `files`.
   */
  static async open(folder: string, salt: number, files?: DiskFiles): Promise<Result<RealStorage, string>> {
    let storage: RealStorage | undefined;
    const report = (what: DiskReport): void => storage?.report(what);
    try {
      const journal = await Journal.open(files ?? (await platformFiles(join(folder, 'journal'))), salt, report);
      const stateFolder = join(folder, 'state');
      // The engine is created before the first record is written. A new one would forget what this peer has promised.
      if (journal.end > 0 && !existsSync(join(stateFolder, 'data.mdb'))) {
        await journal.close();
        return failure(engineMissing(folder));
      }

      storage = new RealStorage(journal, stateFolder, report);
      for (const made of [stateFolder, folder]) syncPathSync(made);
      return success(storage);
    } catch (error) {
      return failure(`${folder} cannot be opened: ${(error as Error).message}`);
    }
  }

  /** How long the disk takes for a sync, in milliseconds. */
  get syncMs(): number {
    return this.#journal.syncTime.ms;
  }

  /** @internal How long the current sync has taken so far. */
  get pendingSyncMs(): number {
    return this.#journal.syncTime.pendingMs;
  }

  /** @internal The space within the engine's file that holds no rows. */
  get freePageBytes(): number {
    return this.#engineSpace().freeBytes;
  }

  #engineSpace(): EngineSpace {
    const fileBytes = statSync(this.#stateFile).size;
    return { fileBytes, freeBytes: Math.max(0, fileBytes - usedBytesOf(this.#reader)) };
  }

  get isOnReserve(): boolean {
    return this.#reserve.isInUse;
  }

  get end(): JournalPosition {
    return this.#journal.end;
  }

  get waitingBytes(): number {
    return this.#journal.waitingBytes;
  }

  append(record: Bytes): JournalPosition {
    return this.#journal.append(record);
  }

  trim(upTo: JournalPosition): void {
    this.#journal.trim(upTo);
  }

  recover(): Recovery {
    return this.#journal.recover();
  }

  get(key: Key): Bytes | undefined | 'damaged' {
    return this.#view.get(key);
  }

  scan(range: Range, limit: ScanLimit): Scan | 'damaged' {
    return this.#view.scan(range, limit);
  }

  scanDown(range: Range, limit: ScanLimit): Scan | 'damaged' {
    return this.#view.scanDown(range, limit);
  }

  commit(batch: Batch): number {
    return this.#committer.commit(batch);
  }

  /** A separate view of the state that `get` reads. Later commits do not change it. */
  snapshot(): Snapshot {
    return this.#view.share();
  }

  sizeBytes(): { readonly journalBytes: number; readonly engineBytes: number } {
    return { journalBytes: this.#journal.sizeBytes, engineBytes: statSync(this.#stateFile).size };
  }

  listen(reports: Ref<DiskReport>): void {
    this.#reports = reports;
    for (const report of this.#unheard.splice(0)) reports.tell(report);
  }

  reveal(): void {
    this.#view.close();
    this.#view = EngineView.latest(this.#reader);
    this.#committer.resume();
  }

  report(report: DiskReport): void {
    if (report.kind === 'full') this.#reserve.release();
    if (this.#reports === undefined) this.#unheard.push(report);
    else this.#reports.tell(report);
  }

  async close(): Promise<void> {
    await this.#reserve.close();
    await this.#journal.close();
    await this.#committer.close();
    this.#view.close();
    await this.#reader.close();
    await this.#writer.close();
  }
}
