import { chmodSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { copiesWanted, type ImageSource, type PinnedImage } from '../../../../hosting/index.ts';
import type { RemoteRunner } from '../../../links/index.ts';
import type { Machine } from '../../../machine/index.ts';
import type { BuildCaches } from '../build/buildCaches.ts';
import { buildImage } from '../build/imageBuild.ts';
import { importArchive, listTags, type Pulled, type PullRequest, pullImage, readDigest } from './imagePull.ts';
import type { Images } from './images.ts';
import type { ImageWork } from './imageWork.ts';

/** The request of a deployment for one image. */
export interface ImageJob extends PullRequest {
  readonly kind: 'image';
  readonly id: string;
  /** The arguments of a build are expanded, and its secrets have their values. */
  readonly source: ImageSource;
  /** The path of the uploaded archive, or for a build that of the packed release. The job may take the file. */
  readonly file: string | undefined;
  /** The image that an earlier release has for the same reference. */
  readonly known?: Pulled | undefined;
  /** The peers that can run containers, the preferred ones first. */
  readonly peers: readonly (RemoteRunner & { readonly architecture: string })[];
}

/** A question to a registry. */
export interface RegistryJob extends Omit<PullRequest, 'platform'> {
  readonly kind: 'registry';
  readonly id: string;
  readonly reference: string;
  readonly asksFor: 'tags' | 'digest';
}

/** Gets the images of deployments, and passes them on before any release depends on them. */
export class ImageJobs {
  readonly #machine: Machine;
  readonly #images: Images;

  constructor(machine: Machine, images: Images) {
    this.#machine = machine;
    this.#images = images;
  }

  /** `self`: the name of this peer. */
  async run(job: ImageJob, self: string, say: ImageWork['say'], signal: AbortSignal): Promise<PinnedImage> {
    const { store, buildCaches } = this.#images;

    const image = await store.withScratch(async (scratch) => {
      const made = await make(
        { machine: this.#machine, store, scratch, signal, say },
        { ...job, known: await this.#storedOf(job) },
        buildCaches,
      );
      this.#images.onArrival(made.digest);
      return { ...(await store.describe(made.digest)), ...made };
    });

    await this.#distribute(image, job, self, say);
    return image;
  }

  ask({ reference, asksFor, app, logins }: RegistryJob, signal: AbortSignal): Promise<readonly string[]> {
    const { store } = this.#images;
    const request = { app, logins, platform: undefined };

    return store.withScratch(async (scratch) => {
      const work = { machine: this.#machine, store, scratch, signal, say: () => undefined };

      return asksFor === 'tags' ? listTags(work, reference, request) : [await readDigest(work, reference, request)];
    });
  }

  /** Returns the known image, if this peer has it or gets it from another one. */
  #storedOf({ known }: ImageJob): Promise<Pulled | undefined> | undefined {
    return (
      known &&
      this.#images.fetch(known.digest).then(
        () => known,
        () => undefined,
      )
    );
  }

  /** One peer that fails does not stop a deployment. It fetches the image later, and the status shows that. */
  async #distribute(
    { digest, architecture }: PinnedImage,
    { peers }: ImageJob,
    self: string,
    say: ImageWork['say'],
  ): Promise<void> {
    const takers = peers.filter((peer) => peer.architecture === architecture).slice(0, copiesWanted);
    if (takers.length === 0) throw new Error(`it is for ${architecture}, and no peer has that architecture`);

    say(`unpacking on ${takers.map(({ peer }) => peer).join(', ')}`);
    const results = await Promise.allSettled(
      takers.map((to) =>
        to.peer === self ? this.#images.open(digest) : this.#images.transfer.offer(digest, self, to),
      ),
    );

    const problems = results.flatMap((one, i) =>
      one.status === 'rejected' ? `on ${takers[i]!.peer}, ${one.reason.message}` : [],
    );
    if (problems.length === takers.length) throw new Error(problems[0]);
    for (const problem of problems) say(problem);
  }
}

async function make(
  work: ImageWork,
  job: ImageJob,
  caches: BuildCaches,
): Promise<Pick<PinnedImage, 'digest' | 'origin'>> {
  const { source, file, platform } = job;

  switch (source.kind) {
    case 'registry':
      work.say(`pulling ${source.reference}`);
      return pullImage(work, source.reference, job, job.known);
    case 'archive':
      work.say(`reading ${source.path}`);
      renameSync(file!, join(work.scratch, 'archive'));
      chmodSync(join(work.scratch, 'archive'), 0o644);
      return { digest: await importArchive(work, source.format, platform) };
    case 'build':
      return { digest: await caches.use(job.app, (cache) => buildImage(work, { ...job, source, file: file! }, cache)) };
  }
}
