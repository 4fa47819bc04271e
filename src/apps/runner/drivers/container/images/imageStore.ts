import { createHash, randomBytes } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { chmod, lchown, link, mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { attempt } from '../../../../../foundation/base/index.ts';
import { publish, syncPath } from '../../../../../foundation/disk/index.ts';
import type { PinnedImage } from '../../../../hosting/index.ts';
import { makePassage, makePrivate, remove } from '../../../machine/index.ts';
import { documentBytesMax } from './limits.ts';
import {
  type Descriptor,
  describeImage,
  digestPattern,
  type ImageDocument,
  type Manifest,
  manifestOf,
  parseConfig,
  parseManifest,
} from './manifest.ts';

const gzipMagic = '1f8b';
/** Jails read the blobs of their image. The folder around all images keeps other users out. */
const blobMode = 0o644;

export function hexOf(digest: string): string {
  if (!digestPattern.test(digest)) throw new Error(`invalid digest ${digest}`);
  return digest.slice('sha256:'.length);
}

export function digestOf(bytes: Buffer): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

/** Returns the folder with the blobs of one image, each named by its hash. `images`: the folder of the store. */
export function blobFolderOf(images: string, digest: string): string {
  return join(images, 'complete', hexOf(digest));
}

/** Throws unless the whole image is there. `pathOf`: the file of the blob with a hash. */
export async function checkBlobs(pathOf: (hex: string) => string, digest: string): Promise<void> {
  await checkBlob(pathOf(hexOf(digest)), digest);

  const { config, layers } = await parseManifest(await readDocument(pathOf(hexOf(digest))));
  for (const blob of [config, ...layers]) await checkBlob(pathOf(hexOf(blob.digest)), blob.digest);
}

/** Reads a small file, and follows no link. */
export function readDocument(path: string): Promise<Buffer> {
  const stats = lstatSync(path);
  if (!stats.isFile() || stats.size > documentBytesMax) throw new Error('its description is no file, or too large');

  return readFile(path);
}

async function checkBlob(path: string, digest: string): Promise<void> {
  if (!lstatSync(path).isFile()) throw new Error(`${digest} is no file`);

  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  if (hash.digest('hex') !== hexOf(digest)) throw new Error(`${digest} is damaged`);
}

/**
 * The packed images of this machine. CONT-10: a blob is stored only after its hash was checked, and an image only with
 * all its blobs. Each image has a folder with hard links to them.
 */
export class ImageStore {
  readonly folder: string;
  /** In the layout that `skopeo` expects of a shared folder. */
  readonly sharedBlobs: string;
  readonly #scratch: string;
  #scratchUsers = 0;

  constructor(folder: string) {
    this.folder = folder;
    this.sharedBlobs = join(folder, 'blobs');
    this.#scratch = join(folder, 'scratch');
  }

  get digests(): readonly string[] {
    return digestsIn(join(this.folder, 'complete'));
  }

  has(digest: string): boolean {
    return existsSync(blobFolderOf(this.folder, digest));
  }

  pathOfBlob(digest: string): string {
    return join(this.sharedBlobs, 'sha256', hexOf(digest));
  }

  async manifestOf(digest: string): Promise<Manifest> {
    return parseManifest(await readDocument(this.pathOfBlob(digest)));
  }

  async configOf(digest: string): Promise<ImageDocument> {
    return parseConfig(await readDocument(this.pathOfBlob((await this.manifestOf(digest)).config.digest)));
  }

  async describe(digest: string): Promise<PinnedImage> {
    return describeImage(digest, await this.manifestOf(digest), await this.configOf(digest));
  }

  async describeLayer(digest: string): Promise<Descriptor & { readonly isPacked: boolean }> {
    const path = this.pathOfBlob(digest);
    const magic = await buffer(createReadStream(path, { end: 1 }));

    return { digest, size: statSync(path).size, isPacked: magic.toString('hex') === gzipMagic };
  }

  /** Lends a new folder on the same disk. Meanwhile no blob is removed, so all work on images runs within it. */
  async withScratch<T>(use: (folder: string) => Promise<T>): Promise<T> {
    const folder = join(this.#scratch, randomBytes(8).toString('hex'));
    for (const path of [this.folder, join(this.sharedBlobs, 'sha256'), join(this.folder, 'complete')])
      makePrivate(path);
    makePassage(folder);

    this.#scratchUsers++;
    try {
      return await use(folder);
    } finally {
      await remove(folder);
      this.#scratchUsers--;
    }
  }

  /** Throws if the bytes have another hash. */
  receiveBlob(digest: string, bytes: AsyncIterable<Buffer>): Promise<void> {
    return this.withScratch(async (folder) => {
      await pipeline(bytes, createWriteStream(join(folder, 'blob')));
      await this.takeBlob(digest, join(folder, 'blob'));
    });
  }

  /** Takes a file from a scratch folder in which no program runs any more. */
  async takeBlob(digest: string, path: string): Promise<void> {
    if (existsSync(this.pathOfBlob(digest))) return;

    await checkBlob(path, digest);
    await lchown(path, process.getuid!(), process.getgid!());
    if (!existsSync(this.pathOfBlob(digest))) await publish(path, this.pathOfBlob(digest));
  }

  /** Takes an image that `skopeo` or `buildah` has written in the format `dir:`. Returns its digest. */
  async takeDirectory(folder: string): Promise<string> {
    if (!lstatSync(folder).isDirectory()) throw new Error('no image was written');

    const { config, layers } = await parseManifest(await readDocument(join(folder, 'manifest.json')));
    for (const { digest } of layers) await this.takeBlob(digest, join(folder, hexOf(digest)));

    return this.assemble(await readDocument(join(folder, hexOf(config.digest))), layers);
  }

  /** Stores an image again from a folder with links to its blobs. */
  async takeLinks(digest: string, folder: string): Promise<void> {
    if (this.has(digest)) return;

    const take = (blob: string) =>
      existsSync(this.pathOfBlob(blob)) || link(join(folder, hexOf(blob)), this.pathOfBlob(blob));
    await checkBlobs((hex) => join(folder, hex), digest);
    await take(digest);

    for (const blob of await this.#blobsOf(digest)) await take(blob);
    await this.complete(digest);
  }

  /** Makes an image of a configuration and stored layers. Returns its digest. */
  async assemble(config: Buffer, layers: readonly Descriptor[]): Promise<string> {
    await parseConfig(config);

    const described = layers.map(({ digest }) => this.describeLayer(digest));
    const manifest = manifestOf({ digest: digestOf(config), size: config.length }, await Promise.all(described));

    for (const bytes of [config, manifest]) await this.receiveBlob(digestOf(bytes), Readable.from([bytes]));
    await this.complete(digestOf(manifest));

    return digestOf(manifest);
  }

  /** Called when all blobs of an image are stored. */
  complete(digest: string): Promise<void> {
    return this.withScratch(async (folder) => {
      const draft = join(folder, 'image');
      await mkdir(draft);
      await chmod(draft, 0o755);

      for (const blob of await this.#blobsOf(digest)) {
        await this.#dropSecondCopy(blob, join(folder, 'link'));
        await chmod(this.pathOfBlob(blob), blobMode);
        await link(this.pathOfBlob(blob), join(draft, hexOf(blob)));
      }

      await syncPath(join(this.sharedBlobs, 'sha256'));
      await publish(draft, blobFolderOf(this.folder, digest)).catch((error) => {
        if (!this.has(digest)) throw error;
      });
    });
  }

  /** Removes the damaged blobs of an image, and the images that have them, so that they are fetched again. */
  async dropDamage(digest: string): Promise<void> {
    for (const blob of digestsIn(blobFolderOf(this.folder, digest))) {
      const isWhole = await checkBlob(this.pathOfBlob(blob), blob).then(
        () => true,
        () => false,
      );
      if (isWhole) continue;

      const folders = this.digests.map((image) => blobFolderOf(this.folder, image));
      for (const folder of folders.filter((one) => existsSync(join(one, hexOf(blob))))) await remove(folder);
      await rm(this.pathOfBlob(blob), { force: true });
    }
  }

  /** Removes other images and leftovers, unless work is in progress. */
  retain(isUsed: (digest: string) => boolean): void {
    if (this.#scratchUsers > 0) return;

    // The number of links would not do, because `skopeo` replaces a blob that it writes again.
    const blobs = new Set(this.digests.filter(isUsed).flatMap((image) => namesIn(blobFolderOf(this.folder, image))));
    removeUnless(join(this.folder, 'complete'), isUsed);
    removeUnless(this.#scratch, () => false);
    removeUnless(join(this.sharedBlobs, 'sha256'), (blob) => blobs.has(hexOf(blob)));
  }

  /** `skopeo` writes a layer again if it has to compress it. The file that another image links to takes its place. */
  async #dropSecondCopy(blob: string, draft: string): Promise<void> {
    const first = this.digests.map((image) => join(blobFolderOf(this.folder, image), hexOf(blob))).find(existsSync);
    if (first === undefined || statSync(first).ino === statSync(this.pathOfBlob(blob)).ino) return;

    await link(first, draft);
    await rename(draft, this.pathOfBlob(blob));
  }

  async #blobsOf(digest: string): Promise<ReadonlySet<string>> {
    const { config, layers } = await this.manifestOf(digest);
    return new Set([digest, ...[config, ...layers].map((blob) => blob.digest)]);
  }
}

function namesIn(folder: string): readonly string[] {
  return attempt(() => readdirSync(folder)) ?? [];
}

export function digestsIn(folder: string): readonly string[] {
  return namesIn(folder)
    .map((name) => `sha256:${name}`)
    .filter((digest) => digestPattern.test(digest));
}

/** Removes all entries of a folder, except those that are named by a digest in use. */
export function removeUnless(folder: string, isUsed: (digest: string) => boolean): void {
  const used = new Set(digestsIn(folder).filter(isUsed).map(hexOf));
  for (const name of namesIn(folder)) if (!used.has(name)) void remove(join(folder, name));
}
