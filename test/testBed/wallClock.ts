import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The wall clock of a peer and its runner. Other programs and the times of files keep the right one. */
export class WallClock {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  /** The variables with which the peer must start. */
  get environment(): Readonly<Record<string, string>> {
    return {
      NODE_OPTIONS: `--require=${join(import.meta.dirname, 'steppedClock.cjs')}`,
      STEPPED_CLOCK_FILE: this.#file,
    };
  }

  /** Steps the clock. With 0 it is right again. */
  setError(errorMs: number): void {
    writeFileSync(`${this.#file}.new`, String(errorMs));
    renameSync(`${this.#file}.new`, this.#file);
  }
}
