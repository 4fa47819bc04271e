import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Bytes } from '../../../../foundation/base/index.ts';
import { applyTo, type Change, type Device, partOf, type Range, rangeOf, unitsOf } from '../../../volume/index.ts';
import { geometry, sectorBytes } from '../limits.ts';
import type { CopyFiles } from './copyFiles.ts';
import { DirectFile } from './directFile.ts';
import { checksumOf, type SectorChecksums } from './sectorChecksums.ts';
import { isZero } from './zeros.ts';

const { extentBytes } = geometry;

/**
 * The image at one moment, as a device of its own (VOL-8). An extent is copied to a file without a name before either
 * side changes it. So a crash leaves nothing behind. If that file fails, only the snapshot ends.
 */
export class Snapshot implements Device {
  readonly #image: DirectFile;
  readonly #checksums: SectorChecksums;
  readonly #file: DirectFile;
  readonly #reader: Pick<Device, 'read'>;
  /** Each resolves when the file has that extent. */
  readonly #preserved = new Map<number, Promise<void>>();
  /** By sector: the checksums that preserved sectors should have, and do not. */
  readonly #damaged = new Map<number, number>();
  #lastCall: Promise<void> = Promise.resolve();
  #stopReading: (error: Error) => void = () => undefined;
  #closed: Promise<void> | undefined;
  /** Called when it ends. No call returns afterwards. */
  onClose: (problem: string) => void = () => undefined;

  private constructor({ image, checksums }: CopyFiles, file: DirectFile, reader: Pick<Device, 'read'>) {
    this.#image = image;
    this.#checksums = checksums;
    this.#file = file;
    this.#reader = reader;
  }

  static async of(files: CopyFiles, reader: Pick<Device, 'read'>): Promise<Snapshot> {
    const path = join(files.folder, 'snapshot');
    await rm(path, { force: true });

    const file = await DirectFile.open(path);
    await rm(path);

    return new Snapshot(files, file, reader);
  }

  /** Called before a range of the image changes. Never rejects. */
  async preserve(range: Range): Promise<void> {
    for (const extent of unitsOf(range, extentBytes)) {
      if (this.#closed !== undefined) return;

      if (!this.#preserved.has(extent)) this.#preserved.set(extent, this.#copy(extent));
      await this.#preserved.get(extent);
    }
  }

  read(range: Range, done: (bytes: Bytes) => void): void {
    this.#enqueue(done, async () => {
      // An extent that changes during this read is preserved by its end.
      const bytes = await this.#readPresent(range);

      for (const extent of unitsOf(range, extentBytes).filter((one) => this.#preserved.has(one))) {
        await this.#preserved.get(extent);

        const part = partOf(range, rangeOf(extent, extentBytes));
        const present = bytes.subarray(part.offset - range.offset);
        applyTo(bytes, range.offset, { ...part, bytes: await this.#readPreserved(part, present) });
      }

      return bytes;
    });
  }

  write(change: Change, done: () => void): void {
    this.#enqueue(done, async () => {
      await this.preserve(change);
      if (this.#damaged.size > 0) for (const sector of unitsOf(change, sectorBytes)) this.#damaged.delete(sector);

      await (change.bytes === undefined ? this.#file.punch(change) : this.#file.write(change.offset, [change.bytes]));
    });
  }

  flush(done: () => void): void {
    this.#enqueue(done, () => Promise.resolve());
  }

  /** Resolves when it no longer uses the image. */
  close(problem = 'the disk cannot hold the snapshot'): Promise<void> {
    if (this.#closed !== undefined) return this.#closed;

    this.#closed = this.#release();
    this.#stopReading(new Error('the snapshot has ended'));
    this.onClose(problem);
    return this.#closed;
  }

  /** The reader does not call back after the end of its term. */
  #readPresent(range: Range): Promise<Bytes> {
    return new Promise((resolve, reject) => {
      this.#stopReading = reject;
      this.#reader.read(range, resolve);
    });
  }

  /** VOL-12: a damaged sector is taken from the `present` bytes of the volume. If those have changed, the snapshot ends. */
  async #readPreserved(range: Range, present: Bytes): Promise<Bytes> {
    const bytes = await this.#file.read(range);

    for (const sector of unitsOf(range, sectorBytes).filter((one) => this.#damaged.has(one))) {
      const at = sector * sectorBytes - range.offset;
      const recovered = present.subarray(at, at + sectorBytes);

      if (checksumOf(recovered) === this.#damaged.get(sector)) bytes.set(recovered, at);
      else void this.close('one of its sectors is damaged');
    }

    return bytes;
  }

  async #release(): Promise<void> {
    await this.#lastCall;
    for (const copied of this.#preserved.values()) await copied;

    this.#preserved.clear();
    this.#file.close();
  }

  async #copy(extent: number): Promise<void> {
    const range = rangeOf(extent, extentBytes);

    try {
      const bytes = await this.#image.read(range);
      for (const { offset, checksum } of await this.#checksums.findDamage(range, bytes))
        this.#damaged.set(offset / sectorBytes, checksum);

      if (!isZero(bytes)) await this.#file.write(range.offset, [bytes]);
    } catch {
      void this.close();
    }
  }

  #enqueue<T>(done: (result: T) => void, call: () => Promise<T>): void {
    const run = async (): Promise<void> => {
      if (this.#closed !== undefined) return;

      const result = await call();
      if (this.#closed === undefined) done(result);
    };

    this.#lastCall = this.#lastCall.then(run).catch(() => void this.close());
  }
}
