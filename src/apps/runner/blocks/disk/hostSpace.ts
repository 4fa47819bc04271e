import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { spaceOf } from '../../machine/index.ts';
import { hostReserveBytes, spareBytes } from '../limits.ts';

export const spareName = '.spare';

/** The free space of the disk with the copies. */
export class HostSpace {
  readonly #stores: string;
  readonly #spare: string;
  #hasSpare = false;
  freeBytes = 0;
  totalBytes = 0;
  /** Copies take no writes from other peers, so that the store of this peer keeps some room. */
  isFull = false;

  constructor(stores: string) {
    this.#stores = stores;
    this.#spare = join(stores, spareName);
  }

  measure(): void {
    const { free, total } = spaceOf(this.#stores);
    this.freeBytes = free;
    this.totalBytes = total;
    this.isFull = this.freeBytes < hostReserveBytes.copy + (this.isFull ? 2 * spareBytes : 0);
    if (this.#hasSpare || this.isFull) return;

    this.#hasSpare = true;
    execFile('fallocate', [`--length=${spareBytes}`, this.#spare], () => undefined);
  }

  /** Another program has filled the disk. A file system needs to write its journal even to delete a file. */
  releaseSpare(): void {
    this.#hasSpare = false;
    rm(this.#spare, { force: true }).catch(() => undefined);
  }
}
