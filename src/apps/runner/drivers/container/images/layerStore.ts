import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../../foundation/base/index.ts';
import { publishFile } from '../../../../../foundation/disk/index.ts';
import { type Machine, makePrivate, privateFileMode } from '../../../machine/index.ts';
import { digestOf, digestsIn, hexOf, type ImageStore, removeUnless } from './imageStore.ts';
import { type PackedLayer, unpackLayer } from './layerUnpacking.ts';
import { digestPattern } from './manifest.ts';

const layersName = 'layers';
/** For each image, a file with the IDs of its layers. */
const stacksName = 'stacks';
/** Earlier versions have unpacked each image into one folder. It serves as the only layer of that image. */
const wholeName = 'unpacked';

/** Returns the IDs of the unpacked layers of each image, by its digest. `images`: the folder of the store. */
export function stacksIn(images: string): ReadonlyMap<string, readonly string[]> {
  const folder = join(images, stacksName);
  const linesOf = (digest: string) =>
    attempt(() => readFileSync(join(folder, hexOf(digest)), 'utf8').split('\n')) ?? [];

  return new Map(digestsIn(folder).map((digest) => [digest, linesOf(digest).filter((id) => digestPattern.test(id))]));
}

/**
 * The unpacked layers of this machine. CONT-12: the ID of a layer covers those below it, because its folder depends on
 * them. So images share the layers with which they begin.
 */
export class LayerStore {
  readonly #machine: Machine;
  readonly #store: ImageStore;
  /** By the IDs of the layers. */
  readonly #unpacking = new Map<string, Promise<void>>();
  /** The number of images that are being unpacked. No stack names their layers yet. */
  #unfinished = 0;

  constructor(machine: Machine, store: ImageStore) {
    this.#machine = machine;
    this.#store = store;
  }

  /** The digests of the images that are unpacked. */
  get digests(): readonly string[] {
    return [stacksName, wholeName].flatMap((name) => digestsIn(join(this.#store.folder, name)));
  }

  /** Unpacks the layers of a stored image that are missing. Returns the folders of all, the lowest first. */
  async unpack(digest: string): Promise<readonly string[]> {
    const whole = this.#pathOf(wholeName, digest);
    if (existsSync(whole)) return [whole];

    this.#unfinished++;
    try {
      const ids = await this.#unpackLayers(digest);
      await this.#recordStack(digest, ids);

      return ids.map((id) => this.#pathOf(layersName, id));
    } finally {
      this.#unfinished--;
    }
  }

  /** Removes the other images, and the layers that only they have. */
  retain(isUsed: (digest: string) => boolean): void {
    const { folder } = this.#store;
    removeUnless(join(folder, wholeName), isUsed);
    if (this.#unfinished > 0) return;

    removeUnless(join(folder, stacksName), isUsed);

    // A stack that cannot be read must not cost a running container its files.
    const stacks = [...stacksIn(folder).values()];
    if (stacks.some(({ length }) => length === 0)) return;

    const used = new Set(stacks.flat());
    removeUnless(join(folder, layersName), (id) => used.has(id));
  }

  async #unpackLayers(digest: string): Promise<readonly string[]> {
    const layers = await this.#layersOf(digest);
    const ids: string[] = [];

    for (const layer of layers.length === 0 ? [undefined] : layers) {
      const id = digestOf(Buffer.from(JSON.stringify([ids.at(-1), layer?.digest, layer?.diffId])));
      if (!existsSync(this.#pathOf(layersName, id))) await this.#unpackOnce(id, layer, ids);
      ids.push(id);
    }

    return ids;
  }

  async #layersOf(digest: string): Promise<readonly PackedLayer[]> {
    const { layers } = await this.#store.manifestOf(digest);
    const diffIds = (await this.#store.configOf(digest)).rootfs?.diff_ids ?? [];
    if (diffIds.length < layers.length) throw new Error('its configuration names fewer layers than its manifest');

    return layers.map((layer, i) => ({ ...layer, diffId: diffIds[i]! }));
  }

  #unpackOnce(id: string, layer: PackedLayer | undefined, below: readonly string[]): Promise<void> {
    const running = this.#unpacking.get(id);
    if (running !== undefined) return running;

    const store = this.#store;
    const work = { machine: this.#machine, store, signal: new AbortController().signal, say: () => undefined };
    const lower = below.map((one) => this.#pathOf(layersName, one));
    const started = store
      .withScratch((scratch) => unpackLayer({ ...work, scratch }, layer, lower, this.#pathOf(layersName, id)))
      .finally(() => this.#unpacking.delete(id));
    this.#unpacking.set(id, started);

    return started;
  }

  async #recordStack(digest: string, ids: readonly string[]): Promise<void> {
    const path = this.#pathOf(stacksName, digest);
    if (existsSync(path)) return;

    makePrivate(join(this.#store.folder, stacksName));
    await publishFile(path, ids.join('\n'), privateFileMode);
  }

  #pathOf(folder: string, digest: string): string {
    return join(this.#store.folder, folder, hexOf(digest));
  }
}
