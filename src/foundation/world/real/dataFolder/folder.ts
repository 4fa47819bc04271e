import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { getSystemErrorName } from 'node:util';
import { assert, attempt, failure, type Result, success } from '../../../base/index.ts';
import { publishSync, syncPathSync } from '../../../disk/index.ts';
import { keyFileNames } from '../../../security/index.ts';
import type { Identity } from '../../index.ts';
import { lockCheckMs } from '../limits.ts';
import { earlierLockName, FolderLock, lockName } from './folderLock.ts';
import { passableFolderMode, privateFileMode } from './modes.ts';

/**
 * The format of a new folder. The peer raises it when the system starts to use something that older versions cannot
 * read.
 */
const folderFormatFirst = 1;
/** The highest format that this program reads. */
export const folderFormat = 17;

const identityName = 'identity.json';
const newIdentityName = 'identity.json.new';
/** Files that may exist in a folder that counts as empty. */
const passing = new Set([lockName, earlierLockName, newIdentityName, ...keyFileNames, 'lost+found']);

/** The content of the identity file. */
export interface IdentityRecord {
  readonly format: number;
  readonly name: string;
  readonly incarnation: string;
  /**
   * The inode of the file itself. A copy has another inode. It is refused, because it would be a second peer with the
   * same identity.
   */
  readonly inode: number;
}

/** The data folder of one peer. */
export class Folder implements Identity {
  readonly path: string;
  readonly #lock: FolderLock;
  #record: IdentityRecord;
  #guard: NodeJS.Timeout | undefined;
  #isTemporary = false;

  private constructor(path: string, lock: FolderLock, record: IdentityRecord) {
    this.path = path;
    this.#lock = lock;
    this.#record = record;
  }

  /**
   * Opens and locks a peer's folder. If it is empty or missing, it becomes the folder of a new peer called `name`. A
   * failure says what happened and what to do.
   */
  static open(path: string, name: string): Result<Folder, string> {
    const folder = resolve(path);
    try {
      makeFolder(folder);
      const known = readIdentity(folder);
      if (!known.ok) return known;

      const lock = FolderLock.take(folder);
      if (!lock.ok) return lock;

      try {
        const record = known.value ?? writeIdentity(folder, newIdentity(name));
        return success(new Folder(folder, lock.value, record));
      } catch (error) {
        lock.value.release();
        throw error;
      }
    } catch (error) {
      return failure(sentenceOf(error as NodeJS.ErrnoException, folder));
    }
  }

  get name(): string {
    return this.#record.name;
  }

  get format(): number {
    return this.#record.format;
  }

  get incarnation(): string {
    return this.#record.incarnation;
  }

  /**
   * From now on checks the lock regularly and takes it again if the process lost it. Calls `onLost` once, with the
   * reason, if that fails.
   */
  guard(onLost: (reason: string) => void): void {
    this.#guard = setInterval(() => {
      const found = this.#lock.restore();
      if (found === undefined) return;
      clearInterval(this.#guard);
      onLost(
        found === 'removed'
          ? `${this.path} was removed while in use: put it back or start the peer with an empty folder and --join`
          : `process ${found} has opened ${this.path} too, because this process had lost its lock: stop that process`,
      );
    }, lockCheckMs).unref();
  }

  raiseFormat(format: number): boolean {
    if (format <= this.#record.format) return true;
    assert(format <= folderFormat, () => `format ${format} is unknown to this program`);
    try {
      this.#record = writeIdentity(this.path, { ...this.#record, format });
      return true;
    } catch {
      return false;
    }
  }

  /** Removes the peer's files when the folder is closed, so that the next start creates a new peer. */
  removeAtClose(): void {
    this.#isTemporary = true;
  }

  /** Releases the folder, so that another process can open it. */
  close(): void {
    clearInterval(this.#guard);
    try {
      // The identity is removed last: a folder with other files but without an identity is refused.
      const names = this.#isTemporary ? ['journal', 'state', identityName] : [];
      for (const name of names) rmSync(join(this.path, name), { recursive: true, force: true });
    } finally {
      this.#lock.release();
    }
  }
}

/**
 * Creates one folder after the other. With the option `recursive`, Node retries forever where nothing can be created,
 * as in /proc.
 */
function makeFolder(folder: string): void {
  if (existsSync(folder)) return;
  makeFolder(dirname(folder));
  try {
    mkdirSync(folder, passableFolderMode);
    syncPathSync(dirname(folder));
  } catch (error) {
    // Peers that start at the same time often have folders side by side: another peer may have created the parent
    // folder.
    if (!existsSync(folder)) throw error;
  }
}

function newIdentity(name: string): IdentityRecord {
  return { format: folderFormatFirst, name, incarnation: randomBytes(8).toString('hex'), inode: 0 };
}

/** The identity stored in a folder; undefined if the folder is empty. */
function readIdentity(folder: string): Result<IdentityRecord | undefined, string> {
  const names = readdirSync(folder).filter((name) => !passing.has(name));
  if (names.length === 0) return success(undefined);
  if (!names.includes(identityName)) {
    return failure(`${folder} holds files that are not a peer's: choose an empty folder, or the folder of one peer`);
  }

  const found = identityIn(folder);
  if (!found.ok) return found;
  if (found.value.isCopy) {
    const advice =
      'use the original folder, or an empty one for a new peer. ' +
      `If this is the original after a move or a new mount, run selfman adopt ${folder}`;
    return failure(`${folder} is a copy of another peer's folder, and two peers cannot be the same: ${advice}`);
  }

  return success(found.value.record);
}

/**
 * Reads the identity file of a folder. `isCopy` is true if the folder is a copy of the one in which the file was
 * written.
 */
export function identityIn(
  folder: string,
): Result<{ readonly record: IdentityRecord; readonly isCopy: boolean }, string> {
  const file = join(folder, identityName);
  if (!existsSync(file)) return failure(`${folder} is not the data folder of a peer: pass a peer's --data folder`);

  const record = parseIdentity(readFileSync(file, 'utf8'));
  if (record === undefined) {
    return failure(
      `${file} is damaged: start with an empty folder and --join, and the peer gets its data from the others. If there are no others, restore a backup`,
    );
  }

  if (record.format > folderFormat) {
    return failure(
      `${folder} was written by a newer version (format ${record.format}): start it with that version, which selfman status shows on another peer`,
    );
  }

  return success({ record, isCopy: record.inode !== statSync(file).ino });
}

function parseIdentity(text: string): IdentityRecord | undefined {
  const value: unknown = attempt(() => JSON.parse(text));
  const { format, name, incarnation, inode } = (value ?? {}) as Record<keyof IdentityRecord, unknown>;
  if (typeof format !== 'number' || format < 1) return undefined;
  if (format > folderFormat) return { format, name: '', incarnation: '', inode: 0 };
  if (typeof name !== 'string' || !isHex(incarnation) || typeof inode !== 'number') return undefined;
  return { format, name, incarnation, inode };
}

function isHex(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{16}$/.test(value);
}

/** Writes the identity atomically: a new file is written, synced and renamed. */
export function writeIdentity(folder: string, record: IdentityRecord): IdentityRecord {
  const written = join(folder, newIdentityName);
  const file = openSync(written, 'w', privateFileMode);
  const kept = { ...record, inode: statSync(written).ino };
  try {
    writeFileSync(file, `${JSON.stringify(kept, undefined, 2)}\n`);
  } finally {
    closeSync(file);
  }

  publishSync(written, join(folder, identityName));
  return kept;
}

/** The platform's name of an error. The engine reports only its number. */
export function errorName({ code }: { readonly code?: string | number | undefined }): string | undefined {
  return typeof code === 'number' && code > 0 ? getSystemErrorName(-code) : code?.toString();
}

/** The error message for a failed access to a folder. @internal */
export function sentenceOf(error: NodeJS.ErrnoException, folder: string): string {
  switch (errorName(error)) {
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return `${folder} cannot be written: give this user write permission or choose another folder`;
    case 'ENOENT':
      return `${folder} cannot be created: choose another folder`;
    case 'ENOTDIR':
    case 'EEXIST':
      return `${folder} is not a folder: choose another path`;
    case 'ENOSPC':
      return `${folder} cannot be written because the disk is full: free some space or choose another disk`;
    default:
      return `${folder} cannot be opened: ${error.message}`;
  }
}
