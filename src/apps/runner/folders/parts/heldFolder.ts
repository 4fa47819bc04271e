import { closeSync, constants, existsSync, lchownSync, lstatSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { privateDirectoryMode } from '../../machine/index.ts';

const descriptors = '/proc/self/fd';

/**
 * Calls `use` with a path to a subfolder, and creates missing folders for the user `uid`. A running application could
 * replace each of them by a link, so on Linux the path leads through an open descriptor. Throws if one is no folder.
 */
export function withHeldFolder<T>(
  base: string,
  names: readonly string[],
  uid: number | undefined,
  use: (path: string) => T,
): T {
  const descriptor = openSync(base, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);

  try {
    const held = existsSync(descriptors) ? `${descriptors}/${descriptor}` : base;
    const [name, ...rest] = names;
    if (name === undefined) return use(held);

    const next = join(held, name);
    if (isMissing(next)) {
      mkdirSync(next, privateDirectoryMode);
      if (uid !== undefined) lchownSync(next, uid, uid);
    }

    if (!lstatSync(next).isDirectory()) throw new Error(`${name} among its kept files is no folder`);
    return withHeldFolder(next, rest, uid, use);
  } finally {
    closeSync(descriptor);
  }
}

export function isMissing(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) === undefined;
}
