import { closeSync, fstatSync } from 'node:fs';
import { bytesAt, type FileTree, fileOf, partsOf, sleep } from './fileTree.ts';
import { fileClockMs, largeDatabaseBytes, logShareMax, unlockedPassesMs } from './limits.ts';
import { lockForReading } from './readLock.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import { hasPrefix, type LogEnd, lastCommitOf, logStartOf } from './writeAheadLog.ts';

/** The files that SQLite keeps beside a database. */
export const companionSuffixes = ['-wal', '-shm', '-journal'] as const;

export function isSqlite(descriptor: number): boolean {
  return bytesAt(descriptor, 0, 16).toString('latin1') === 'SQLite format 3\0';
}

/** Whether a file has a valid log or journal beside it, as an empty or encrypted database can. */
export function hasSqliteLog(tree: FileTree, path: string): boolean {
  return Object.entries({ '-wal': /^377f068[23]/, '-journal': /^d9d505f920a163d7/ }).some(([suffix, magic]) => {
    const descriptor = tree.open(path + suffix);
    if (descriptor === undefined) return false;
    const start = bytesAt(descriptor, 0, 8).toString('hex');
    closeSync(descriptor);
    return magic.test(start);
  });
}

/** The state of a database that the copy has. */
interface Sent {
  readonly inode: number;
  readonly stamp: string;
  readonly log: LogEnd | undefined;
}

/**
 * Keeps the copy of one SQLite database consistent (KEEP-5). A pass reads the file and then its log. That is valid if the
 * file did not change meanwhile, or if the log did not start again, since the log then has every page that changed. A
 * read lock makes one of the two true. After a pass only the new commits in the log follow.
 */
export class SqliteFile {
  readonly #path: string;
  readonly #tree: FileTree;
  readonly #copy: RemoteCopy;
  #sent: Sent | undefined;
  /** Closing any descriptor of a file drops all locks of the process on it, so this one outlives the lock. */
  #descriptor: number | undefined;
  #unlock: (() => void) | undefined;

  constructor(path: string, tree: FileTree, copy: RemoteCopy) {
    this.#path = path;
    this.#tree = tree;
    this.#copy = copy;
  }

  /** Sends the changes. Returns false if the database could not be read consistently now. */
  update(): boolean {
    const before = this.#sent?.log?.offset ?? 0;
    const lockMs = performance.now() + unlockedPassesMs;
    let isDone = this.#sendNewCommits();
    for (let isLast = false; !isDone && !isLast; ) {
      isLast = performance.now() >= lockMs;
      isDone = this.#pass(isLast);
      isLast ||= this.#descriptor === undefined;
    }

    const size = this.#descriptor === undefined ? 0 : fstatSync(this.#descriptor).size;
    const logBytes = this.#sent?.log?.offset ?? 0;
    const mayHold = isDone && size > largeDatabaseBytes && logBytes !== before && logBytes > 0;
    if (!mayHold || logBytes > size * logShareMax) this.close();
    return isDone;
  }

  close(): void {
    this.#unlock?.();
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#unlock = this.#descriptor = undefined;
  }

  /** Returns false if a pass is needed. */
  #sendNewCommits(): boolean {
    const sent = this.#sent;
    const stamp = this.#tree.find(this.#path)?.stamp;
    if (sent === undefined || !stamp?.startsWith(`${sent.inode} `)) return false;
    return this.#withLog((descriptor) => {
      if (sent.log === undefined) return logStartOf(descriptor) === undefined && stamp === sent.stamp;
      if (descriptor === undefined || !hasPrefix(descriptor, sent.log)) return false;

      const log = lastCommitOf(descriptor, sent.log);
      if (log !== sent.log) this.#sendLog(descriptor, sent.log.offset, log);
      if (!this.#copy.end(hasPrefix(descriptor, log))) return false;

      this.#sent = { ...sent, log };
      return true;
    });
  }

  #pass(mustLock: boolean): boolean {
    const path = this.#path;
    const copy = this.#copy;
    this.close();
    copy.prepare(path);

    const descriptor = (this.#descriptor = this.#tree.open(path));
    if (descriptor === undefined) return false;

    const hasLog = bytesAt(descriptor, 18, 1)[0] === 2;
    if (hasLog || mustLock) this.#unlock = lockForReading(String(this.#tree.pathOf(path)));

    const stats = fstatSync(descriptor);
    const { entry, stamp } = fileOf(stats);
    // Without the lock, a transaction may have changed the file in part. Its journal undoes that.
    const journal = this.#unlock === undefined ? this.#tree.find(`${path}-journal`) : undefined;
    const isYoung = journal !== undefined || Date.now() - stats.ctimeMs < fileClockMs;
    if (isYoung && this.#unlock === undefined) sleep(fileClockMs);

    const start = this.#withLog(logStartOf);
    copy.put(path, { entry, stamp, hashes: copy.writeFile(path, descriptor, entry.size) });
    for (const suffix of companionSuffixes) copy.remove(path + suffix);
    if (journal !== undefined) this.#sendJournal();

    const { log, isWhole } = this.#withLog((logDescriptor) => this.#sendWholeLog(logDescriptor));
    const isSameJournal = this.#unlock !== undefined || this.#tree.find(`${path}-journal`)?.stamp === journal?.stamp;
    const stampAfter = this.#tree.find(path)?.stamp;
    const isSameLog = log !== undefined && start?.header.equals(log.header) && stampAfter?.startsWith(`${stats.ino} `);
    if (!copy.end(isWhole && (isSameLog === true || (stampAfter === stamp && isSameJournal)))) return false;

    // A journal in the copy must go when its transaction has ended, and a young file may change without a new time.
    this.#sent = { inode: stats.ino, stamp: isYoung ? '' : stamp, log };
    return true;
  }

  #sendWholeLog(descriptor: number | undefined): { readonly log: LogEnd | undefined; readonly isWhole: boolean } {
    const start = logStartOf(descriptor);
    if (descriptor === undefined || start === undefined) return { log: undefined, isWhole: true };
    const log = lastCommitOf(descriptor, start);
    this.#sendLog(descriptor, 0, log);
    return { log, isWhole: hasPrefix(descriptor, log) };
  }

  #sendLog(descriptor: number, from: number, { offset: size }: LogEnd): void {
    const path = `${this.#path}-wal`;
    for (const [offset, bytes] of partsOf(descriptor, from, size)) this.#copy.write(path, offset, bytes);
    this.#copy.put(path, { entry: { ...fileOf(fstatSync(descriptor)).entry, size } });
  }

  #sendJournal(): void {
    const path = `${this.#path}-journal`;
    const descriptor = this.#tree.open(path);
    if (descriptor === undefined) return;

    const { entry } = fileOf(fstatSync(descriptor));
    for (const [offset, bytes] of partsOf(descriptor, 0, entry.size)) this.#copy.write(path, offset, bytes);
    this.#copy.put(path, { entry });
    closeSync(descriptor);
  }

  #withLog<T>(use: (descriptor: number | undefined) => T): T {
    const descriptor = this.#tree.open(`${this.#path}-wal`);
    try {
      return use(descriptor);
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}
