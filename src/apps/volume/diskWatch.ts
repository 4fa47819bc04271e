import type { Disk } from './disk.ts';
import { diskTicksMax } from './limits.ts';

/** Notices a disk that has failed or hangs. Its peer still answers, so nothing else would replace the copy. */
export class DiskWatch {
  readonly #disk: Disk;
  #waitedTicks = 0;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  get isStalled(): boolean {
    return this.#waitedTicks > diskTicksMax;
  }

  tick(): void {
    this.#waitedTicks++;
    if (this.#waitedTicks > 1) return;

    this.#disk.afterAll(() => {
      this.#waitedTicks = 0;
    });
  }
}
