import type { Bytes } from '../../foundation/base/index.ts';
import { applyTo, type Change, type Geometry, partOf, type Range, rangeOf, unitsOf } from './geometry.ts';
import { trialBytesMax } from './limits.ts';
import type { Device } from './primary.ts';

/** A volume that is not in use, as a device whose writes reach no copy (VOL-13). */
export class TrialDevice implements Device {
  /** The extents on which the result of the trial depends. */
  readonly readExtents = new Set<number>();
  readonly #source: Pick<Device, 'read'>;
  readonly #extentBytes: number;
  readonly #onFull: () => void;
  /** By extent, in their order. */
  readonly #changes = new Map<number, readonly Change[]>();
  #writtenBytes = 0;

  /** A write beyond `trialBytesMax` calls `onFull`, and does not return. */
  constructor(source: Pick<Device, 'read'>, { extentBytes }: Geometry, onFull: () => void) {
    this.#source = source;
    this.#extentBytes = extentBytes;
    this.#onFull = onFull;
  }

  read(range: Range, done: (bytes: Bytes) => void): void {
    const extents = unitsOf(range, this.#extentBytes);
    const changes = extents.flatMap((extent) => this.#changes.get(extent) ?? []);
    for (const extent of extents) this.readExtents.add(extent);

    this.#source.read(range, (bytes) => {
      for (const change of changes) applyTo(bytes, range.offset, change);
      done(bytes);
    });
  }

  write(change: Change, done: () => void): void {
    this.#writtenBytes += change.length;
    if (this.#writtenBytes > trialBytesMax) return this.#onFull();

    for (const extent of unitsOf(change, this.#extentBytes)) {
      const part = partOf(change, rangeOf(extent, this.#extentBytes));
      this.#changes.set(extent, [...(this.#changes.get(extent) ?? []), part]);
    }

    done();
  }

  flush(done: () => void): void {
    done();
  }
}
