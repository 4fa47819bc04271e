import { rmSync } from 'node:fs';
import { appendFile, chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { freeBytesIn, prepareFolders, storageProblemOf, videoFolders } from '../../../video/server/index.ts';
import { uploadBytesMax, uploadIdleMs, uploadsMax } from '../core/limits.ts';

export const uploadIdPattern = /^[0-9a-f]{16,64}$/;

interface Upload {
  bytes: number;
  /** A part is being written, or the file is being converted. */
  isBusy: boolean;
  readonly expiry: NodeJS.Timeout;
}

/** The video files that clients are sending to this peer. They never enter the store. */
export class Uploads {
  readonly #apps: string;
  readonly #folder: string;
  readonly #uploads = new Map<string, Upload>();

  /** `apps`: the peer's folder for applications. Uploads from before a restart are deleted. */
  constructor(apps: string) {
    this.#apps = apps;
    this.#folder = videoFolders(apps).uploads;
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Adds the next part. The failure is a reason. */
  async append(id: string, offset: number, part: Uint8Array): Promise<Result<unknown, string>> {
    const upload = this.#uploads.get(id) ?? (offset === 0 ? this.#begin(id) : undefined);
    if (upload === undefined && offset === 0) return failure(`this peer has ${uploadsMax} uploads. Try again later`);
    if (upload?.bytes !== offset || upload.isBusy) return failure('the upload was interrupted. Try again');

    upload.isBusy = true;
    const problem = await this.#write(id, offset, part).catch(storageProblemOf);
    upload.isBusy = false;
    upload.bytes += part.length;
    upload.expiry.refresh();
    if (problem === '') return success(undefined);

    this.#remove(id);
    return failure(problem);
  }

  /** Passes the path of a complete upload to `use`, and deletes the file afterwards. */
  async consume<T>(id: string, use: (path: string) => Promise<Result<T, string>>): Promise<Result<T, string>> {
    const upload = this.#uploads.get(id);
    if (upload === undefined || upload.isBusy) return failure('this peer has no such upload. Send the file again');
    upload.isBusy = true;
    return use(join(this.#folder, id)).finally(() => this.#remove(id));
  }

  #begin(id: string): Upload | undefined {
    if (this.#uploads.size >= uploadsMax) return undefined;
    const expire = (): void => void (upload.isBusy || this.#remove(id));
    const upload: Upload = { bytes: 0, isBusy: false, expiry: setTimeout(expire, uploadIdleMs).unref() };
    this.#uploads.set(id, upload);
    return upload;
  }

  async #write(id: string, offset: number, part: Uint8Array): Promise<string> {
    if (offset + part.length > uploadBytesMax) return `the file is larger than ${uploadBytesMax / 1024 ** 3} GiB`;

    if (offset === 0) prepareFolders(this.#apps);
    if (freeBytesIn(this.#folder) < part.length) return storageProblemOf({ code: 'ENOSPC' });

    const path = join(this.#folder, id);
    await appendFile(path, part);

    // ffmpeg may run as another user, and reopens its standard input. The folder keeps other users out.
    await chmod(path, 0o644);
    return '';
  }

  #remove(id: string): void {
    clearTimeout(this.#uploads.get(id)?.expiry);
    this.#uploads.delete(id);
    rmSync(join(this.#folder, id), { force: true });
  }
}
