import { randomBytes } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { remove } from '../../../apps/runner/index.ts';
import type { Bytes } from '../../../foundation/base/index.ts';
import { syncPath } from '../../../foundation/disk/index.ts';
import { freeBytesIn } from './folders.ts';
import { hashOf } from './media.ts';

/** Exists when all files of the stream are on the disk, synced. */
const completeName = 'complete';

/** The files of one stream on the disk, named by their hashes. */
export class FileFolder {
  readonly #path: string;
  isComplete: boolean;

  constructor(path: string) {
    this.#path = path;
    this.isComplete = existsSync(join(path, completeName));
  }

  /** Returns undefined if the file is missing or damaged. */
  async read(hash: string): Promise<Bytes | undefined> {
    const content = await readFile(join(this.#path, hash)).catch(() => undefined);
    return content !== undefined && hashOf(content) === hash ? content : undefined;
  }

  /** Rejects with the error of the file system, and with ENOSPC if only the reserve of the disk is left. */
  async write(hash: string, content: Bytes, reserveBytes?: number): Promise<void> {
    await mkdir(this.#path, { recursive: true });
    if (freeBytesIn(this.#path, reserveBytes) < content.length)
      throw Object.assign(new Error('disk full'), { code: 'ENOSPC' });
    const partial = join(this.#path, `.${randomBytes(8).toString('hex')}`);
    try {
      const file = await open(partial, 'w');
      await file
        .writeFile(content)
        .then(() => file.datasync())
        .finally(() => file.close());
      await rename(partial, join(this.#path, hash));
    } finally {
      await rm(partial, { force: true });
    }
  }

  async markComplete(): Promise<void> {
    await syncPath(this.#path);
    await this.write(completeName, new Uint8Array());
    for (const folder of [this.#path, dirname(this.#path)]) await syncPath(folder);
    this.isComplete = true;
  }

  markDamaged(): void {
    this.isComplete = false;
    try {
      rmSync(join(this.#path, completeName), { force: true });
    } catch {
      // The disk accepts no changes. The next read after a restart finds the damage again.
    }
  }

  remove(): void {
    this.isComplete = false;
    void remove(this.#path);
  }
}
