import { keyAfter, type Range } from '../../base/index.ts';
import type { Batch, DiskReport } from '../index.ts';
import { Pacer } from './disk/pacer.ts';
import { checkBatch, EngineView, sealRow } from './engine.ts';
import { type FreeSpace, isDiskFullError } from './freeSpace.ts';
import { commitSliceRows, diskRetryMs } from './limits.ts';
import { type Database, putRow, removeRow } from './rowTree.ts';

interface Commit {
  readonly ticket: number;
  readonly batch: Batch;
}

/** The engine's error for a batch. `commitError` rejects later with the reason. */
interface CommitError extends Error {
  readonly commitError?: Promise<never>;
}

/**
 * Space that must stay free on top of what a batch needs: the engine rewrites whole pages, and others write at the same
 * time.
 */
const spareBytes = 1024 * 1024;
/** By how many times its size a batch may enlarge the engine. On a full disk it is tried as soon as it could fit. */
const growth = 4;
const growthOnFullDisk = 1.25;

/**
 * Writes batches to the engine, one after the other. It has its own database handle: a long batch is written in slices
 * with other turns in between, and reads through the same handle would see it half done.
 */
export class Committer {
  readonly #writer: Database;
  readonly #reader: Database;
  readonly #space: FreeSpace;
  readonly #report: (report: DiskReport) => void;
  readonly #queue: Commit[] = [];
  readonly #pacer = new Pacer();
  #lastTicket = 0;
  /** The batch that is being written, until it is reported. */
  #running: Promise<void> | undefined;
  #isFull = false;
  #isClosed = false;

  constructor(writer: Database, reader: Database, space: FreeSpace, report: (report: DiskReport) => void) {
    this.#space = space;
    this.#writer = writer;
    this.#reader = reader;
    this.#report = report;
  }

  commit(batch: Batch): number {
    checkBatch(batch);
    this.#queue.push({ ticket: ++this.#lastTicket, batch });
    this.#next();
    return this.#lastTicket;
  }

  /** Called when the last batch is visible to reads. Starts the next one. */
  resume(): void {
    this.#running = undefined;
    this.#next();
  }

  /** Waits for the running batch and starts no other. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#queue.length = 0;
    await this.#running;
  }

  #next(): void {
    if (this.#running !== undefined || this.#isClosed) return;
    const commit = this.#queue.shift();
    if (commit !== undefined) this.#running = this.#run(commit);
  }

  async #run({ ticket, batch }: Commit): Promise<void> {
    while (!(await this.#attempt(batch))) {
      if (!this.#isClosed) await this.#waitForSpace();
      if (this.#isClosed) return;
    }
    if (this.#isFull) this.#report({ kind: 'resumed' });
    this.#isFull = false;
    this.#report({ kind: 'committed', ticket });
  }

  async #waitForSpace(): Promise<void> {
    if (!this.#isFull) this.#report({ kind: 'full', reason: 'there is no space for the engine' });
    this.#isFull = true;
    await new Promise((resolve) => setTimeout(resolve, diskRetryMs));
  }

  /**
   * Tries to write a batch. Returns false if it failed and can be retried; a failed batch changed nothing. The engine
   * handles a full disk badly and prints errors, so free space is checked first. It also reports a full disk with
   * several errors, some of which can mean a broken disk: a second check of the free space distinguishes the two.
   */
  async #attempt(batch: Batch): Promise<boolean> {
    if (!(await this.#hasSpace(batch, this.#isFull))) return false;
    try {
      await this.#writer.childTransaction(() => this.#write(batch));
      return true;
    } catch (error) {
      // Always caught: an unhandled rejection would end the process.
      const cause = await (error as CommitError).commitError?.catch((reason: Error) => reason);
      if (isDiskFullError(cause ?? error) || !(await this.#hasSpace(batch, true))) return false;
      this.#isClosed = true;
      this.#report({ kind: 'failed', reason: `the engine: ${(cause ?? (error as Error)).message}` });
      return false;
    }
  }

  /** Checks whether there is space for a batch. In doubt it writes test data, which costs as much as the commit. */
  async #hasSpace(batch: Batch, isDoubtful: boolean): Promise<boolean> {
    const bytes = sizeOf(batch) * (this.#isFull ? growthOnFullDisk : growth) + spareBytes;
    return (await this.#space.isFree(bytes)) && (!isDoubtful || (await this.#space.isGiven(bytes)));
  }

  /** Runs within a transaction, where writes take effect at once. */
  async #write({ clear, rows }: Batch): Promise<void> {
    if (clear.length > 0) await this.#clear(clear);
    for (let at = 0; at < rows.length; at += commitSliceRows) {
      if (at > 0) await this.#pacer.yield();
      const end = Math.min(rows.length, at + commitSliceRows);
      for (let i = at; i < end; i++) this.#put(rows[i]!);
    }
  }

  async #clear(ranges: readonly Range[]): Promise<void> {
    const view = EngineView.latest(this.#reader);
    let sliceRows = 0;
    for (const { from, to } of ranges) {
      let next: string | undefined = from;
      while (next !== undefined) {
        const keys = view.keys({ from: next, to }, commitSliceRows);
        for (const key of keys) removeRow(this.#writer, key);
        next = keys.length < commitSliceRows ? undefined : keyAfter(keys.at(-1)!);
        sliceRows += keys.length;
        if (sliceRows < commitSliceRows) continue;

        sliceRows = 0;
        await this.#pacer.yield();
      }
    }
    view.close();
  }

  #put({ key, value }: Batch['rows'][number]): void {
    if (value === undefined) removeRow(this.#writer, key);
    else putRow(this.#writer, key, sealRow(value));
  }
}

function sizeOf(batch: Batch): number {
  return batch.rows.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
}
