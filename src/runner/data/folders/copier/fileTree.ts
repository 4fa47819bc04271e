import { createHash } from 'node:crypto';
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
} from 'node:fs';
import { partBytes } from './limits.ts';
import type { Entry } from './messages.ts';

/** An entry, and a text that changes whenever it does. */
export interface Found {
  readonly entry: Entry;
  readonly stamp: string;
}

/** The files below a folder. Paths are relative, and bytes in `latin1`, since names need not be UTF-8. */
export class FileTree {
  readonly #root: Buffer;

  constructor(root: string) {
    this.#root = Buffer.from(`${root}/`);
  }

  pathOf(path: string): Buffer {
    if (path.split('/').includes('..')) throw new Error(`invalid path ${path}`);
    return Buffer.concat([this.#root, Buffer.from(path, 'latin1')]);
  }

  /** Returns all entries, each folder before its content. Sockets and pipes are left out. */
  scan(onUnreadable: (path: string) => void): Map<string, Found> {
    const found = new Map<string, Found>();
    const folders = [''];
    for (const folder of folders)
      for (const name of this.#tolerating(folder, () => readdirSync(this.pathOf(folder), 'latin1'), onUnreadable) ??
        []) {
        const path = folder + name;
        const one = this.#tolerating(path, () => this.find(path), onUnreadable);
        if (one !== undefined) found.set(path, one);
        if (one?.entry.type === 'folder') folders.push(`${path}/`);
      }
    return found;
  }

  /** Returns undefined if there is no such entry. */
  find(path: string): Found | undefined {
    const stats = this.#tolerating(path, () => lstatSync(this.pathOf(path)));
    if (stats?.isFile()) return fileOf(stats);
    if (stats?.isDirectory()) return { entry: { type: 'folder' }, stamp: 'folder' };
    const target = stats?.isSymbolicLink() && this.#tolerating(path, () => readlinkSync(this.pathOf(path), 'latin1'));
    return target ? { entry: { type: 'link', target }, stamp: `link ${target}` } : undefined;
  }

  /** Opens a file for reading. Returns undefined if it is gone, unreadable or no plain file. */
  open(path: string, onUnreadable?: (path: string) => void): number | undefined {
    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
    const open = (): number => openSync(this.pathOf(path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const descriptor = this.#tolerating(path, open, onUnreadable);
    return descriptor === undefined || fstatSync(descriptor).isFile() ? descriptor : void closeSync(descriptor);
  }

  /** The application changes its files at any time. */
  #tolerating<T>(path: string, read: () => T, onUnreadable?: (path: string) => void): T | undefined {
    try {
      return read();
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (code === 'EACCES' && path !== '') onUnreadable?.(path);
      else if (path === '' || !['ENOENT', 'ENOTDIR', 'ELOOP', 'EINVAL'].includes(code)) throw error;
      return undefined;
    }
  }
}

export function fileOf({ ino, size, mode, mtimeMs, ctimeMs }: Stats): Found & { entry: { type: 'file' } } {
  // The copier of another peer must be able to update the file.
  const entry = { type: 'file', size, mode: (mode & 0o777) | 0o600, mtimeMs: Math.round(mtimeMs) } as const;
  return { entry, stamp: `${ino} ${size} ${mtimeMs} ${ctimeMs}` };
}

/** Returns up to `length` bytes of a file. */
export function bytesAt(descriptor: number, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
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

export function sleep(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
