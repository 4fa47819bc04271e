import { chmodSync, lstatSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { publish } from '../../../../../foundation/disk/index.ts';
import { makePassage, makePrivate } from '../../../machine/index.ts';
import { blobFolderOf, hexOf } from './imageStore.ts';
import { type ImageWork, jailHomeOf, runInJail } from './imageWork.ts';
import { type ImageConfig, manifestType } from './manifest.ts';

export interface UnpackedImage {
  /** The folder with its files. They belong to the users of containers, and never change. */
  readonly rootfs: string;
  readonly config: ImageConfig;
}

/** Applies the layers of a stored image. The folder appears whole, also after a power loss. */
export async function unpackImage(work: ImageWork, digest: string, rootfs: string): Promise<void> {
  const draft = join(jailHomeOf(work), 'rootfs');
  const words = ['raw', 'unpack', '--image', writeLayout(work, digest), draft];
  await runInJail(work, 'umoci', words, [blobFolderOf(work.store.folder, digest)]);
  if (!lstatSync(draft).isDirectory()) throw new Error('its root is no folder');

  makePrivate(dirname(rootfs));
  await publish(draft, rootfs);
}

/** Writes an OCI layout that links to the blobs of an image. Returns `PATH:TAG`, relative to the scratch folder. */
export function writeLayout({ store, scratch }: ImageWork, digest: string): string {
  const layout = join(scratch, `image-${hexOf(digest)}`);
  const { size } = statSync(store.pathOfBlob(digest));
  const annotations = { 'org.opencontainers.image.ref.name': 'image' };
  const files = {
    'oci-layout': { imageLayoutVersion: '1.0.0' },
    'index.json': { schemaVersion: 2, manifests: [{ mediaType: manifestType, digest, size, annotations }] },
  };

  for (const path of [layout, join(layout, 'blobs')]) makePassage(path);
  symlinkSync(blobFolderOf(store.folder, digest), join(layout, 'blobs/sha256'));

  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(layout, name), JSON.stringify(content));
    chmodSync(join(layout, name), 0o644);
  }

  return `${basename(layout)}:image`;
}
