import { lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

/** The files that a release has at the place of its kept folder move here, if that becomes a link. */
const seedSuffix = '.deployed';

/** Returns the place of a kept folder in a release, and creates its parents. Throws if one of them is no folder. */
export function placeIn(release: string, keep: string): string {
  let path = release;
  for (const part of keep.split('/').slice(0, -1)) {
    path = join(path, part);
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) mkdirSync(path, 0o755);
    // A link could lead out of the release.
    if (!lstatSync(path).isDirectory()) throw new Error(`${part} in keep: ${keep} is no folder`);
  }
  return join(release, keep);
}

/** Returns the folder with the files that were deployed at the place; undefined if there is none. */
export function seedAt(place: string): string | undefined {
  return [place, place + seedSuffix].find((path) => lstatSync(path, { throwIfNoEntry: false })?.isDirectory());
}

/** Prepares the place for a jail to mount the folder on it. */
export function makeMountPoint(place: string): void {
  if (lstatSync(place, { throwIfNoEntry: false })?.isDirectory()) return;
  rmSync(place, { force: true });
  mkdirSync(place);
}

/** Links the place to the folder `files` of the data `name`, or to `part` in it. */
export function makeLink(place: string, files: string, name: string, part = files): void {
  const stats = lstatSync(place, { throwIfNoEntry: false });
  const target = stats?.isSymbolicLink() ? readlinkSync(place) : '';
  if (target === part) return;

  const stores = join(files, '../../..');
  // Without isolation, applications with the same files share the folder of their release.
  if (target.startsWith(`${stores}/`) && !target.startsWith(`${stores}/${name}.`))
    throw new Error(
      'another application has the same files and keeps this folder. Change any file, or install bubblewrap',
    );

  if (stats?.isDirectory()) renameSync(place, place + seedSuffix);
  else rmSync(place, { force: true });
  symlinkSync(part, place);
}
