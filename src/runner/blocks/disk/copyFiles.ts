import { existsSync, readFileSync, renameSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { syncPath } from '../../../disk/index.ts';
import {
  blankStamp,
  type DiskOperation,
  dirtyStamp,
  type Header,
  newHeader,
  noLineage,
  type Stamp,
  type StoredCopy,
} from '../../../volume/index.ts';
import { replacedName } from '../../data/index.ts';
import { makePassage, privateDirectoryMode } from '../../machine/index.ts';
import { DirectFile } from './directFile.ts';
import { SavedExtents } from './savedExtents.ts';
import { TableFile } from './tableFile.ts';

/** The folder of a copy, in the `base` of its `StoreFolder`. docs/internals/volumes.md has the format. */
export const blocksName = 'blocks';

const format = 1;
const headerBytes = 512;
const stampBytes = 8;
const storedStamps: Readonly<Record<Stamp, string>> = {
  [blankStamp]: '00'.repeat(stampBytes),
  [dirtyStamp]: 'ff'.repeat(stampBytes),
};

/** The files of one copy. Each operation rejects if the disk fails, and can be repeated. */
export class CopyFiles {
  readonly folder: string;
  readonly image: DirectFile;
  readonly #stamps: TableFile;
  #saved: SavedExtents | undefined;
  /** Gets the folder in which overwritten extents stay. */
  onSetAside: ((place: string) => void) | undefined;

  private constructor(folder: string, image: DirectFile, stamps: TableFile) {
    this.folder = folder;
    this.image = image;
    this.#stamps = stamps;
  }

  /** Creates an empty copy if there is none. */
  static async open(base: string): Promise<CopyFiles> {
    const folder = join(base, blocksName);
    const image = join(folder, 'image');
    const stamps = join(folder, 'stamps');

    // Stamps without their image would pass for a whole copy.
    if (!existsSync(image)) await rm(folder, { recursive: true, force: true });

    makePassage(dirname(base));
    await mkdir(folder, { recursive: true, mode: privateDirectoryMode });
    for (const path of [stamps, image]) (await DirectFile.open(path)).close();
    for (const path of [folder, base, dirname(base), dirname(dirname(base))]) await syncPath(path);

    const table = await TableFile.open(stamps);
    const files = new CopyFiles(folder, await DirectFile.open(image), table);
    if (existsSync(files.#savedFolder)) await files.#openSaved();

    return files;
  }

  get stored(): StoredCopy {
    const stamps = new Map<number, Stamp>();
    for (const [offset, entry] of this.#stamps.entries(stampBytes)) {
      const digits = entry.toString('hex');
      const stamp = digits === storedStamps[dirtyStamp] ? dirtyStamp : digits;
      if (offset >= headerBytes) stamps.set((offset - headerBytes) / stampBytes, stamp);
    }

    const [[, first] = []] = this.#stamps.entries(headerBytes);
    return { header: headerIn(first), stamps, saved: new Set(this.#saved?.marked) };
  }

  async execute(operation: Exclude<DiskOperation, { readonly kind: 'write' }>): Promise<void> {
    switch (operation.kind) {
      case 'stamp': {
        const { region, stamp } = operation;
        return this.#stamps.set(headerBytes + region * stampBytes, Buffer.from(storedStamps[stamp] ?? stamp, 'hex'));
      }
      case 'header':
        return this.#stamps.set(0, Buffer.from(JSON.stringify({ format, ...operation.header }).padEnd(headerBytes)));
      case 'save':
        return (await this.#openSaved()).save(operation.extent, this.image);
      case 'markSaved':
        return (await this.#openSaved()).mark(operation.extent);
      case 'restore':
        return (await this.#openSaved()).restore(operation.extent, this.image);
      case 'dropSaved':
        return this.#removeSaved((folder) => rm(folder, { recursive: true }));
      case 'setSavedAside':
        return this.#removeSaved((folder) => this.#setAside(folder));
      case 'sync':
        await this.image.sync();
        await this.#stamps.sync();
        return this.#saved?.sync();
    }
  }

  close(): void {
    for (const file of [this.image, this.#stamps, this.#saved]) file?.close();
  }

  get #savedFolder(): string {
    return join(this.folder, 'saved');
  }

  async #openSaved(): Promise<SavedExtents> {
    this.#saved ??= await SavedExtents.open(this.#savedFolder);
    return this.#saved;
  }

  async #setAside(folder: string): Promise<void> {
    const place = setAside(dirname(this.folder), folder);

    await syncPath(dirname(place));
    this.onSetAside?.(place);
  }

  async #removeSaved(remove: (folder: string) => Promise<void>): Promise<void> {
    this.#saved?.close();
    this.#saved = undefined;

    if (existsSync(this.#savedFolder)) await remove(this.#savedFolder);
    await syncPath(this.folder);
  }
}

/** Called before a surplus copy is removed. VOL-6: one of another lineage may have the only copy of flushed writes. */
export function preserveOtherLineage(base: string, lineage: string): void {
  const folder = join(base, blocksName);
  const own = headerIn(attempt(() => readFileSync(join(folder, 'stamps')))).lineage;

  if (own !== noLineage && own !== lineage) attempt(() => setAside(base, folder));
}

/** A copy with a damaged header has no lineage, so it never takes over before a repair. */
function headerIn(stamps: Buffer | undefined): Header {
  const found = stamps && attempt(() => JSON.parse(stamps.toString('utf8', 0, headerBytes)));

  return found?.format === format ? { lineage: found.lineage, phase: found.phase } : newHeader;
}

/** Moves a part of a copy to the replaced files, where it expires. Returns its new path. */
function setAside(base: string, path: string): string {
  const replaced = join(dirname(base), replacedName);
  const place = join(replaced, `${Date.now()}.${basename(base)}`);
  makePassage(replaced);
  renameSync(path, place);

  return place;
}
