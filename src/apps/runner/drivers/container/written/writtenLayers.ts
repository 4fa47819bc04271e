import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { attempt } from '../../../../../foundation/base/index.ts';
import type { LayerOrder, LayerReport } from '../../../../hosting/index.ts';
import { makePrivate, remove } from '../../../machine/index.ts';
import { bundleName } from '../bundle.ts';
import { upperName } from '../layerMounts.ts';
import { endMark, LayerCopy, type LayerCopyHost, stillRuns } from './layerCopy.ts';
import { listLayer, packFiles } from './layerFiles.ts';

/** The file beside the upper folder of an instance with the name of its layer. It outlasts the runner. */
const markName = 'layer';

/** CONT-14: keeps what single containers have written outside their volumes, between instances and for other peers. */
export class WrittenLayers {
  readonly #folder: string;
  readonly #host: LayerCopyHost;
  /** The layers of instances, by the folders of those. */
  readonly #used = new Map<string, string>();
  readonly #copies = new Map<string, LayerCopy>();
  /** Undefined before the first order. */
  #wanted: ReadonlySet<string> | undefined;
  /** Until then the folders of a former runner may have layers. */
  isSettled = false;

  constructor(folder: string, host: LayerCopyHost) {
    this.#folder = folder;
    this.#host = host;

    host.links.serve('layer', async ([name = '', request = '', bytes]) => {
      if (!this.isSettled || !this.#wanted?.has(name)) return undefined;

      return (link) => void this.#answer(link, name, request, Number(bytes)).catch(() => link.destroy());
    });
  }

  get report(): readonly LayerReport[] {
    return [...this.#copies.values()].map(({ report }) => report);
  }

  follow(orders: readonly LayerOrder[]): void {
    for (const [name, copy] of this.#copies) {
      const source = orders.find((one) => one.name === name)?.source;
      if (source?.transfer === copy.source.transfer) copy.source = source;
      else this.#endCopy(name, copy);
    }

    for (const { name, source } of orders)
      if (source !== undefined && !this.#copies.has(name))
        this.#copies.set(name, new LayerCopy(name, source, join(this.#folder, name), this.#host));

    const wanted = new Set(orders.map(({ name }) => name));
    const isSame = this.#wanted?.size === wanted.size && [...wanted].every((name) => this.#wanted!.has(name));
    this.#wanted = wanted;
    if (!isSame) this.#removeUnwanted();
  }

  #endCopy(name: string, copy: LayerCopy): void {
    copy.cancel();
    this.#copies.delete(name);
  }

  /** Notes which layer the instance with a folder writes. Returns false while its predecessor here still has that. */
  use(instance: string, name: string | undefined): boolean {
    if (this.#used.get(instance) === name) return true;

    const upper = upperOf(instance);
    const isOfOther = name !== undefined && this.#userOf(name) !== undefined;
    if (!this.isSettled || isOfOther) return false;

    makePrivate(dirname(upper));
    if (name === undefined) {
      rmSync(markOf(instance), { force: true });
      return this.#used.delete(instance);
    }

    writeFileSync(markOf(instance), name, { flush: true });
    if (!existsSync(upper) && existsSync(join(this.#folder, name))) renameSync(join(this.#folder, name), upper);
    this.#used.set(instance, name);
    return true;
  }

  /** Takes the layer out of the folder of an instance that has ended. */
  keep(instance: string): void {
    this.#used.delete(instance);

    const name = attempt(() => readFileSync(markOf(instance), 'utf8'));
    if (!name || !existsSync(upperOf(instance)) || this.#wanted?.has(name) === false) return;

    // A disk that fails must not end the runner.
    attempt(() => {
      makePrivate(this.#folder);
      void remove(join(this.#folder, name));
      renameSync(upperOf(instance), join(this.#folder, name));
    });
  }

  #userOf(name: string): string | undefined {
    return [...this.#used].find(([, used]) => used === name)?.[0];
  }

  #removeUnwanted(): void {
    const drafts = [...this.#copies.values()].map(({ draft }) => draft);

    for (const name of attempt(() => readdirSync(this.#folder)) ?? []) {
      const path = join(this.#folder, name);
      if (!this.#wanted!.has(name) && !drafts.includes(path)) void remove(path);
    }
  }

  async #answer(link: Duplex, name: string, request: string, bytes: number): Promise<void> {
    const paths = request === 'files' ? await bodyOf(link, bytes) : undefined;
    const user = this.#userOf(name);
    const folder = user === undefined ? join(this.#folder, name) : upperOf(user);
    link.resume();

    if (paths !== undefined) await packFiles(folder, paths, link);
    else if (request === 'final' && user !== undefined) link.write(stillRuns);
    else if (existsSync(folder)) link.write(await listLayer(folder, user !== undefined));

    link.end(endMark);
  }
}

function upperOf(instance: string): string {
  return join(instance, bundleName, upperName);
}

function markOf(instance: string): string {
  return join(instance, bundleName, markName);
}

async function bodyOf(link: Duplex, bytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let left = bytes;

  for await (const chunk of link.iterator({ destroyOnReturn: false })) {
    chunks.push(chunk);
    left -= chunk.length;
    if (left <= 0) break;
  }

  return Buffer.concat(chunks);
}
