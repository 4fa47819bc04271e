import { linkSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { publish } from '../../../../../foundation/disk/index.ts';
import { containerIdCount, makePassage, makePrivate } from '../../../machine/index.ts';
import { LayerMounts } from '../layerMounts.ts';
import { writeLayout, writeReadable } from './imageLayout.ts';
import { digestOf, hexOf } from './imageStore.ts';
import { type ImageWork, jailHomeOf, runInJail } from './imageWork.ts';
import { type Descriptor, manifestOf } from './manifest.ts';

export interface PackedLayer extends Descriptor {
  /** The hash of its tar file. */
  readonly diffId: string;
}

/** Users of images have lower IDs than this, and a file has an ID below `idEnd`. */
const firstSpareId = 65_536;
const idEnd = 2 ** 32 - 1;

/**
 * Applies one layer to an overlay of those `below`, and keeps the upper folder as `target`. So the kernel writes the
 * whiteouts, and copies the parent folders and the targets of hard links. The folder appears whole, also after a power
 * loss. `layer` is undefined for an image without layers.
 */
export async function unpackLayer(
  work: ImageWork,
  layer: PackedLayer | undefined,
  below: readonly string[],
  target: string,
): Promise<void> {
  const mounts = new LayerMounts(work.scratch, below);
  const image = await writeImageOf(work, layer === undefined ? [] : [layer]);
  mkdirSync(join(jailHomeOf(work), 'rootfs'));

  const words = ['raw', 'unpack', ...ownerOptions(), '--image', image, 'home/rootfs'];
  await runInJail(work, 'umoci', words, [mounts.writableAt('home/rootfs')]);

  makePrivate(dirname(target));
  await publish(mounts.upper, target);
}

/** Writes an image with only these layers. Returns it as `PATH:TAG`. */
async function writeImageOf(work: ImageWork, layers: readonly PackedLayer[]): Promise<string> {
  const { store, scratch } = work;
  const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
  const config = Buffer.from(JSON.stringify({ os: 'linux', rootfs }));
  const described = await Promise.all(layers.map(({ digest }) => store.describeLayer(digest)));
  const manifest = manifestOf({ digest: digestOf(config), size: config.length }, described);

  const blobs = join(scratch, 'blobs');
  makePassage(blobs);
  for (const bytes of [config, manifest]) writeReadable(join(blobs, hexOf(digestOf(bytes))), bytes);
  for (const { digest } of layers) linkSync(store.pathOfBlob(digest), join(blobs, hexOf(digest)));

  return writeLayout(work, digestOf(manifest), blobs);
}

/** Packages of npm bring files with IDs beyond those of containers. They get IDs that no usual user has. */
function ownerOptions(): readonly string[] {
  const spareCount = containerIdCount - firstSpareId;
  const ranges = [`0:0:${containerIdCount}`];
  for (let first = containerIdCount; first < idEnd; first += spareCount)
    ranges.push(`${first}:${firstSpareId}:${Math.min(spareCount, idEnd - first)}`);

  return ranges.flatMap((range) => [`--uid-map=${range}`, `--gid-map=${range}`]);
}
