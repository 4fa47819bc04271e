import type { ImageSource } from '../../../../hosting/index.ts';
import type { PullRequest } from '../images/imagePull.ts';
import type { ImageWork } from '../images/imageWork.ts';
import { containerSupport } from '../tools.ts';
import { BaseImages } from './baseImages.ts';
import { platformArguments } from './buildArguments.ts';
import { runBuildah } from './buildah.ts';
import { readBuildahTraits } from './buildahVersion.ts';
import type { BuildCache } from './buildCaches.ts';
import { hashInContext, hasMatchInContext, unpackContext } from './buildContext.ts';
import { translate } from './translation.ts';

export interface BuildRequest extends PullRequest {
  readonly source: Extract<ImageSource, { kind: 'build' }>;
  /** The packed release. The build takes the file. */
  readonly file: string;
}

/** Builds a Dockerfile, and returns the digest of the stored image. */
export async function buildImage(work: ImageWork, request: BuildRequest, cache: BuildCache): Promise<string> {
  const { source, platform } = request;
  const context = await unpackContext(work, request.file, source.context);

  const native = `linux/${containerSupport().architecture}`;
  const given = new Map(Object.entries(source.args));
  const bases = new BaseImages(work, request, cache.bases);
  const dockerfile = await translate(source.dockerfile, source.target, {
    given,
    secrets: { app: request.app, values: source.secrets ?? {} },
    buildah: await readBuildahTraits(),
    hasMatch: (pattern) => hasMatchInContext(context, pattern),
    predefined: platformArguments(native, platform ?? native),
    pull: (reference, wanted) => bases.pull(reference, wanted),
    hashOf: (path) => hashInContext(context, path),
  });

  const image = await runBuildah(work, { dockerfile, context, given, platform, bases, storage: cache.storage });
  return work.store.takeDirectory(image);
}
