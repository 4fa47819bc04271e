import { monotonicMs, never } from '../clock.ts';
import { type FileTree, type Found, parentsOf, type Steps, UnreadableError } from '../fileTree.ts';
import { inlineBytesMax, stepEntries } from '../limits.ts';
import { companionsOf, isDatabase } from '../sqlite/sqliteFormat.ts';
import type { Backlog } from './backlog.ts';
import type { Databases } from './databases.ts';
import type { PlainFiles } from './plainFiles.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import type { SqliteFile } from './sqliteFile.ts';

export interface SweepParts {
  readonly tree: FileTree;
  readonly copy: RemoteCopy;
  readonly databases: Databases;
  readonly plainFiles: PlainFiles;
  readonly backlog: Backlog;
}

export interface SweepResult {
  readonly beganMs: number;
  readonly entries: number;
  readonly bytes: number;
  /** The entries of the copy that it did not find. */
  readonly missing: ReadonlySet<string>;
}

export const noSweep: SweepResult = { beganMs: never, entries: 0, bytes: 0, missing: new Set() };

/** One walk through the folder. It sends small changes itself, and leaves large files to the backlog. */
export class Sweep {
  readonly #parts: SweepParts;
  readonly #previous: SweepResult;
  readonly #markMs: number;
  readonly #beganMs = monotonicMs();
  readonly #folders = ['.'];
  readonly #seen = new Set<string>();
  readonly #companions = new Set<string>();
  readonly #unreadable = new Set<string>();
  /** The inodes of the files that the copy does not have yet. */
  readonly #unsent = new Set<number>();
  #bytes = 0;
  readonly steps = this.#run();
  /** It took several rounds, or an entry has vanished under it. So it may have missed both names of a renamed one. */
  isDisturbed = false;

  constructor(parts: SweepParts, previous: SweepResult, markMs: number) {
    this.#parts = parts;
    this.#previous = previous;
    this.#markMs = markMs;
  }

  *#run(): Steps<SweepResult> {
    for (const folder of this.#folders) {
      const paths = this.#list(folder);
      for (let at = 0; at < paths.length; at += stepEntries) yield* this.#visitAll(paths.slice(at, at + stepEntries));
    }

    const missing = yield* this.#removeMissing();
    return { beganMs: this.#beganMs, entries: this.#seen.size, bytes: this.#bytes, missing };
  }

  #list(folder: string): readonly string[] {
    try {
      const paths = this.#parts.tree.list(folder);
      this.isDisturbed ||= paths.length === 0 && this.#parts.tree.find(folder) === undefined;
      this.#parts.backlog.remove(folder);

      return paths;
    } catch (error) {
      this.#onError(folder, error);
      return [];
    }
  }

  *#visitAll(paths: readonly string[]): Steps {
    const { copy, plainFiles } = this.#parts;
    const entries = paths.flatMap((path) => this.#find(path));
    const changed = entries.filter(([path, found]) => plainFiles.mustCompare(path, found, this.#markMs));
    copy.prefetchHashes(changed.map(([path]) => path));

    for (const [path, found] of entries) {
      try {
        yield* this.#visit(path, found);
      } catch (error) {
        this.#onError(path, error);
      }
    }

    yield;
  }

  #find(path: string): (readonly [string, Found])[] {
    try {
      const found = this.#parts.tree.find(path);
      this.isDisturbed ||= found === undefined;
      return found === undefined ? [] : [[path, found]];
    } catch (error) {
      this.#onError(path, error);
      return [];
    }
  }

  *#visit(path: string, found: Found): Steps {
    const { copy, backlog, databases } = this.#parts;
    const { entry } = found;
    this.#seen.add(path);

    if (entry.type !== 'folder' && copy.known.get(path)?.entry.type === 'folder') {
      this.#cancel((other) => other.startsWith(`${path}/`));
      copy.clearFor(path, entry.type);
    }

    if (entry.type === 'file') {
      this.#bytes += entry.size;
      if (!this.#companions.has(path)) yield* this.#visitFile(path, found, entry.size);
      return;
    }

    // The debt of a folder ends when it has been listed.
    if (entry.type === 'link' || backlog.isSending(path)) backlog.remove(path);
    if (entry.type === 'folder') this.#folders.push(path);

    databases.remove(path);
    copy.clearFor(path, entry.type);
    copy.put(path, { entry });
  }

  *#visitFile(path: string, found: Found, size: number): Steps {
    const { copy, backlog, plainFiles } = this.#parts;
    const database = this.#databaseAt(path, found);

    for (const companion of database === undefined ? [] : companionsOf(path)) {
      this.#companions.add(companion);
      backlog.remove(companion);
    }

    if (backlog.isSending(path)) {
      this.#unsent.add(found.inode);
      return;
    }

    const isDue = database ? database.syncedMs === never : plainFiles.mustCompare(path, found, this.#markMs);
    if (!isDue) {
      const known = copy.known.get(path)!;
      if (known.inode === undefined) copy.known.set(path, { ...known, stamp: found.stamp, inode: found.inode });
      return backlog.remove(path);
    }

    backlog.add(path, this.#previous.beganMs);
    if (size > inlineBytesMax) {
      this.#unsent.add(found.inode);
      return backlog.enqueue(path, sendLarge(this.#parts, path, this.#markMs));
    }

    if (yield* sendFile(this.#parts, path, this.#markMs)) {
      backlog.remove(path);
    } else {
      this.#unsent.add(found.inode);
      this.isDisturbed = true;
    }

    yield;
  }

  #databaseAt(path: string, { stamp }: Found): SqliteFile | undefined {
    const { tree, copy, databases, backlog } = this.#parts;
    const known = databases.get(path);
    if (known !== undefined || backlog.isSending(path)) return known;

    // An encrypted database may get a log while its file stays the same.
    const mayBeNew = copy.known.get(path)?.stamp !== stamp || copy.known.has(`${path}-wal`);
    return mayBeNew && isDatabase(tree, path) ? databases.add(path) : undefined;
  }

  /** KEEP-7: an unreadable entry is not deleted, and the copy stays incomplete. */
  #onError(path: string, error: unknown): void {
    if (!(error instanceof UnreadableError)) throw error;

    this.#seen.add(path);
    this.#unreadable.add(path);
    for (const companion of companionsOf(path)) this.#companions.add(companion);
    this.#parts.backlog.add(path, this.#previous.beganMs, error.message);
  }

  *#removeMissing(): Steps<ReadonlySet<string>> {
    const { copy, backlog } = this.#parts;
    const isFolder = (path: string): boolean => copy.known.get(path)?.entry.type === 'folder';
    const missing = new Set([...copy.known.keys()].filter((path) => this.#isMissing(path)).sort());
    const postponed = new Set(
      [...missing]
        .filter((path) => this.#mayBeRenamed(path))
        .flatMap((path) => [path, ...parentsOf(path), ...companionsOf(path)]),
    );

    this.#cancel((path) => !this.#seen.has(path) && !(missing.has(path) && postponed.has(path)));

    // A postponed removal does not make the copy late, but a mark waits for it.
    const sinceMs = this.#previous.beganMs < this.#markMs ? this.#previous.beganMs : this.#beganMs;
    for (const path of missing) if (postponed.has(path)) backlog.add(path, sinceMs);

    // A database goes before its log, and a folder after its content.
    const due = [...missing].filter((path) => !postponed.has(path));
    for (const path of [...due.filter((one) => !isFolder(one)), ...due.filter(isFolder).reverse()]) {
      copy.remove(path);
      yield;
    }

    return missing;
  }

  #isMissing(path: string): boolean {
    if (this.#seen.has(path)) return false;
    if (this.#companions.has(path) && this.#parts.copy.known.get(path)?.entry.type === 'file') return false;

    return !parentsOf(path).some((parent) => this.#unreadable.has(parent));
  }

  /** The old name of a file stays until the copy has the new one. */
  #mayBeRenamed(path: string): boolean {
    if (this.isDisturbed && !this.#previous.missing.has(path)) return true;

    const { entry, inode } = this.#parts.copy.known.get(path)!;
    if (entry.type !== 'file') return false;

    return inode === undefined ? !this.#previous.missing.has(path) && this.#unsent.size > 0 : this.#unsent.has(inode);
  }

  #cancel(isAffected: (path: string) => boolean): void {
    const { backlog, databases } = this.#parts;
    for (const path of backlog.paths.filter(isAffected)) backlog.remove(path);
    for (const path of databases.paths.filter(isAffected)) databases.remove(path);
  }
}

/** Returns false if the file is gone, or is a database that could not be read consistently. */
function* sendFile({ databases, plainFiles }: SweepParts, path: string, markMs: number): Steps<boolean> {
  const database = databases.get(path);
  if (database === undefined) return yield* plainFiles.send(path);

  yield* database.update(markMs);
  return database.syncedMs !== never;
}

function* sendLarge(parts: SweepParts, path: string, markMs: number): Steps {
  const beganMs = monotonicMs();
  if (yield* sendFile(parts, path, markMs)) parts.backlog.advance(path, beganMs);
}
