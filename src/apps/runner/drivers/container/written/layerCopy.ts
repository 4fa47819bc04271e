import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { publish } from '../../../../../foundation/disk/index.ts';
import type { LayerOrder, LayerReport } from '../../../../hosting/index.ts';
import { chunksOf, type DataLinks } from '../../../links/index.ts';
import { makePrivate, remove, spaceOf } from '../../../machine/index.ts';
import { reserveBytes } from '../images/limits.ts';
import {
  layerFinalMsMax,
  layerListBytesMax,
  layerPassesMax,
  layerPollMs,
  layerRestBytes,
  layerRetryMs,
  layerStalledMsMax,
} from '../limits.ts';
import { type Listing, listLayer, parseListing, removeFiles, textOfPaths, unpackFiles } from './layerFiles.ts';

export type LayerSource = NonNullable<LayerOrder['source']>;

export interface LayerCopyHost {
  readonly links: DataLinks;
  openImage(digest: string): Promise<unknown>;
  onChange(): void;
}

/** Each complete response ends with this. A link that breaks can look like one that ends, and so can an archive. */
export const endMark = Buffer.from('\0the end of the response\0');
/** The response of a peer whose container still runs. */
export const stillRuns = 'runs';

/** One transfer of a written layer to this peer: most of it while the container serves, and the rest after its end. */
export class LayerCopy {
  source: LayerSource;
  readonly #name: string;
  readonly #folder: string;
  readonly #draft: string;
  readonly #host: LayerCopyHost;
  /** The entries that the draft has, as the source has listed them. Undefined: the draft must begin anew. */
  #copied: Listing | undefined;
  #state: LayerReport['state'] = 'copying';
  #problem: string | undefined;
  #isCancelled = false;

  /** `folder` appears when the copy is complete. */
  constructor(name: string, source: LayerSource, folder: string, host: LayerCopyHost) {
    this.source = source;
    this.#name = name;
    this.#folder = folder;
    this.#draft = `${folder}.${source.transfer}`;
    this.#host = host;
    void this.#run().finally(() => remove(this.#draft));
  }

  get draft(): string {
    return this.#draft;
  }

  get report(): LayerReport {
    return { name: this.#name, transfer: this.source.transfer, state: this.#state, problem: this.#problem };
  }

  cancel(): void {
    this.#isCancelled = true;
  }

  async #run(): Promise<void> {
    let failingSinceMs: number | undefined;

    while (!this.#isCancelled && this.#state !== 'taken') {
      try {
        await this.#step();
        failingSinceMs = undefined;
      } catch (error) {
        if (this.source.isFinal) failingSinceMs ??= performance.now();

        // The service is down meanwhile, so it does not wait for ever.
        const isLate = performance.now() - (failingSinceMs ?? Number.POSITIVE_INFINITY) > layerFinalMsMax;
        this.#update(isLate ? 'failed' : 'copying', (error as Error).message);
        await pause(layerRetryMs);
      }
    }
  }

  async #step(): Promise<void> {
    if (this.source.isFinal) return this.#finish();
    if (this.#state === 'copied') return pause(layerPollMs);

    if (this.source.image !== undefined) await this.#host.openImage(this.source.image);
    for (let passes = 0; passes < layerPassesMax; passes++)
      if ((await this.#copyChanges((await this.#list('now'))!)) < layerRestBytes) break;

    this.#update('copied');
  }

  async #finish(): Promise<void> {
    const listing = await this.#list('final');
    if (listing === undefined) return pause(layerPollMs);

    await this.#copyChanges(listing);
    await this.#verify(listing);
    if (this.#isCancelled) return;

    void remove(this.#folder);
    await publish(this.#draft, this.#folder);
    this.#update('taken');
  }

  /** Returns undefined if the final one is not there yet. */
  async #list(moment: 'now' | 'final'): Promise<Listing | undefined> {
    const bytes = await buffer(await this.#request([moment], layerListBytesMax));

    return bytes.equals(Buffer.from(stillRuns)) ? undefined : parseListing(bytes);
  }

  /** Returns the size of the files that it has copied. */
  async #copyChanges(listing: Listing): Promise<number> {
    if (this.#copied === undefined) await remove(this.#draft);
    makePrivate(this.#draft);

    const before = this.#copied ?? new Map();
    const gone = [...before].filter(([path, { type }]) => listing.get(path)?.type !== type).map(([path]) => path);
    const changed = [...listing].filter(([path, { stamp }]) => before.get(path)?.stamp !== stamp);
    const bytes = changed.reduce((sum, [, entry]) => sum + entry.diskBytes, 0);
    if (spaceOf(this.#draft).free < bytes + reserveBytes) throw new Error('the disk has no room for its files');

    this.#copied = undefined;
    await removeFiles(this.#draft, gone);

    const paths = textOfPaths(changed.map(([path]) => path));
    if (changed.length > 0)
      await unpackFiles(this.#draft, await this.#request(['files', paths.length], Number.POSITIVE_INFINITY, paths));

    this.#copied = listing;
    return bytes;
  }

  async #verify(listing: Listing): Promise<void> {
    const own = parseListing(await listLayer(this.#draft));
    const isSame = [...listing].every(
      ([path, { type, bytes }]) => own.get(path)?.type === type && (type !== 'f' || own.get(path)?.bytes === bytes),
    );
    if (isSame && own.size === listing.size) return;

    this.#copied = undefined;
    throw new Error('the copy of its files differs from them');
  }

  async #request(path: readonly (string | number)[], bytesMax: number, body?: Buffer): Promise<AsyncIterable<Buffer>> {
    const link = await this.#host.links.open(this.source, ['layer', this.#name, ...path]);
    if (link === undefined) throw new Error(`${this.source.peer} does not answer`);

    if (body !== undefined) link.write(body);
    return beforeEndMark(chunksOf(link, bytesMax, layerStalledMsMax));
  }

  #update(state: LayerReport['state'], problem?: string): void {
    this.#state = state;
    this.#problem = problem;
    this.#host.onChange();
  }
}

/** Yields a response without its end mark. Throws if that is missing. */
export async function* beforeEndMark(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held: Buffer = Buffer.of();

  for await (const chunk of chunks) {
    const bytes = Buffer.concat([held, chunk]);
    held = bytes.subarray(-endMark.length);
    yield bytes.subarray(0, -endMark.length);
  }

  if (!held.equals(endMark)) throw new Error('the transfer has broken off');
}
