import { closeSync, fstatSync } from 'node:fs';
import { type FileTree, type Found, fileOf } from './fileTree.ts';
import { fileClockMs, scanShareMax, unstableReadsMax } from './limits.ts';
import type { Link } from './messages.ts';
import { RemoteCopy } from './remoteCopy.ts';
import { companionSuffixes, hasSqliteLog, isSqlite, SqliteFile } from './sqliteFile.ts';

/** The result of a round. `isComplete`: the copy has all that was written before the round began. */
export interface Round {
  readonly isComplete: boolean;
  /** A file was skipped in several rounds, so the copy is outdated. */
  readonly isStuck: boolean;
  readonly bytes: number;
  /** A file that cannot be read, or cannot be read consistently; empty: none. */
  readonly problem: string;
}

/** Keeps one copy of a folder up to date. */
export class Sender {
  readonly #tree: FileTree;
  readonly #copy: RemoteCopy;
  readonly #databases = new Map<string, SqliteFile>();
  /** The number of rounds in a row in which each of these files changed while it was read. */
  #unstable = new Map<string, number>();
  #scanDueMs = 0;
  #bytes = 0;
  #unreadable = '';

  constructor(tree: FileTree, link: Link) {
    this.#tree = tree;
    this.#copy = new RemoteCopy(link);
  }

  /** Sends one update. Databases come first, so that the files to which their rows refer are in it too. */
  round(mustScan: boolean): Round {
    const wallMs = Date.now();
    const skipped = [...this.#databases].flatMap(([path, database]) => (database.update() ? [] : [path]));
    const isScanDue = mustScan || skipped.length > 0 || performance.now() >= this.#scanDueMs;
    if (isScanDue) this.#sendTree(skipped);
    this.#copy.commit(wallMs);
    this.#unstable = new Map(skipped.map((path) => [path, (this.#unstable.get(path) ?? 0) + 1]));

    const stuck = skipped.find((path) => this.#unstable.get(path)! > unstableReadsMax);
    const problem = stuck === undefined ? this.#unreadable : `${textOf(stuck)} is locked and changes all the time`;
    return { isComplete: isScanDue && skipped.length === 0, isStuck: stuck !== undefined, bytes: this.#bytes, problem };
  }

  /** Adds the files that it could not send to `skipped`. */
  #sendTree(skipped: string[]): void {
    const copy = this.#copy;
    const beganMs = performance.now();
    this.#unreadable = '';

    const found = this.#tree.scan(this.#onUnreadable);
    this.#scanDueMs = beganMs + (performance.now() - beganMs) / scanShareMax;
    for (const [path, database] of this.#databases)
      if (found.get(path)?.entry.type !== 'file' && this.#databases.delete(path)) database.close();
    this.#bytes = 0;

    // A database comes before its companions, and a folder before its content.
    for (const [path, one] of [...found].sort(([a], [b]) => a.length - b.length)) {
      this.#bytes += one.entry.type === 'file' ? one.entry.size : 0;
      if (this.#databases.has(path) || (one.entry.type === 'file' && this.#isCompanion(path))) continue;
      const hasLog = companionSuffixes.some((suffix) => found.has(path + suffix)) && hasSqliteLog(this.#tree, path);
      if (!this.#sendEntry(path, one, hasLog)) skipped.push(path);
    }

    // A file that was skipped may be the new name of one that is gone.
    if (skipped.some((path) => found.has(path) && !copy.known.has(path))) return;

    for (const path of [...copy.known.keys()]) {
      if (found.has(path) || this.#isCompanion(path)) continue;
      copy.remove(path);
      copy.end(true);
    }
  }

  #isCompanion(path: string): boolean {
    return companionSuffixes.some(
      (suffix) => path.endsWith(suffix) && this.#databases.has(path.slice(0, -suffix.length)),
    );
  }

  readonly #onUnreadable = (path: string): void => {
    this.#unreadable = `${textOf(path)} cannot be read`;
  };

  /** Returns false if it must be tried again. */
  #sendEntry(path: string, { entry, stamp }: Found, hasLog: boolean): boolean {
    const copy = this.#copy;
    const known = copy.known.get(path);
    if (known?.stamp === stamp && !hasLog) return true;

    if (known?.entry.type !== entry.type) copy.remove(path);
    if (entry.type !== 'file') copy.put(path, { entry, stamp });
    copy.end(true);
    if (entry.type !== 'file') return true;

    const descriptor = this.#tree.open(path, this.#onUnreadable);
    if (descriptor === undefined) return true;

    try {
      if (!hasLog && !isSqlite(descriptor)) return this.#sendFile(path, descriptor);
    } finally {
      closeSync(descriptor);
    }

    this.#databases.set(path, new SqliteFile(path, this.#tree, copy));
    return this.#databases.get(path)!.update();
  }

  #sendFile(path: string, descriptor: number): boolean {
    const copy = this.#copy;
    const stats = fstatSync(descriptor);
    const { entry, stamp } = fileOf(stats);
    const known = copy.known.get(path);

    // After a new connection, size and time tell whether the copy has the file.
    if (known?.stamp === undefined && JSON.stringify(known?.entry) === JSON.stringify(entry)) {
      copy.known.set(path, { entry, stamp });
      return true;
    }

    const isYoung = Math.abs(Date.now() - stats.ctimeMs) < fileClockMs;
    copy.prepare(path);

    const hashes = copy.writeFile(path, descriptor, entry.size);
    const after = fileOf(fstatSync(descriptor));
    const isSame = after.stamp === stamp;

    // Another time makes sure that the file is sent again, also over another connection.
    const unsure = { entry: { ...entry, mtimeMs: entry.mtimeMs - 1 }, stamp: '' };
    copy.put(path, { ...(isSame && !isYoung ? { entry, stamp } : unsure), hashes });

    const isOverdue = (this.#unstable.get(path) ?? 0) >= unstableReadsMax;
    return copy.end(isSame || after.entry.size > entry.size || isOverdue);
  }
}

function textOf(path: string): string {
  return JSON.stringify(Buffer.from(path, 'latin1').toString());
}
