import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '../fileTree.ts';
import { inlineBytesMax, partBytes, stepHashes } from '../limits.ts';
import {
  type Change,
  type Coverage,
  type Entry,
  type Link,
  type Listing,
  linkFormat,
  type Request,
} from '../messages.ts';
import { OlderLink } from './olderLink.ts';

/** An entry of the copy. Only `entry` is known of one that an earlier connection has sent. */
export interface Known {
  readonly entry: Entry;
  /** The stamp and the inode of the local file from which it was made. */
  readonly stamp?: string;
  readonly inode?: number;
  readonly hashes?: readonly (string | undefined)[] | undefined;
  /** When the content was compared. Missing if each later write changes the stamp. */
  readonly comparedMs?: number;
}

/** The sender's picture of a copy, and the changes that it sends to it. */
export class RemoteCopy {
  readonly known: Map<string, Known>;
  /** The time of the last change of the copy before this connection, in milliseconds since 1970. */
  readonly changedMs: number;
  /** The totals of this connection. */
  readonly sent = { bytes: 0, entries: 0 };
  readonly #link: Link;
  #version: number;
  /** The first update is sent even if it is empty, because it creates the copy. */
  #hasChanges = true;

  /** `scratch`: a folder for temporary files. */
  constructor(link: Link, scratch: string) {
    const { format = 1, version, entries } = link.ask<Listing>([{ kind: 'list' }])[0]!;
    this.#link = format < linkFormat ? new OlderLink(link, scratch) : link;
    this.#version = version;
    this.known = new Map(entries.map(([path, entry]) => [path, { entry }]));

    const times = entries.flatMap(([, entry]) =>
      entry.type === 'file' && entry.mtimeMs < Date.now() ? entry.mtimeMs : [],
    );
    this.changedMs = times.reduce((a, b) => Math.max(a, b), version);
  }

  /** Fetches the hashes of a file, unless they are known. */
  *fetchHashes(path: string): Steps {
    const known = this.known.get(path);
    if (known?.entry.type !== 'file' || known.hashes !== undefined) return;

    const stepBytes = stepHashes * partBytes;
    const hashes: string[] = [];
    for (let from = 0; from < known.entry.size; from += stepBytes) {
      hashes.push(...this.#link.ask<string[]>([{ kind: 'hashes', path, range: [from, from + stepBytes] }])[0]!);
      yield;
    }

    this.known.set(path, { ...known, hashes });
  }

  /** Fetches the hashes of the small files among these in one round trip. */
  prefetchHashes(paths: readonly string[]): void {
    const wanted = paths.filter((path) => {
      const known = this.known.get(path);
      return known?.entry.type === 'file' && known.hashes === undefined && known.entry.size <= inlineBytesMax;
    });
    if (wanted.length === 0) return;

    const replies = this.#link.ask<string[]>(wanted.map((path) => ({ kind: 'hashes', path })));
    for (const [i, path] of wanted.entries()) this.known.set(path, { ...this.known.get(path)!, hashes: replies[i] });
  }

  send(request: Request, bytes?: Buffer): void {
    this.sent.bytes += bytes?.length ?? 0;
    this.#link.send(request, bytes);
  }

  /** Adds a change to the current update. */
  change(change: Change, bytes?: Buffer): void {
    if (change.kind !== 'write') this.sent.entries++;
    this.#hasChanges = true;
    this.send(change, bytes);
  }

  /** Sets an entry. That also syncs the writes to a file. */
  put(path: string, known: Known, hasWrites = false): void {
    const { entry } = known;
    if (hasWrites || !isDeepStrictEqual(entry, this.known.get(path)?.entry)) this.change({ kind: 'put', path, entry });
    this.known.set(path, known);
  }

  /** Removes a file, a link or an empty folder. */
  remove(path: string): void {
    if (this.known.delete(path)) this.change({ kind: 'remove', path });
  }

  /** Removes an entry of another type, with its content. */
  clearFor(path: string, type: Entry['type']): void {
    const before = this.known.get(path)?.entry.type;
    if (before === type) return;

    this.remove(path);
    if (before !== 'folder') return;

    for (const inner of this.known.keys()) if (inner.startsWith(`${path}/`)) this.known.delete(inner);
  }

  /** Blocks until the copy has the update on its disk. Versions are times, so that those of copies can be compared. */
  commit(wallMs: number, coverage: Coverage | null): void {
    if (!this.#hasChanges) {
      this.#link.ask([{ kind: 'ping', coverage }]);
      return;
    }

    this.#version = Math.max(this.#version + 1, wallMs);
    this.#link.ask([{ kind: 'commit', version: this.#version, coverage }]);
    this.#hasChanges = false;
  }
}
