import { lstatSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { privateDirectoryMode } from '../machine/index.ts';

/**
 * Adds a symbolic link to an unpacked release, after all its files. It may lead anywhere, so the peer must never follow
 * it. A link is dropped if its place is taken, outside of the release, or behind another link.
 */
export function addLink(release: string, path: string, target: string): void {
  const parts = path.split('/').filter((part) => part !== '');
  if (parts.includes('..')) return;

  let parent = release;
  for (const part of parts.slice(0, -1)) {
    parent = join(parent, part);
    if (isFree(parent)) mkdirSync(parent, privateDirectoryMode);
    if (!lstatSync(parent).isDirectory()) return;
  }

  const place = join(release, ...parts);
  if (isFree(place)) symlinkSync(target, place);
}

function isFree(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) === undefined;
}
