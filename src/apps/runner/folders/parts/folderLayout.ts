import { closeSync, constants, existsSync, lchownSync, openSync, readdirSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishSync } from '../../../../foundation/disk/index.ts';
import type { StorageRequest } from '../../workload/index.ts';
import { layoutBytesMax } from '../limits.ts';
import { withHeldFolder } from './heldFolder.ts';

/**
 * This file marks a kept folder that holds a list of folders. It is copied and backed up with them, and no file ever moves.
 * If it is empty, each folder lies at its own path. Otherwise it names the single folder that the service kept before.
 * That one stays at the top, and the others lie in `addedName`.
 */
const layoutName = '.selfman-keep';
export const addedName = '.selfman-kept';

export interface LayoutRequest extends Pick<StorageRequest, 'keep' | 'keepList'> {
  /** The kept folder. */
  readonly files: string;
  /** The user of the application; undefined: that of the peer. */
  readonly uid: number | undefined;
}

export function hasLayout(files: string): boolean {
  return existsSync(join(files, layoutName));
}

/** Records the layout before the first use of a list. `draft`: a free path on the same disk that only the peer can write. */
export function recordLayout({ files, keepList, uid }: LayoutRequest, draft: string): void {
  if (keepList?.former === undefined && readdirSync(files).length > 0)
    throw new Error(
      'its files are those of a single folder. Deploy once with only that folder under keep, then with the list',
    );

  writeFileSync(draft, keepList?.former ?? '');
  if (uid !== undefined) lchownSync(draft, uid, uid);
  withHeldFolder(files, [], uid, (held) => publishSync(draft, join(held, layoutName)));
}

/** Returns the names that lead from the top of the kept folder to the files of a path under `keep`. */
export function locate({ files, keep, keepList }: LayoutRequest, path: string): readonly string[] {
  const top = readLayout(files);
  const names = path.split('/');
  if (top === '') return names;
  if (`${path}/`.startsWith(`${top}/`)) return names.slice(top.split('/').length);

  // A single folder takes its files along when it is renamed.
  const wasSingle = path === (keepList === undefined ? keep : keepList.former);
  if (wasSingle && !existsSync(join(files, addedName, path))) return [];
  if (top.startsWith(`${path}/`))
    throw new Error(`${path} would hide the kept folder in it. List its subfolders under keep`);

  return [addedName, ...names];
}

/** The application can replace the file by anything. */
function readLayout(files: string): string {
  const descriptor = openSync(
    join(files, layoutName),
    constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK,
  );
  const bytes = Buffer.alloc(layoutBytesMax);

  try {
    return bytes.toString('utf8', 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}
