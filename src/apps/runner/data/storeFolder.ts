import { lchownSync, lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { draftOf, publish } from '../../../foundation/disk/index.ts';
import {
  handOver,
  isImageUser,
  makePassage,
  makePrivate,
  privateDirectoryMode,
  remove,
  removedName,
} from '../machine/index.ts';

/** The folder in `stores` with entries `TIME.APP.SERVICE.ID/files`. */
export const replacedName = 'replaced';

/** The place of one copy: `base` belongs to the peer, and `own` in it to the user of the data. */
export class StoreFolder {
  readonly base: string;
  readonly own: string;

  constructor(stores: string, { name, id }: { readonly name: string; readonly id: string }) {
    this.base = join(stores, `${name}.${id}`);
    this.own = join(this.base, 'own');
  }

  /** Creates both, for the user `uid`; undefined: that of the peer. No process may use the folder meanwhile. */
  async prepare(uid: number | undefined): Promise<void> {
    makePassage(dirname(this.base));
    makePrivate(this.base);
    mkdirSync(this.own, { recursive: true, mode: privateDirectoryMode });

    // The isolation of the machine may have changed since the files were written.
    const owner = uid ?? process.getuid?.() ?? 0;
    if (lstatSync(this.own).uid !== owner) await handOver(this.own, owner);
    makePrivate(this.base, uid);
  }
}

export function removeCopies(stores: string, ids: readonly string[]): void {
  for (const name of attempt(() => readdirSync(stores)) ?? [])
    if (ids.some((id) => name.endsWith(`.${id}`))) void remove(join(stores, name));
}

/** Finishes the removals that a crash has interrupted. It must run before any scratch folder is made. */
export function removeLeftovers(stores: string): void {
  for (const name of attempt(() => readdirSync(stores)) ?? [])
    if (name.startsWith(removedName)) void remove(join(stores, name));
}

/**
 * Creates a file that the user `uid` can read, in place of any other. It never writes through a link.
 * `draft`: a path that no running program of that user can change.
 */
export async function replaceFile(
  path: string,
  text: string,
  uid: number | undefined,
  draft = draftOf(path),
): Promise<void> {
  await remove(draft);

  const handle = await open(draft, 'wx', 0o640);
  await handle.writeFile(text).finally(() => handle.close());

  // The entry point of an image fails on a file whose owner does not exist in its container.
  if (uid !== undefined) lchownSync(draft, isImageUser(uid) ? uid : 0, uid);
  await publish(draft, path);
}
