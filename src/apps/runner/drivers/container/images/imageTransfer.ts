import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { Repository } from '../../../../../management/backup/repository/index.ts';
import type { RepositoryOrder } from '../../../../hosting/index.ts';
import { chunksOf, type DataLinks, type RemoteRunner } from '../../../links/index.ts';
import { errorTailBytesMax, spaceOf } from '../../../machine/index.ts';
import { digestsIn, hexOf, type ImageStore } from './imageStore.ts';
import { documentBytesMax, progressMs, reserveBytes, stalledMsMax } from './limits.ts';
import type { Descriptor } from './manifest.ts';

const done = 'done';

/** Passes images between peers, one blob at a time. */
export class ImageTransfer {
  readonly #store: ImageStore;
  readonly #links: DataLinks;

  /** `onOffer` fetches an image that another peer offers. */
  constructor(store: ImageStore, links: DataLinks, onOffer: (digest: string, from: RemoteRunner) => Promise<unknown>) {
    this.#store = store;
    this.#links = links;

    links.serve('image', async ([request, digest = '', peer = '']) => {
      const path = store.pathOfBlob(digest);
      if (request === 'offer') return (link) => void answerOffer(link, onOffer(digest, { peer, relay: '' }));

      return existsSync(path)
        ? (link) => void pipeline(createReadStream(path), link.resume(), () => undefined)
        : undefined;
    });
  }

  /** Resolves when another peer can run an image of the peer `self`. Rejects with its reason. */
  async offer(digest: string, self: string, to: RemoteRunner): Promise<void> {
    let answer = '';
    for await (const chunk of await this.#request(to, ['offer', digest, self], Number.POSITIVE_INFINITY))
      answer = (answer + String(chunk)).trimStart().slice(0, errorTailBytesMax);

    if (answer !== done) throw new Error(answer || 'the connection has ended');
  }

  fetch(digest: string, from: RemoteRunner): Promise<void> {
    return this.#store.withScratch(async () => {
      await this.#fetchBlob({ digest, size: documentBytesMax }, from);

      const { config, layers } = await this.#store.manifestOf(digest);
      for (const blob of [config, ...layers]) await this.#fetchBlob(blob, from);
      await this.#store.complete(digest);
    });
  }

  /** The hashes prove the content, so the backup of any system will do. */
  async restore(digest: string, { access }: RepositoryOrder): Promise<void> {
    const repository = new Repository(access);
    const snapshot = (await repository.list()).snapshots.find(({ kind, data }) => kind === 'image' && data === digest);
    if (snapshot === undefined) throw new Error('no backup has it');

    await this.#store.withScratch(async (folder) => {
      this.#checkRoom(snapshot.bytes);
      await repository.restore(snapshot.id, folder);

      for (const blob of digestsIn(folder)) await this.#store.takeBlob(blob, join(folder, hexOf(blob)));
      await this.#store.complete(digest);
    });
  }

  async #fetchBlob({ digest, size }: Descriptor, from: RemoteRunner): Promise<void> {
    if (existsSync(this.#store.pathOfBlob(digest))) return;

    this.#checkRoom(size);
    await this.#store.receiveBlob(digest, await this.#request(from, ['blob', digest], size));
  }

  #checkRoom(bytes: number): void {
    if (spaceOf(this.#store.folder).free < bytes + reserveBytes) throw new Error('the disk has no room for it');
  }

  async #request(runner: RemoteRunner, path: readonly string[], bytesMax: number): Promise<AsyncIterable<Buffer>> {
    const link = await this.#links.open(runner, ['image', ...path]);
    if (link === undefined) throw new Error(`${runner.peer} does not answer, or refuses`);

    return chunksOf(link, bytesMax, stalledMsMax);
  }
}

/** Spaces show that the work goes on. */
async function answerOffer(link: Duplex, work: Promise<unknown>): Promise<void> {
  const heartbeat = setInterval(() => link.write(' '), progressMs);
  const answer = await work.then(
    () => done,
    ({ message }: Error) => message,
  );

  clearInterval(heartbeat);
  link.resume().end(answer);
}
