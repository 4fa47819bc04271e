import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskSpace } from '../../../base/index.ts';
import { diskSpaceOf, freeSpaceIn, writeFiller } from '../freeSpace.ts';
import { reserveBytesMax, reserveCheckMs, reserveShareMax } from '../limits.ts';

const reserveName = 'reserve';

/** The size of the engine's file, and how much of that is free pages, which later commits use first. */
export interface EngineSpace {
  readonly fileBytes: number;
  readonly freeBytes: number;
}

/**
 * Keeps space for deletes in a file, because a delete needs a record in the journal and copies of pages before it frees
 * anything. The file is removed when the disk is full. The peer is then *on its reserve* until the disk or the engine has
 * room again.
 */
export class DiskReserve {
  isInUse = false;
  readonly #folder: string;
  readonly #engine: () => EngineSpace;
  readonly #timer: NodeJS.Timeout;
  #isHeld: boolean | undefined;
  /** The disk was full, or had no room for the file, and has not had plenty of room since. */
  #isTight = false;
  #work: Promise<void> = Promise.resolve();
  #isChecking = false;

  constructor(folder: string, engine: () => EngineSpace) {
    this.#folder = folder;
    this.#engine = engine;
    this.#timer = setInterval(() => this.check(), reserveCheckMs).unref();
  }

  /** A write found no space. */
  release(): void {
    this.#enqueue(async () => {
      if (!(await this.#holdsFile())) return;
      this.isInUse = true;
      this.#isTight = true;
      await rm(this.#path, { force: true });
      this.#isHeld = false;
    });
  }

  /** Creates the file, or ends the use of the reserve, if there is room. Resolves when that is done. */
  check(): Promise<void> {
    if (this.#isChecking || this.#isHeld) return this.#work;
    this.#isChecking = true;
    return this.#enqueue(() => this.#check().finally(() => (this.#isChecking = false)));
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#work;
  }

  get #path(): string {
    return join(this.#folder, reserveName);
  }

  /** A step that fails, for example because too many files are open, is repeated by the next check or report. */
  #enqueue(step: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(step).catch(() => undefined);
    return this.#work;
  }

  async #holdsFile(): Promise<boolean> {
    this.#isHeld ??= (await stat(this.#path).catch(() => undefined)) !== undefined;
    return this.#isHeld;
  }

  async #check(): Promise<void> {
    if (await this.#holdsFile()) return;

    const disk = diskSpaceOf(this.#folder);
    const bytes = Math.min(reserveBytesMax, disk.totalBytes * reserveShareMax);
    // Deleting the keys of a smaller engine would free too little to matter.
    if (!this.#isTight && this.#engine().fileBytes < bytes / 2) return;

    this.#isTight = !(await this.#create(disk, bytes));
    const pagesMin = this.isInUse ? bytes / 2 : bytes / 4;
    this.isInUse = this.#isTight && (disk.freeBytes < bytes / 8 || this.#engine().freeBytes < pagesMin);
  }

  /** Creates the file if more than its size stays free. A quota may allow less than the file system reports. */
  async #create({ freeBytes }: DiskSpace, bytes: number): Promise<boolean> {
    if (freeBytes < 2.5 * bytes) return false;
    if (this.#isTight && !(await freeSpaceIn(this.#folder).isGiven(2 * bytes))) return false;
    this.#isHeld = await writeFiller(this.#path, bytes);
    return this.#isHeld;
  }
}
