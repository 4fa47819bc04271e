import { closeSync, existsSync, mkdirSync, openSync, readSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { failure, type Result, success } from '../../../base/index.ts';
import { syncPathSync } from '../../../disk/index.ts';
import { EngineView, openDatabase } from '../engine.ts';
import { holderExitMsMax, lockCheckMs, lockSpaceBytes } from '../limits.ts';
import type { Database } from '../rowTree.ts';
import { notedProcess, removeNote, writeNote } from './holderNote.ts';
import { KernelLock } from './kernelLock.ts';

export const lockName = 'holder';
/**
 * Earlier versions keep a file of this name while they run, and leave it behind if they are killed. The present lock is
 * a folder, which they could not handle, so it has another name.
 */
export const earlierLockName = 'lock';

/** The number that the engine writes near the beginning of its files. */
const engineMark = { at: 24, value: 0xbeefc0de };
const pagesBytesMin = 8192;

/** A reader of the empty database. The kernel holds the locks of its process. */
interface Reader {
  readonly database: Database;
  readonly view: EngineView;
}

/**
 * Prevents a second process from using a folder. The platform has no file lock that ends with its process, but the
 * engine has one: a table in its lock file lists all readers of a database for as long as the kernel holds their locks
 * on that file. So the folder contains an empty database, and the process that uses the folder reads from it. This also
 * works between containers, where each has its own process ids.
 *
 * The kernel drops these locks when any code of the process closes the engine's lock file, for example after copying
 * the folder. Therefore a note names the process too, and `restore` takes the locks again.
 */
export class FolderLock {
  readonly #path: string;
  readonly #kernelLock: KernelLock;
  readonly #isListed: boolean;
  #reader: Reader | undefined;

  private constructor(path: string, reader: Reader) {
    this.#path = path;
    this.#reader = reader;
    this.#kernelLock = new KernelLock(join(path, 'lock.mdb'));
    this.#isListed = this.#kernelLock.isHeld();
  }

  static take(folder: string): Result<FolderLock, string> {
    const path = join(folder, lockName);
    const other = earlierHolder(folder) ?? otherNoted(path);
    if (other !== undefined) return refusal(folder, other);

    rmSync(join(folder, earlierLockName), { recursive: true, force: true });
    const isNew = !hasDatabase(path);
    if (isNew) checkSpace(path);
    else if (!isSound(path)) return failure(damaged(folder));

    const reader = read(path);
    if (typeof reader === 'number') return refusal(folder, reader);

    if (isNew) syncAll(path);
    writeNote(path);
    return success(new FolderLock(path, reader));
  }

  /**
   * The id that the process that has the folder open has in its container; undefined if there is none. Throws if this
   * cannot be determined, for example without write permission.
   */
  static holder(folder: string): number | undefined {
    const path = join(folder, lockName);
    if (hasDatabase(path) && !isSound(path)) throw new Error(damaged(folder));
    return readerIn(path) ?? otherNoted(path);
  }

  /**
   * Takes the kernel's locks again if this process lost them. Returns the id of another process that took them
   * meanwhile, or 'removed' if the folder is gone.
   */
  restore(): number | 'removed' | undefined {
    if (this.#reader === undefined) return undefined;
    if (!existsSync(join(this.#path, 'lock.mdb'))) return 'removed';
    if (!this.#isListed || this.#kernelLock.isHeld()) return undefined;

    close(this.#reader);
    this.#reader = undefined;

    const reader = read(this.#path);
    if (typeof reader === 'number') return reader;

    this.#reader = reader;
    return undefined;
  }

  release(): void {
    if (this.#reader === undefined) return;
    removeNote(this.#path);
    close(this.#reader);
    this.#reader = undefined;
  }
}

/** Resolves when the result of `FolderLock.holder` is reliable. It does not wait if the last holder stopped normally. */
export async function lockSettled(folder: string): Promise<void> {
  const path = join(folder, lockName);

  // A process in another container that lost its locks by copying the folder takes them again within `lockCheckMs`.
  if (notedProcess(path)?.state === 'unknown') await sleep(2 * lockCheckMs);

  // A process that was just killed, or whose launcher was, needs a moment to end.
  for (let waitedMs = 0; waitedMs < holderExitMsMax && otherNoted(path) !== undefined; waitedMs += lockCheckMs) {
    await sleep(lockCheckMs);
  }
}

/**
 * Becomes a reader of the database, or returns the id of the process that already is one. If two try at the same time,
 * the write transaction lets only the first become a reader.
 */
function read(path: string): Reader | number {
  const database = openDatabase(path);
  const view = database.transactionSync(() => readerOf(database) ?? EngineView.latest(database));
  if (view instanceof EngineView) return { database, view };
  void database.close();
  return view;
}

function close({ database, view }: Reader): void {
  view.close();
  void database.close();
}

/**
 * The id of a running process that the note names, if it is not this one. This process is in the table of readers, from
 * which no other code removes it.
 */
function otherNoted(path: string): number | undefined {
  const noted = notedProcess(path);
  return noted?.state === 'runs' && noted.processId !== process.pid ? noted.processId : undefined;
}

function refusal(folder: string, processId: number): Result<never, string> {
  // In containers many peers have the same process id.
  const where = processId === process.pid ? 'this one or one in another container' : 'here or in another container';
  return failure(`${folder} is in use by process ${processId}, ${where}: stop that peer or choose another folder`);
}

function damaged(folder: string): string {
  return `the lock of ${folder} is damaged: if no peer uses the folder, here or in another container, remove ${join(folder, lockName)}`;
}

/**
 * The id of a process of an earlier version that runs in the folder: it reads from the engine. Do not call this in a
 * process that reads from the engine itself.
 */
export function earlierHolder(folder: string): number | undefined {
  const left = statSync(join(folder, earlierLockName), { throwIfNoEntry: false });
  return left === undefined ? undefined : readerIn(join(folder, 'state'));
}

/**
 * Throws if there is no space for a new database. The engine writes to memory-mapped files, and on a full disk this
 * ends the process without an error message.
 */
function checkSpace(path: string): void {
  mkdirSync(path, { recursive: true });
  const probe = join(path, `room-${process.pid}`);
  try {
    writeFileSync(probe, new Uint8Array(lockSpaceBytes));
  } finally {
    rmSync(probe, { force: true });
  }
}

function hasDatabase(path: string): boolean {
  const content = statSync(join(path, 'data.mdb'), { throwIfNoEntry: false });
  return content !== undefined && content.size > 0;
}

/**
 * Whether the file is a valid database. Reading an invalid one ends the process without an error message. The database
 * is empty and never changes, so only its creation can have failed.
 */
function isSound(path: string): boolean {
  const file = openSync(join(path, 'data.mdb'), 'r');
  try {
    const head = Buffer.alloc(pagesBytesMin);
    return readSync(file, head) === pagesBytesMin && head.readUInt32LE(engineMark.at) === engineMark.value;
  } finally {
    closeSync(file);
  }
}

/** Without this, the file could be empty after a power loss. */
function syncAll(path: string): void {
  syncPathSync(join(path, 'data.mdb'));
  syncPathSync(path);
}

/**
 * The id of a process that reads from the database in a folder, if there is one. The database is opened for writing:
 * with a read-only handle this process would become a reader itself, which fails if a process in another container has
 * the same id. Without write permission the readers are not visible.
 */
function readerIn(path: string): number | undefined {
  if (!hasDatabase(path)) return undefined;
  const database = openDatabase(path);
  const reader = readerOf(database);
  void database.close();
  return reader;
}

/** The engine returns its readers as a printed table: each line begins with the id of a process. */
function readerOf(database: Database): number | undefined {
  const [, processId] = /^ *(\d+) /m.exec(database.readerList()) ?? [];
  return processId === undefined ? undefined : Number(processId);
}
