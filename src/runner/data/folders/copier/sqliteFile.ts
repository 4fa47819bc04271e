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

/** The offset of the file format's write version in the header of a database, and its value with a write-ahead log. */
const writeVersionAt = 18;
const walVersion = 2;

function isWalMode(descriptor: number): boolean {
  return bytesAt(descriptor, writeVersionAt, 1)[0] === walVersion;
}

/** Whether a stamp is of the same file, and not of another one that was renamed to its path. */
function hasInode(stamp: string | undefined, inode: number): boolean {
  return stamp?.startsWith(`${inode} `) ?? false;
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
  /** Undefined if an equal stamp would not prove that the file is unchanged. */
  readonly stamp: string | undefined;
  readonly log: LogEnd | undefined;
}

/**
 * Keeps the copy of one SQLite database consistent (KEEP-5). A pass reads the file and then its log. That is valid if the
 * file did not change meanwhile, or if the log did not start again, since the log then has every page that changed. A
 * read lock makes one of the two true. After a pass only the new commits in the log follow.
 *
 * Only SQLite can tell whether the result is whole: sender.test.ts checks copies that were made during writes.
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

    // The lock keeps the log from starting again, which would cost a large database a whole pass.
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
    if (sent === undefined || !hasInode(stamp, sent.inode)) return false;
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

  /** Sends the file and its log. Returns false, and drops what it has sent, if the two may not fit together. */
  #pass(mustLock: boolean): boolean {
    const path = this.#path;
    const copy = this.#copy;
    this.close();
    copy.prepare(path);

    const descriptor = this.#tree.open(path);
    this.#descriptor = descriptor;
    if (descriptor === undefined) return false;

    // Without a write-ahead log a reader blocks the application's writes, so there the lock is the last resort.
    if (isWalMode(descriptor) || mustLock) this.#unlock = lockForReading(String(this.#tree.pathOf(path)));
    const isLocked = this.#unlock !== undefined;

    // Note the state before the read. Without the lock, a transaction may be half written; its journal undoes that.
    const stats = fstatSync(descriptor);
    const { entry, stamp } = fileOf(stats);
    const journal = isLocked ? undefined : this.#tree.find(`${path}-journal`);

    // File times are coarse. After this pause any further write changes the stamp.
    const isYoung = journal !== undefined || Date.now() - stats.ctimeMs < fileClockMs;
    if (isYoung && !isLocked) sleep(fileClockMs);
    const logBefore = this.#withLog(logStartOf);

    // The log is read after the file, so it has each page that a checkpoint has written meanwhile.
    copy.put(path, { entry, stamp, hashes: copy.writeFile(path, descriptor, entry.size) });
    for (const suffix of companionSuffixes) copy.remove(path + suffix);
    if (journal !== undefined) this.#sendJournal();
    const { log, isWhole } = this.#withLog((logDescriptor) => this.#sendWholeLog(logDescriptor));

    // KEEP-5: compare with the state before the read.
    const isSameJournal = isLocked || this.#tree.find(`${path}-journal`)?.stamp === journal?.stamp;
    const stampAfter = this.#tree.find(path)?.stamp;
    const isUnchanged = stampAfter === stamp && isSameJournal;
    const hasSameHeader = log !== undefined && logBefore?.header.bytes.equals(log.header.bytes) === true;
    const isSameLog = hasSameHeader && hasInode(stampAfter, stats.ino);
    if (!copy.end(isWhole && (isSameLog || isUnchanged))) return false;

    // A journal in the copy must go when its transaction has ended, and a young file may change without a new time.
    this.#sent = { inode: stats.ino, stamp: isYoung ? undefined : stamp, log };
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
