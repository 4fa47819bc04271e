import { rangeOf } from '../../../volume/index.ts';
import { sectorBytes, transferBytesMax } from '../limits.ts';
import { DirectFile } from './directFile.ts';
import { isZero } from './zeros.ts';

/** A sparse file of small entries that is kept in memory. A power loss tears no entry within 512 aligned bytes. */
export class TableFile {
  readonly #file: DirectFile;
  readonly #sectors = new Map<number, Buffer>();
  readonly #changed = new Set<number>();
  #storedBytes: number;

  private constructor(file: DirectFile) {
    this.#storedBytes = file.length;
    this.#file = file;
  }

  static async open(path: string): Promise<TableFile> {
    const table = new TableFile(await DirectFile.open(path));

    try {
      await table.#load();
      return table;
    } catch (error) {
      table.close();
      throw error;
    }
  }

  /** Yields the offset and the bytes of each entry that is not all zeros. */
  *entries(entryBytes: number): Iterable<readonly [number, Buffer]> {
    for (const [number, sector] of this.#sectors)
      for (let at = 0; at < sectorBytes; at += entryBytes) {
        const entry = sector.subarray(at, at + entryBytes);
        if (!isZero(entry)) yield [number * sectorBytes + at, entry];
      }
  }

  get(offset: number, length: number): Buffer {
    const start = offset % sectorBytes;

    return this.#sectors.get(Math.floor(offset / sectorBytes))?.subarray(start, start + length) ?? Buffer.alloc(length);
  }

  /** Whether a path leads to this file, and it has not shrunk. */
  isIntactAt(path: string): boolean {
    return this.#file.isAt(path) && this.#file.length >= this.#storedBytes;
  }

  /** The entry reaches the file with the next `sync`. */
  set(offset: number, entry: Buffer): void {
    const number = Math.floor(offset / sectorBytes);
    const sector = this.#sectors.get(number) ?? Buffer.alloc(sectorBytes);

    entry.copy(sector, offset % sectorBytes);
    this.#sectors.set(number, sector);
    this.#changed.add(number);
  }

  async sync(): Promise<void> {
    for (const number of this.#changed) {
      await this.#file.write(number * sectorBytes, [this.#sectors.get(number)!]);
      this.#storedBytes = Math.max(this.#storedBytes, (number + 1) * sectorBytes);
    }

    this.#changed.clear();
    await this.#file.sync();
  }

  close(): void {
    this.#file.close();
  }

  async #load(): Promise<void> {
    for (let part = 0; part * transferBytesMax < this.#file.length; part++) {
      const range = rangeOf(part, transferBytesMax);
      const bytes = await this.#file.read(range);

      for (let at = 0; at < bytes.length; at += sectorBytes) {
        const sector = bytes.subarray(at, at + sectorBytes);
        if (!isZero(sector)) this.#sectors.set((range.offset + at) / sectorBytes, Buffer.from(sector));
      }
    }
  }
}
