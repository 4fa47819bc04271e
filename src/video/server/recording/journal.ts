import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Bytes } from '../../../foundation/base/index.ts';
import { FileFolder } from '../media/fileFolder.ts';
import { hashOf } from '../media/media.ts';
import { type Entry, entryNamePattern, hashesOf, readEntry } from './entry.ts';

/** The recorded segments of a live stream on the disk of this peer. */
export class Journal {
  readonly folder: FileFolder;
  /** By name. */
  readonly entries = new Map<string, Entry>();
  /** Resolves when the entries of earlier runs are known. */
  readonly loaded: Promise<void>;
  readonly #hashes = new Set<string>();
  /** The size of all entries, which is about that of their index. */
  indexBytes = 0;

  constructor(path: string, publicKey: Bytes) {
    this.folder = new FileFolder(path);
    this.loaded = this.#load(path, publicKey);
  }

  /** Returns an entry, a segment or an initialization section. */
  async read(name: string): Promise<Bytes | undefined> {
    return this.#hashes.has(name) ? this.folder.read(name) : this.entries.get(name)?.content;
  }

  /** Returns false if `load` lacks a file of the entry. Rejects like `FileFolder.write`. */
  async add(entry: Entry, load: (hash: string) => Promise<Bytes | undefined>, reserveBytes?: number): Promise<boolean> {
    if (this.entries.has(entry.name)) return true;

    for (const hash of hashesOf(entry).filter((one) => !this.#hashes.has(one))) {
      const content = await load(hash);
      if (content === undefined || hashOf(content) !== hash) return false;
      await this.folder.write(hash, content, reserveBytes);
    }

    await this.folder.write(entry.name, entry.content, reserveBytes);
    this.#remember(entry);
    return true;
  }

  async #load(path: string, publicKey: Bytes): Promise<void> {
    const names = new Set(await readdir(path).catch(() => []));

    for (const name of [...names].filter((one) => entryNamePattern.test(one))) {
      const content = await readFile(join(path, name)).catch(() => undefined);
      const entry = content && readEntry(content, publicKey);
      if (entry !== undefined && hashesOf(entry).every((hash) => names.has(hash))) this.#remember(entry);
    }
  }

  #remember(entry: Entry): void {
    if (!this.entries.has(entry.name)) this.indexBytes += entry.content.length;
    this.entries.set(entry.name, entry);
    for (const hash of hashesOf(entry)) this.#hashes.add(hash);
  }
}
