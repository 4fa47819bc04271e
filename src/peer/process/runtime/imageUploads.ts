import { createHash } from 'node:crypto';
import { readdirSync, statfsSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { roomBytesMin } from '../../../apps/hosting/index.ts';
import { makePassage, makePrivate, privateFileMode, remove } from '../../../apps/runner/index.ts';
import { attempt, failure, type Result, success, usableSpaceIn } from '../../../foundation/base/index.ts';
import { imageUploadKeptMs } from '../core/limits.ts';

/** The files from which this peer makes images. An archive arrives in parts before its deployment. */
export class ImageUploads {
  readonly #folder: string;
  #cleanup: NodeJS.Timeout | undefined;

  /** `apps`: the folder for applications. */
  constructor(apps: string) {
    this.#folder = join(apps, 'uploads');
    this.#removeAll();
  }

  pathOf(app: string, name: string): string {
    return join(this.#folder, createHash('sha256').update(`${app} ${name}`).digest('hex'));
  }

  /** A part at offset 0 begins the file again. */
  async add(app: string, name: string, offset: number, part: Uint8Array): Promise<Result<number, string>> {
    const path = this.pathOf(app, name);
    makePassage(dirname(this.#folder));
    makePrivate(this.#folder);

    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (offset !== 0 && offset !== size)
      return failure(`this peer has ${size} bytes of it, not ${offset}. Deploy again`);

    if (usableSpaceIn(statfsSync(this.#folder)).freeBytes < part.length + roomBytesMin) {
      await remove(path);
      return failure('the disk of the peer has no room for it');
    }

    clearTimeout(this.#cleanup);
    this.#cleanup = setTimeout(() => this.#removeAll(), imageUploadKeptMs).unref();

    await writeFile(path, part, { flag: offset === 0 ? 'w' : 'a', mode: privateFileMode });
    return success(offset + part.length);
  }

  #removeAll(): void {
    for (const name of attempt(() => readdirSync(this.#folder)) ?? []) void remove(join(this.#folder, name));
  }
}
