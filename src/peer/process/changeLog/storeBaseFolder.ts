import { appendFile, mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { contains, type Key } from '../../../foundation/base/index.ts';
import type { SystemEntry } from '../../../management/backup/writer/index.ts';
import { appStoresIn, databaseOfKey } from '../../../store/command/index.ts';
import { LogProgress } from '../../../store/state/index.ts';
import {
  type BeforeWrite,
  continuingChunks,
  type Origin,
  pieceNameOf,
  readOrigin,
  replayStore,
  type StoreReplay,
  writeStoreFiles,
} from '../../backupFiles/index.ts';

const baseName = 'base';

/** A local base backup of the stores of applications, with the changes that follow it. */
export class StoreBaseFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  get #base(): string {
    return join(this.path, baseName);
  }

  /** Returns the version from which it can restore the stores. */
  async write(entry: SystemEntry, beforeWrite: BeforeWrite): Promise<number> {
    await mkdir(this.#base, { recursive: true, mode: 0o700 });

    const origin = await writeStoreFiles({ ...entry, isBase: true }, this.#base, beforeWrite, isOfApplication);
    if (origin === undefined) throw new Error('a cell has not told its place in the change log');

    for (const name of await readdir(this.#base)) await syncFile(join(this.#base, name));
    return Math.max(...origin.map(({ version }) => version));
  }

  /** Returns how far its changes go, and the path for further ones. A crash may have cut the last file. */
  async open(): Promise<{ readonly progress: LogProgress; readonly piece: string }> {
    const progress = new LogProgress(await this.#readOrigin());
    const pieces = await this.#listPieces();
    for await (const _chunk of continuingChunks(progress, pieces));

    return { progress, piece: join(this.path, pieceNameOf(pieces.length + 1)) };
  }

  async measure(): Promise<{ readonly baseBytes: number; readonly changeBytes: number }> {
    const base = (await readdir(this.#base)).map((name) => join(this.#base, name));

    return { baseBytes: await bytesOf(base), changeBytes: await bytesOf(await this.#listPieces()) };
  }

  /** Writes the keys as they were at a version. Throws if the changes do not reach that. */
  async replay(
    replay: Omit<StoreReplay, 'base' | 'origin' | 'pieces'> & { readonly lastVersion: number },
  ): Promise<void> {
    const { progress } = await this.open();
    if (progress.closedVersion < replay.lastVersion) throw new Error('the changes in its local backup are damaged');

    await replayStore({
      ...replay,
      base: this.#base,
      origin: await this.#readOrigin(),
      pieces: await this.#listPieces(),
    });
  }

  async #readOrigin(): Promise<Origin> {
    const origin = await readOrigin(this.#base);
    if (origin === undefined) throw new Error('its local backup is missing');

    return origin;
  }

  async #listPieces(): Promise<readonly string[]> {
    const count = (await readdir(this.path)).filter((name) => name !== baseName).length;

    return Array.from({ length: count }, (_, i) => join(this.path, pieceNameOf(i + 1)));
  }
}

/** It creates a missing file. */
export function syncFile(path: string): Promise<void> {
  return appendFile(path, Buffer.alloc(0), { flush: true, mode: 0o600 });
}

function isOfApplication(stored: Key): boolean {
  return contains(appStoresIn(databaseOfKey(stored)), stored);
}

async function bytesOf(paths: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const path of paths) bytes += (await stat(path)).size;

  return bytes;
}
