import { close, constants, fdatasync, fstatSync, ftruncateSync, open, openSync, read, statSync, write } from 'node:fs';
import { promisify } from 'node:util';
import { attempt, type Bytes } from '../../../../foundation/base/index.ts';
import type { Range } from '../../../volume/index.ts';
import { privateFileMode } from '../../machine/index.ts';
import { transferBytesMax } from '../limits.ts';
import { withAlignedBuffer } from './alignedMemory.ts';
import { punchHole } from './holePuncher.ts';

const readAt = promisify(read);
const writeAt = promisify(write);
const syncData = promisify(fdatasync);
const directFlags = constants.O_RDWR | constants.O_DIRECT;
export const statBlockBytes = 512;

/**
 * A sparse file that bypasses the page cache. The kernel frees memory by writing to volumes, so a volume must not wait
 * for memory in turn. Offsets and lengths are whole sectors. Each call rejects if the disk fails.
 */
export class DirectFile {
  readonly #descriptor: number;
  /** The same file, opened so that each write is durable. */
  #durable: number | undefined;
  /** A killed process may have left writes in the cache of the disk. */
  #hasUnsyncedWrites = true;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Creates a missing file. */
  static async open(path: string): Promise<DirectFile> {
    return new DirectFile(await promisify(open)(path, directFlags | constants.O_CREAT, privateFileMode));
  }

  get length(): number {
    return fstatSync(this.#descriptor).size;
  }

  /** The space that it takes on the disk. */
  get allocatedBytes(): number {
    return fstatSync(this.#descriptor).blocks * statBlockBytes;
  }

  /** Whether a path leads to this file. */
  isAt(path: string): boolean {
    return attempt(() => statSync(path).ino) === fstatSync(this.#descriptor).ino;
  }

  extendTo(length: number): void {
    if (length <= this.length) return;

    this.#hasUnsyncedWrites = true;
    ftruncateSync(this.#descriptor, length);
  }

  /** Beyond its end the file has zeros. */
  async read({ offset, length }: Range): Promise<Buffer> {
    const result = Buffer.allocUnsafe(length);

    for (let at = 0; at < length; at += transferBytesMax)
      await withAlignedBuffer(async (buffer) => {
        const wanted = Math.min(transferBytesMax, length - at);
        const { bytesRead } = await readAt(this.#descriptor, buffer, 0, wanted, offset + at);

        buffer.fill(0, bytesRead, wanted);
        buffer.copy(result, at, 0, wanted);
      });

    return result;
  }

  get hasUnsyncedWrites(): boolean {
    return this.#hasUnsyncedWrites;
  }

  /** Writes pieces that follow each other, at most `transferBytesMax` together. */
  write(offset: number, pieces: readonly Bytes[]): Promise<void> {
    this.#hasUnsyncedWrites = true;

    return this.#writeTo(this.#descriptor, offset, pieces);
  }

  /** Like `write`, but these bytes need no `sync`. That saves one trip through the pool of threads. */
  writeDurably(offset: number, pieces: readonly Bytes[]): Promise<void> {
    this.#durable ??= openSync(`/proc/self/fd/${this.#descriptor}`, directFlags | constants.O_DSYNC);

    return this.#writeTo(this.#durable, offset, pieces);
  }

  #writeTo(descriptor: number, offset: number, pieces: readonly Bytes[]): Promise<void> {
    return withAlignedBuffer(async (buffer) => {
      let length = 0;
      for (const piece of pieces) {
        buffer.set(piece, length);
        length += piece.length;
      }

      for (let at = 0; at < length;)
        at += (await writeAt(descriptor, buffer, at, length - at, offset + at)).bytesWritten;
    });
  }

  /** Frees a range, which then has zeros. */
  punch(range: Range): Promise<void> {
    this.#hasUnsyncedWrites = true;

    return punchHole(this.#descriptor, range);
  }

  /** No write may be in progress. */
  async sync(): Promise<void> {
    if (this.#hasUnsyncedWrites) await syncData(this.#descriptor);

    this.#hasUnsyncedWrites = false;
  }

  /** No call may be in progress. */
  close(): void {
    close(this.#descriptor, () => undefined);
    if (this.#durable !== undefined) close(this.#durable, () => undefined);
  }
}
