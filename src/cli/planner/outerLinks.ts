import { readdirSync, readlinkSync, realpathSync, rmSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import { isWithin } from '../../apps/hosting/document/index.ts';
import { attempt } from '../../foundation/base/index.ts';

/** SOURCE-5: deletes the symbolic links that lead out of a checkout, or into the files of git. Returns their paths. */
export function removeOuterLinks(checkout: string): readonly string[] {
  const root = realpathSync(checkout);
  const isInner = (path: string): boolean => isWithin(path) && !path.split('/').includes('.git');

  // A link that leads nowhere in the jail may lead somewhere in a release, so its text counts.
  const outer = linksIn(root).filter((link) => {
    const text = readlinkSync(link);
    const target = attempt(() => realpathSync.native(link)) ?? join(link, '..', text);

    return isAbsolute(text) || !isInner(relative(root, target) || '.');
  });

  for (const link of outer) rmSync(link);
  return outer.map((link) => relative(root, link));
}

function linksIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isSymbolicLink()) return [path];

    return entry.isDirectory() && entry.name !== '.git' ? linksIn(path) : [];
  });
}
