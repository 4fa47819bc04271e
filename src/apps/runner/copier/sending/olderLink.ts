import { randomUUID } from 'node:crypto';
import { closeSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hasRoom, partsOf } from '../fileTree.ts';
import { type Entry, type Link, type Request, writeAll } from '../messages.ts';

/** A link to a receiver of format 1, which cannot stage. Staged bytes wait on this machine until their `merge`. */
export class OlderLink implements Link {
  readonly #link: Link;
  readonly #scratch: string;
  /** The descriptors of files without a name, by id. */
  readonly #staged = new Map<number, number>();

  constructor(link: Link, scratch: string) {
    this.#link = link;
    this.#scratch = scratch;
  }

  send(request: Request, bytes?: Buffer): void {
    switch (request.kind) {
      case 'stage':
        if (!hasRoom(this.#scratch, 0)) throw new Error('the disk is nearly full');
        return writeAll(this.#descriptorOf(request.id), bytes!, request.offset);
      case 'merge':
        for (const range of request.ranges)
          for (const [offset, part] of partsOf(this.#descriptorOf(request.id), ...range))
            this.#link.send({ kind: 'write', path: request.path, offset }, part);
        return this.#discard(request.id);
      case 'discard':
        return this.#discard(request.id);
      case 'put':
        return this.#link.send({ ...request, entry: writable(request.entry) });
      default:
        return this.#link.send(request, bytes);
    }
  }

  /** The reply for the first range of a file has all its hashes. */
  ask<T>(requests: readonly Request[]): T[] {
    const [first] = requests;
    const isLaterRange = first?.kind === 'hashes' && first.range !== undefined && first.range[0] > 0;
    return isLaterRange ? [[] as T] : this.#link.ask(requests);
  }

  #descriptorOf(id: number): number {
    if (!this.#staged.has(id)) {
      const path = join(this.#scratch, randomUUID());
      this.#staged.set(id, openSync(path, 'wx+'));
      rmSync(path);
    }

    return this.#staged.get(id)!;
  }

  #discard(id: number): void {
    closeSync(this.#descriptorOf(id));
    this.#staged.delete(id);
  }
}

/** Such a receiver cannot update a read-only file. */
function writable(entry: Entry): Entry {
  return entry.type === 'file' ? { ...entry, mode: entry.mode | 0o600 } : entry;
}
