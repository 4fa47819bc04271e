import { monotonicMs, never } from '../clock.ts';
import { type FileTree, type Steps, textOf, UnreadableError } from '../fileTree.ts';
import { databaseRoundBytes, stuckDatabaseMs } from '../limits.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import { Slice } from './roundBudget.ts';
import { SqliteFile } from './sqliteFile.ts';
import type { Suspension } from './suspension.ts';

/** The SQLite databases in a folder. Once the copy has one, its commits pass all other files. */
export class Databases {
  readonly #tree: FileTree;
  readonly #copy: RemoteCopy;
  readonly #suspension: Suspension;
  readonly #files = new Map<string, SqliteFile>();
  readonly #updates = new Map<string, Steps>();
  readonly #onLost: (path: string, syncedMs: number) => void;

  /** `onLost` is called for a database that is gone or unreadable. */
  constructor(
    tree: FileTree,
    copy: RemoteCopy,
    suspension: Suspension,
    onLost: (path: string, syncedMs: number) => void,
  ) {
    this.#tree = tree;
    this.#copy = copy;
    this.#suspension = suspension;
    this.#onLost = onLost;
  }

  get paths(): readonly string[] {
    return [...this.#files.keys()];
  }

  /** Infinite without a database. */
  get syncedMs(): number {
    return this.#followed.reduce((ms, [, file]) => Math.min(ms, file.syncedMs), Number.POSITIVE_INFINITY);
  }

  get hasUpdates(): boolean {
    return this.#updates.size > 0;
  }

  get problem(): string | undefined {
    const [path] = this.#followed.find(([, file]) => monotonicMs() - file.syncedMs > stuckDatabaseMs) ?? [];
    return path && `${textOf(path)} changes faster than it can be copied`;
  }

  get(path: string): SqliteFile | undefined {
    return this.#files.get(path);
  }

  /** The caller runs the first update. */
  add(path: string): SqliteFile {
    const file = new SqliteFile(path, this.#tree, this.#copy, this.#suspension);
    this.#files.set(path, file);
    return file;
  }

  remove(path: string): void {
    this.#updates.get(path)?.return();
    this.#updates.delete(path);
    this.#files.get(path)?.close();
    this.#files.delete(path);
  }

  /** Sends new commits. The databases take turns, and long updates continue in the next round. */
  update(markMs: number): void {
    for (const [path, file] of this.#followed)
      this.#guard(path, () => {
        if (!file.exists) this.#lose(path);
        else if (!this.#updates.has(path)) this.#updates.set(path, file.update(markMs));
      });

    const slice = new Slice(this.#copy.sent, { bytes: databaseRoundBytes, entries: Number.POSITIVE_INFINITY });
    while (this.hasUpdates && !slice.isOver)
      for (const [path, update] of this.#updates)
        this.#guard(path, () => {
          if (update.next().done) this.#updates.delete(path);
        });
  }

  followLogs(): void {
    for (const [path, file] of this.#followed) this.#guard(path, () => file.followLog());
  }

  get #followed(): readonly (readonly [string, SqliteFile])[] {
    return [...this.#files].filter(([, file]) => file.syncedMs !== never);
  }

  #guard(path: string, read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      this.#lose(path);
    }
  }

  #lose(path: string): void {
    this.#onLost(path, this.#files.get(path)!.syncedMs);
    this.remove(path);
  }
}
