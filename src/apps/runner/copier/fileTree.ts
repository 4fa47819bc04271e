import { createHash } from 'node:crypto';
import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statfsSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { newBuffer } from './buffers.ts';
import { nameBytesMax, partBytes, reserveBytes } from './limits.ts';
import type { Entry, FileEntry } from './messages.ts';
import { modeBits, ownerOf } from './owners.ts';

/** An entry, and a text that changes whenever it does. */
export interface Found<Type extends Entry = Entry> {
  readonly entry: Type;
  readonly stamp: string;
  readonly inode: number;
  readonly changedMs: number;
  /** The last change of a folder was not one of its entries, so it may have been renamed. */
  readonly seemsRenamed?: boolean;
}

/** An entry exists, but cannot be read. */
export class UnreadableError extends Error {
  constructor(path: string, code: string) {
    super(`${textOf(path)} cannot be read (${code})`);
  }
}

/** Long work, which yields wherever a round may end. */
export type Steps<Result = void> = Generator<void, Result>;

/** The errors for an entry that the application has removed or replaced meanwhile. */
const goneCodes = ['ENOENT', 'ENOTDIR', 'ELOOP', 'EINVAL', 'ENXIO'];
const shownPathLength = 200;

/** The files below a folder. Paths are relative, and bytes in `latin1`, since names need not be UTF-8. */
export class FileTree {
  readonly #root: Buffer;
  readonly #skipped: readonly string[];

  /** The `skipped` folders count as empty. */
  constructor(root: string, skipped: readonly string[] = []) {
    this.#skipped = skipped.map((path) => Buffer.from(path).toString('latin1'));
    this.#root = Buffer.from(`${root}/`);
  }

  pathOf(path: string): Buffer {
    if (path.split('/').includes('..')) throw new Error(`invalid path ${path}`);
    return Buffer.concat([this.#root, Buffer.from(path, 'latin1')]);
  }

  /** Returns the paths in a folder, sorted, so that a database comes before its companions. The root is `.`. */
  list(folder: string): string[] {
    if (folder === '.') return readdirSync(this.#root, 'latin1').sort();
    if (this.#skipped.includes(folder)) return [];

    const names = this.#unlessGone(folder, (path) => readdirSync(path, 'latin1')) ?? [];
    return names.sort().map((name) => `${folder}/${name}`);
  }

  /** Yields all entries, each folder before it is read. */
  *walk(): Generator<readonly [path: string, entry: Entry]> {
    const folders = ['.'];

    for (const folder of folders)
      for (const path of this.list(folder)) {
        const entry = this.find(path)?.entry;
        if (entry !== undefined) yield [path, entry];
        if (entry?.type === 'folder') folders.push(path);
      }
  }

  /** Returns undefined if there is no such entry, and for sockets and pipes. */
  find(path: string): Found | undefined {
    const stats = this.#unlessGone(path, (full) => lstatSync(full, { throwIfNoEntry: false }));
    if (stats === undefined) return undefined;
    if (stats.isFile()) return fileOf(stats);

    const identity = { inode: stats.ino, changedMs: stats.ctimeMs, seemsRenamed: stats.ctimeMs !== stats.mtimeMs };
    const mode = stats.mode & modeBits;
    if (stats.isDirectory())
      return { ...identity, entry: { type: 'folder', mode, ...ownerOf(stats) }, stamp: `folder ${mode}` };

    const target = stats.isSymbolicLink() && this.#unlessGone(path, (full) => readlinkSync(full, 'latin1'));
    return target
      ? { ...identity, entry: { type: 'link', target, ...ownerOf(stats) }, stamp: `link ${target}` }
      : undefined;
  }

  /** Calls `use` with a file that is open for reading. Returns undefined if it is gone or no plain file. */
  read<T>(path: string, use: (descriptor: number) => T): T | undefined {
    const descriptor = this.#open(path);
    if (descriptor === undefined) return undefined;

    try {
      return use(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }

  /** The same for long work. */
  *readInSteps<T>(path: string, use: (descriptor: number) => Steps<T>): Steps<T | undefined> {
    const descriptor = this.#open(path);
    if (descriptor === undefined) return undefined;

    try {
      return yield* use(descriptor);
    } catch (error) {
      throw (error as NodeJS.ErrnoException).code === 'EIO' ? new UnreadableError(path, 'EIO') : error;
    } finally {
      closeSync(descriptor);
    }
  }

  #open(path: string): number | undefined {
    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
    const descriptor = this.#unlessGone(path, (full) => openSync(full, O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
    if (descriptor === undefined || fstatSync(descriptor).isFile()) return descriptor;

    closeSync(descriptor);
    return undefined;
  }

  /** Throws an `UnreadableError` for an entry that may exist. */
  #unlessGone<T>(path: string, read: (full: Buffer) => T): T | undefined {
    const full = this.pathOf(path);

    try {
      return read(full);
    } catch (error) {
      const { code = 'unknown' } = error as NodeJS.ErrnoException;
      const isImpossible = code === 'ENAMETOOLONG' && basename(path).length > nameBytesMax;
      if (isImpossible || goneCodes.includes(code)) return undefined;

      throw new UnreadableError(path, code);
    }
  }
}

export function fileOf(stats: Stats): Found<FileEntry> {
  const { ino, size, mode, mtimeMs, ctimeMs } = stats;
  const entry = { type: 'file', size, mode: mode & modeBits, mtimeMs: Math.round(mtimeMs), ...ownerOf(stats) } as const;
  return { entry, stamp: `${ino} ${size} ${mode} ${mtimeMs} ${ctimeMs}`, inode: ino, changedMs: ctimeMs };
}

/** Returns the folders above a path, from the top down, without the root. */
export function parentsOf(path: string): string[] {
  const parent = dirname(path);
  return parent === '.' || parent === path ? [] : [...parentsOf(parent), parent];
}

/** Returns a path for a message. */
export function textOf(path: string): string {
  return JSON.stringify(Buffer.from(path, 'latin1').toString().slice(0, shownPathLength));
}

/** Returns up to `length` bytes of a file. */
export function bytesAt(descriptor: number, offset: number, length: number): Buffer {
  const bytes = newBuffer(length);
  return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
}

/** Yields the parts of a file between two offsets. They end early if the file does. */
export function* partsOf(descriptor: number, from: number, to: number): Generator<readonly [number, Buffer]> {
  for (let offset = from; offset < to; offset += partBytes) {
    const bytes = bytesAt(descriptor, offset, Math.min(partBytes, to - offset));
    if (bytes.length === 0) return;
    yield [offset, bytes];
  }
}

export function hashOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest().toString('base64', 0, 18);
}

export function syncPath(path: string | Buffer): void {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/** Whether the disk with a folder keeps its reserve after it has taken more bytes. */
export function hasRoom(folder: string | Buffer, bytes: number): boolean {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize >= bytes + reserveBytes;
}
