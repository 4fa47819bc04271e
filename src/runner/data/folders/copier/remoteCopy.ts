import { hashOf, partsOf } from './fileTree.ts';
import { partBytes } from './limits.ts';
import type { Entry, Link, Listing } from './messages.ts';

/** An entry of the copy. `stamp`: that of the local entry from which it was made; missing: unknown. */
export interface Known {
  readonly entry: Entry;
  readonly stamp?: string | undefined;
  readonly hashes?: readonly string[] | undefined;
}

/** The sender's picture of a copy, and the changes that it sends to it. */
export class RemoteCopy {
  readonly known: Map<string, Known>;
  readonly #link: Link;
  /** The entries that change with the next `keep`; undefined: it is removed. */
  #staged = new Map<string, Known | undefined>();
  #hasStagedWrites = false;
  #version: number;
  /** The first update is sent even if it is empty, because it creates the copy. */
  #hasChanges = true;

  constructor(link: Link) {
    const { version, entries } = link.ask<Listing>({ kind: 'list' });
    this.#link = link;
    this.#version = version;
    this.known = new Map(entries.map(([path, entry]) => [path, { entry }]));
  }

  /** Fetches the hashes of a file before it is read. */
  prepare(path: string): void {
    const known = this.known.get(path);
    if (known?.entry.type !== 'file' || known.hashes !== undefined || known.entry.size <= partBytes) return;
    this.known.set(path, { ...known, hashes: this.#link.ask({ kind: 'hashes', path }) });
  }

  /** Sends the parts of a file that differ. Returns their hashes, if they are worth keeping. */
  writeFile(path: string, descriptor: number, size: number): Known['hashes'] {
    const before = this.known.get(path)?.hashes ?? [];
    const hashes: string[] = [];
    for (const [offset, bytes] of partsOf(descriptor, 0, size)) {
      if (size > partBytes) hashes.push(hashOf(bytes));
      if (size <= partBytes || hashes.at(-1) !== before[hashes.length - 1]) this.write(path, offset, bytes);
    }
    return size > partBytes ? hashes : undefined;
  }

  write(path: string, offset: number, bytes: Buffer): void {
    this.#hasStagedWrites = true;
    this.#link.send({ kind: 'write', path, offset }, bytes);
  }

  put(path: string, known: Known): void {
    this.#link.send({ kind: 'put', path, entry: known.entry });
    this.#staged.set(path, known);
  }

  /** Removes an entry with its content, if the copy has it. */
  remove(path: string): void {
    const type = this.known.get(path)?.entry.type;
    if (type === undefined) return;
    this.#link.send({ kind: 'remove', path });
    this.#staged.set(path, undefined);
    if (type !== 'folder') return;
    for (const inner of this.known.keys()) if (inner.startsWith(`${path}/`)) this.#staged.set(inner, undefined);
  }

  /** Makes the changes since the last call part of the update, or drops them. Returns `isValid`. */
  end(isValid: boolean): boolean {
    if (this.#staged.size === 0 && !this.#hasStagedWrites) return isValid;

    this.#link.send({ kind: isValid ? 'keep' : 'drop' });
    for (const [path, known] of isValid ? this.#staged : []) {
      if (known === undefined) this.known.delete(path);
      else this.known.set(path, known);
    }

    this.#hasChanges ||= isValid;
    this.#staged = new Map();
    this.#hasStagedWrites = false;
    return isValid;
  }

  /** Blocks until the copy has the update on its disk. Versions are times, so that those of copies can be compared. */
  commit(wallMs: number): void {
    if (!this.#hasChanges) {
      this.#link.ask({ kind: 'ping' });
      return;
    }
    this.#version = Math.max(this.#version + 1, wallMs);
    this.#link.ask({ kind: 'commit', version: this.#version });
    this.#hasChanges = false;
  }
}
