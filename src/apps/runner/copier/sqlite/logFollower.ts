import { fstatSync } from 'node:fs';
import { monotonicMs } from '../clock.ts';
import type { FileTree } from '../fileTree.ts';
import { busyLogMs, partBytes } from '../limits.ts';
import type { Range } from '../messages.ts';
import {
  commitsAfter,
  hasForeignFrameAfter,
  hasLastFrame,
  hasPrefix,
  isNextGeneration,
  type LogEnd,
  logStartOf,
} from './writeAheadLog.ts';

/** The offsets of pages within their parts, by the index of the part. */
type PagesByPart = Map<number, Set<number>>;

/**
 * Tracks which pages of a database its checkpoints may write, by reading its write-ahead log without a lock. A
 * generation of the log lasts until SQLite starts it again.
 */
export class LogFollower {
  readonly #tree: FileTree;
  readonly #path: string;
  /** The pages in this generation, and those of earlier ones that have not been read from the database since. */
  #logged: PagesByPart = new Map();
  readonly #stale: PagesByPart = new Map();
  #databaseBytes: number;
  #hasDatabaseShrunk = false;
  #logBytes = 0;
  #hasLogShrunk = false;
  #committedMs = monotonicMs();
  #hasGap = false;
  /** The end of the last commit. Its `header` is the same object throughout a generation. */
  end: LogEnd;

  constructor(tree: FileTree, path: string, start: LogEnd, databaseBytes: number) {
    this.#tree = tree;
    this.#path = path;
    this.#databaseBytes = databaseBytes;
    this.end = start;
  }

  get isBusy(): boolean {
    return monotonicMs() - this.#committedMs < busyLogMs;
  }

  /** The parts that must be read again, because the log no longer has their pages. */
  get staleParts(): number[] {
    return [...this.#stale.keys()];
  }

  /** Reads new commits. Returns false, from then on, if it may have missed one. */
  poll(): boolean {
    this.#hasGap ||= !this.#tree.read(this.#path, (descriptor) => this.#follow(descriptor));
    return !this.#hasGap;
  }

  /** Returns the ranges within a part that may have changed since it was last read. */
  changesIn(part: number): Range[] {
    const offsets = new Set([...(this.#stale.get(part) ?? []), ...(this.#logged.get(part) ?? [])]);
    return [...offsets].map((offset) => [offset, offset + this.end.header.pageBytes]);
  }

  /** Called after a part was read within this generation. */
  markRead(part: number): void {
    this.#stale.delete(part);
  }

  #follow(descriptor: number): boolean {
    this.#readCommits(descriptor);
    if (hasPrefix(descriptor, this.end)) return true;

    const next = logStartOf(descriptor);
    if (next === undefined || !isNextGeneration(this.end, next)) return false;

    // The next generation overwrites the file from its start, so the last frames of this one stay for a while.
    this.#readCommits(descriptor);
    if (!this.#isAtEndOfGeneration(descriptor) || this.#hasDatabaseShrunk) return false;

    for (const [part, offsets] of this.#logged) for (const offset of offsets) addPage(this.#stale, part, offset);
    this.#logged = new Map();
    this.end = next;

    return this.#follow(descriptor);
  }

  /** `journal_size_limit` cuts off frames, so the end of a file that has ever shrunk proves nothing. */
  #isAtEndOfGeneration(descriptor: number): boolean {
    const isAtEndOfFile = this.end.offset === this.#logBytes && !this.#hasLogShrunk;
    return (isAtEndOfFile || hasForeignFrameAfter(descriptor, this.end)) && hasLastFrame(descriptor, this.end);
  }

  #readCommits(descriptor: number): void {
    const { size } = fstatSync(descriptor);
    this.#hasLogShrunk ||= size < this.#logBytes;
    this.#logBytes = size;

    for (const { end, pages, databaseBytes } of commitsAfter(descriptor, this.end)) {
      for (const page of pages) {
        const offset = (page - 1) * end.header.pageBytes;
        addPage(this.#logged, Math.floor(offset / partBytes), offset % partBytes);
      }

      // Cutting the database changes pages that are in no frame.
      this.#hasDatabaseShrunk ||= databaseBytes < this.#databaseBytes;
      this.#databaseBytes = databaseBytes;
      this.#committedMs = monotonicMs();
      this.end = end;
    }
  }
}

function addPage(pages: PagesByPart, part: number, offset: number): void {
  pages.set(part, (pages.get(part) ?? new Set<number>()).add(offset));
}
