import { closeSync, constants, fdatasyncSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { syncPath } from '../fileTree.ts';
import { writeAll } from '../messages.ts';

/** The bytes of unfinished transfers on a copy: one sparse file for each, with the offsets of its target. */
export class StagedFiles {
  readonly #folder: string;
  /** The descriptors of the files that were written in this round. */
  readonly #open = new Map<number, number>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  pathOf(id: number): string {
    if (!Number.isSafeInteger(id)) throw new Error(`invalid transfer ${id}`);
    return join(this.#folder, String(id));
  }

  write(id: number, offset: number, bytes: Buffer): void {
    if (!this.#open.has(id)) {
      mkdirSync(this.#folder, { recursive: true });
      this.#open.set(id, openSync(this.pathOf(id), constants.O_WRONLY | constants.O_CREAT, 0o600));
    }

    writeAll(this.#open.get(id)!, bytes, offset);
  }

  /** Called in each round, so that no single one waits for a whole file. */
  sync(): void {
    if (this.#open.size === 0) return;

    for (const descriptor of this.#open.values()) {
      fdatasyncSync(descriptor);
      closeSync(descriptor);
    }

    this.#open.clear();
    syncPath(this.#folder);
  }

  remove(id: number): void {
    rmSync(this.pathOf(id), { force: true });
  }

  clear(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
