import { diskBytes } from './limits.ts';

/** The disk of one machine. */
export class DiskSpace {
  /** Files that another program has written. */
  #otherBytes = 0;
  readonly #usedBytes: () => number;

  /** `usedBytes` returns what the restore points take. */
  constructor(usedBytes: () => number) {
    this.#usedBytes = usedBytes;
  }

  /** A report without figures has 0. */
  get freeBytes(): number {
    return Math.max(1, diskBytes - this.#otherBytes - this.#usedBytes());
  }

  /** Another program leaves this many bytes. */
  fill(freeBytes: number): void {
    this.#otherBytes = diskBytes - freeBytes - this.#usedBytes();
  }

  free(): void {
    this.#otherBytes = 0;
  }
}
