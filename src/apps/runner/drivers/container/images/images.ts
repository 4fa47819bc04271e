import { join } from 'node:path';
import { type RepositoryOrder, shortDigest, type WantedImage } from '../../../../hosting/index.ts';
import type { DataLinks, RemoteRunner } from '../../../links/index.ts';
import type { Machine } from '../../../machine/index.ts';
import { BuildCaches } from '../build/buildCaches.ts';
import { ImageStore } from './imageStore.ts';
import { ImageTransfer } from './imageTransfer.ts';
import { LayerStore } from './layerStore.ts';
import { refetchMs, tidyMs, unclaimedMs } from './limits.ts';
import { UnpackedImage } from './unpackedImage.ts';

export interface ImagesInit {
  readonly machine: Machine;
  readonly folder: string;
  readonly links: DataLinks;
  /** Returns the digests of the containers on this machine. */
  inUse(): readonly string[];
  repository(): RepositoryOrder | undefined;
  onFault(error: Error): void;
}

/** Keeps the images on this machine that it needs, and removes the others. */
export class Images {
  readonly store: ImageStore;
  readonly transfer: ImageTransfer;
  readonly buildCaches: BuildCaches;
  readonly #init: ImagesInit;
  readonly #layers: LayerStore;
  readonly #opened = new Map<string, UnpackedImage>();
  /** By digest: work in progress, when a new image arrived, and when a fetch in advance failed. */
  readonly #opening = new Map<string, Promise<UnpackedImage>>();
  readonly #arrivedMs = new Map<string, number>();
  readonly #failedMs = new Map<string, number>();
  /** Undefined until the peer has read the records. */
  #wanted: readonly WantedImage[] | undefined;
  #isPreparing = false;

  constructor(init: ImagesInit) {
    this.#init = init;
    this.store = new ImageStore(init.folder);
    this.#layers = new LayerStore(init.machine, this.store);
    this.buildCaches = new BuildCaches(join(init.folder, 'builds'));
    this.transfer = new ImageTransfer(this.store, init.links, (digest, from) => {
      this.onArrival(digest);
      return this.open(digest, [from]);
    });

    void init.machine.isAlone.then(() => setInterval(() => this.#tidy(), tidyMs).unref());
  }

  /** The digests of the images that can start at once. */
  get unpacked(): readonly string[] {
    return this.#layers.digests;
  }

  follow(wanted: readonly WantedImage[]): void {
    this.#wanted = wanted;
    for (const { digest } of wanted) this.#arrivedMs.delete(digest);
    for (const digest of this.#failedMs.keys())
      if (!wanted.some((one) => one.digest === digest)) this.#failedMs.delete(digest);
  }

  /** Keeps a new image until a release names it. */
  onArrival(digest: string): void {
    this.#arrivedMs.set(digest, performance.now());
  }

  /** Fetches and unpacks an image, unless that is done. */
  open(digest: string, sources: readonly RemoteRunner[] = []): Promise<UnpackedImage> {
    const opening =
      this.#opening.get(digest) ?? this.#open(digest, sources).finally(() => this.#opening.delete(digest));
    this.#opening.set(digest, opening);

    return opening;
  }

  async #open(digest: string, sources: readonly RemoteRunner[]): Promise<UnpackedImage> {
    const { store } = this;
    await this.fetch(digest, sources);

    try {
      const image = this.#opened.get(digest) ?? (await this.#unpack(digest));
      this.#opened.set(digest, image);
      return image;
    } catch (error) {
      await store.dropDamage(digest);
      throw new Error(`the image ${shortDigest(digest)} cannot be unpacked: ${(error as Error).message}`);
    } finally {
      this.#init.machine.changed();
    }
  }

  /** Gets the packed image, unless this machine has it. */
  async fetch(digest: string, sources: readonly RemoteRunner[] = []): Promise<void> {
    if (this.store.has(digest)) return;

    const holders = this.#wanted?.find((one) => one.digest === digest)?.holders ?? [];
    const attempts = [...sources, ...holders].map((from) => () => this.transfer.fetch(digest, from));
    const repository = this.#init.repository();
    if (repository !== undefined) attempts.push(() => this.transfer.restore(digest, repository));

    const problems = new Set(sources.length + holders.length === 0 ? ['no running peer has it'] : []);
    for (const attempt of attempts) {
      await attempt().catch(({ message }: Error) => problems.add(message));
      if (this.store.has(digest)) return this.#init.machine.changed();
    }

    throw new Error(`the image ${shortDigest(digest)} cannot be fetched: ${[...problems].join('; ')}`);
  }

  async #unpack(digest: string): Promise<UnpackedImage> {
    const layers = await this.#layers.unpack(digest);
    const { config } = await this.store.configOf(digest);

    return this.store.withScratch((scratch) => UnpackedImage.open(layers, config, scratch));
  }

  #retainUnpacked(isUsed: (digest: string) => boolean): void {
    for (const [digest, image] of this.#opened) {
      if (isUsed(digest)) continue;

      image.close();
      this.#opened.delete(digest);
    }

    this.#layers.retain(isUsed);
  }

  #tidy(): void {
    const wanted = this.#wanted;
    if (wanted === undefined) return;

    for (const [digest, atMs] of this.#arrivedMs)
      if (performance.now() - atMs > unclaimedMs) this.#arrivedMs.delete(digest);

    const active = new Set([...this.#init.inUse(), ...this.#opening.keys(), ...this.#arrivedMs.keys()]);
    const dutiesFor = (digest: string) => wanted.flatMap((one) => (one.digest === digest ? one.duty : []));
    this.#retainUnpacked((digest) => active.has(digest) || dutiesFor(digest).includes('unpack'));
    this.store.retain((digest) => active.has(digest) || dutiesFor(digest).length > 0);
    this.buildCaches.retain(wanted.flatMap(({ name, isOfRemovedApp }) => (isOfRemovedApp ? [] : name.split('.')[0]!)));

    if (!this.#isPreparing) void this.#prepare(wanted);
  }

  /** One image at a time, and the newest first. */
  async #prepare(wanted: readonly WantedImage[]): Promise<void> {
    this.#isPreparing = true;

    for (const { digest, duty } of wanted.toReversed()) {
      const isDue = performance.now() - (this.#failedMs.get(digest) ?? -refetchMs) >= refetchMs;
      if (duty === 'keep' || !isDue) continue;

      const mustUnpack = duty === 'unpack' && !this.unpacked.includes(digest);
      await (mustUnpack ? this.open(digest) : this.fetch(digest)).catch((error: Error) => {
        if (!this.#failedMs.has(digest)) this.#init.onFault(error);
        this.#failedMs.set(digest, performance.now());
      });
    }

    this.#isPreparing = false;
  }
}
