import { chmodSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { makePassage } from '../../../machine/index.ts';
import { blobFolderOf, hexOf } from './imageStore.ts';
import type { ImageWork } from './imageWork.ts';
import { manifestType } from './manifest.ts';

/** Writes an OCI layout that links to the blobs of an image. Returns `PATH:TAG`, relative to the scratch folder. */
export function writeLayout(
  { store, scratch }: ImageWork,
  digest: string,
  blobs = blobFolderOf(store.folder, digest),
): string {
  const layout = join(scratch, `image-${hexOf(digest)}`);
  const { size } = statSync(join(blobs, hexOf(digest)));
  const annotations = { 'org.opencontainers.image.ref.name': 'image' };
  const files = {
    'oci-layout': { imageLayoutVersion: '1.0.0' },
    'index.json': { schemaVersion: 2, manifests: [{ mediaType: manifestType, digest, size, annotations }] },
  };

  for (const path of [layout, join(layout, 'blobs')]) makePassage(path);
  symlinkSync(blobs, join(layout, 'blobs/sha256'));
  for (const [name, content] of Object.entries(files)) writeReadable(join(layout, name), JSON.stringify(content));

  return `${basename(layout)}:image`;
}

/** Writes a file that a jail can read. */
export function writeReadable(path: string, content: string | Buffer): void {
  writeFileSync(path, content);
  chmodSync(path, 0o644);
}
