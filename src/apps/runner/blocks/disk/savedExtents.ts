import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncPath } from '../../../../foundation/disk/index.ts';
import { rangeOf } from '../../../volume/index.ts';
import { privateDirectoryMode } from '../../machine/index.ts';
import { geometry } from '../limits.ts';
import { DirectFile } from './directFile.ts';
import { TableFile } from './tableFile.ts';
import { isZero } from './zeros.ts';

const mark = Buffer.of(1);

/** The extents that a repair has overwritten: `extents` has them at their own offsets, and `marks` one byte for each. */
export class SavedExtents {
  readonly #extents: DirectFile;
  readonly #marks: TableFile;

  private constructor(extents: DirectFile, marks: TableFile) {
    this.#extents = extents;
    this.#marks = marks;
  }

  /** Creates a missing folder. */
  static async open(folder: string): Promise<SavedExtents> {
    await mkdir(folder, { recursive: true, mode: privateDirectoryMode });
    for (const name of ['extents', 'marks']) (await DirectFile.open(join(folder, name))).close();
    for (const path of [folder, dirname(folder)]) await syncPath(path);

    const marks = await TableFile.open(join(folder, 'marks'));
    return new SavedExtents(await DirectFile.open(join(folder, 'extents')), marks);
  }

  get marked(): readonly number[] {
    return Array.from(this.#marks.entries(mark.length), ([extent]) => extent);
  }

  /** Most extents that a repair fills were empty before, and take no space here. */
  async save(extent: number, image: DirectFile): Promise<void> {
    const range = rangeOf(extent, geometry.extentBytes);
    const bytes = await image.read(range);

    const isStored = isZero(bytes) && isZero(await this.#extents.read(range));
    if (!isStored) await this.#extents.write(range.offset, [bytes]);
  }

  mark(extent: number): void {
    this.#marks.set(extent, mark);
  }

  async restore(extent: number, image: DirectFile): Promise<void> {
    const range = rangeOf(extent, geometry.extentBytes);

    await image.write(range.offset, [await this.#extents.read(range)]);
  }

  async sync(): Promise<void> {
    await this.#extents.sync();
    await this.#marks.sync();
  }

  close(): void {
    this.#extents.close();
    this.#marks.close();
  }
}
