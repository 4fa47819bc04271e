import { hash } from 'node:crypto';
import { existsSync, linkSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, shellWord } from '../../../../../foundation/base/index.ts';
import { shortDigest } from '../../../../hosting/index.ts';
import { writeLayout } from '../images/imageLayout.ts';
import { type Pulled, type PullRequest, pullImage } from '../images/imagePull.ts';
import { parseReference } from '../images/imageReference.ts';
import { blobFolderOf } from '../images/imageStore.ts';
import type { ImageWork } from '../images/imageWork.ts';
import { splitPair } from './instructions.ts';
import { baseImagesMax } from './limits.ts';
import type { Base } from './stageScope.ts';

const referencePattern = /^(\w[\w.-]*(:\d+)?\/)?\w[\w./-]*(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?$/;

/** The images that a build uses. They are pulled outside of its jail, which never gets the password of a registry. */
export class BaseImages {
  readonly #work: ImageWork;
  readonly #request: PullRequest;
  readonly #cache: string;
  /** By reference and platform. */
  readonly #pulled = new Map<string, Base>();
  /** By digest. */
  readonly #names = new Map<string, string>();

  /** `cache`: it keeps them for the next build, which then downloads only what has changed. */
  constructor(work: ImageWork, request: PullRequest, cache: string) {
    this.#cache = cache;
    this.#work = work;
    this.#request = request;
  }

  get blobFolders(): readonly string[] {
    return [...this.#names.keys()].map((digest) => blobFolderOf(this.#work.store.folder, digest));
  }

  async pull(reference: string, platform = this.#request.platform): Promise<Base> {
    const key = `${reference} ${platform}`;
    const base = this.#pulled.get(key) ?? (await this.#download(reference, platform));
    this.#pulled.set(key, base);

    return base;
  }

  /** Returns the commands that add the images to the storage of `buildah`. */
  prepareImports(buildah: string): readonly string[] {
    return [...this.#names].flatMap(([digest, name]) => [
      `selfman_base=$(${buildah} pull --quiet --signature-policy=policy.json oci:${writeLayout(this.#work, digest)})`,
      `${buildah} tag "$selfman_base" ${shellWord(name)}`,
    ]);
  }

  async #pullThroughCache(reference: string, platform: string | undefined): Promise<Pulled> {
    const { store } = this.#work;
    const note = join(this.#cache, `pulled-${hash('sha256', `${reference} ${platform}`)}`);
    const last: Pulled | undefined = attempt(() => JSON.parse(readFileSync(note, 'utf8')));
    const known =
      last &&
      (await store.takeLinks(last.digest, this.#cache).then(
        () => last,
        () => undefined,
      ));

    const pulled = await pullImage(this.#work, reference, { ...this.#request, platform }, known);
    const blobs = blobFolderOf(store.folder, pulled.digest);
    for (const name of readdirSync(blobs))
      if (!existsSync(join(this.#cache, name))) linkSync(join(blobs, name), join(this.#cache, name));

    writeFileSync(note, JSON.stringify(pulled));
    return pulled;
  }

  async #download(reference: string, platform: string | undefined): Promise<Base> {
    if (!referencePattern.test(reference))
      throw new Error(`invalid image "${reference}". Name a stage, or an image in a registry`);
    if (this.#pulled.size >= baseImagesMax) throw new Error(`a build can use at most ${baseImagesMax} images`);

    this.#work.say(`pulling ${reference}`);
    const { digest } = await this.#pullThroughCache(reference, platform);
    const name = this.#names.get(digest) ?? `${parseReference(reference).name}:${shortDigest(digest)}`;
    this.#names.set(digest, name);

    const { config } = await this.#work.store.configOf(digest);
    const environment = new Map((config.Env ?? []).map(splitPair).map(([key, value = '']) => [key, value]));
    return { name, environment, folder: config.WorkingDir ?? '/', user: config.User || undefined };
  }
}
