import { constants, copyFileSync, mkdirSync, renameSync, symlinkSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FileTree, hasRoom, parentsOf, syncPath } from '../fileTree.ts';
import type { Entry } from '../messages.ts';
import { companionsOf, databaseOf } from '../sqlite/sqliteFormat.ts';
import type { OwnerAccess } from './ownerAccess.ts';

/** Saves the files of a copy before the successor of a failed primary first changes them (KEEP-8). */
export class PreservedFiles {
  readonly #folder: string;
  readonly #saved: FileTree;
  readonly #onNoRoom: () => void;
  readonly #handled = new Set<string>();

  /** The files go to `files` in `folder`. */
  constructor(folder: string, onNoRoom: () => void) {
    this.#folder = folder;
    this.#saved = new FileTree(join(folder, 'files'));
    this.#onNoRoom = onNoRoom;
  }

  /** Saves an entry with its content. A database and its companions are saved together. */
  save(path: string, tree: FileTree, access: OwnerAccess): void {
    if (tree.find(path)?.entry.type === 'folder') {
      access.grant(path);
      for (const inner of tree.list(path)) this.save(inner, tree, access);
      return;
    }

    const database = databaseOf(path);
    if (this.#handled.has(database) || this.#wasSaved(database)) return;
    this.#handled.add(database);

    // The database comes last, since it shows after a crash that its companions are saved too.
    for (const member of [...companionsOf(database), database]) {
      const entry = tree.find(member)?.entry;
      if (entry === undefined || entry.type === 'folder' || this.#saved.find(member) !== undefined) continue;
      if (!hasRoom(this.#folder, entry.type === 'file' ? 2 * entry.size : 0)) return this.#onNoRoom();

      access.grant(member);
      this.#copy(tree.pathOf(member), member, entry);
    }
  }

  /** Whether a file or a link was saved at this path, or in the place of a folder above it. */
  #wasSaved(path: string): boolean {
    return [...parentsOf(path), path].some((one) => (this.#saved.find(one)?.entry.type ?? 'folder') !== 'folder');
  }

  #copy(source: Buffer, path: string, entry: Exclude<Entry, { type: 'folder' }>): void {
    const parent = this.#saved.pathOf(dirname(path));
    mkdirSync(parent, { recursive: true });

    if (entry.type === 'link') {
      symlinkSync(Buffer.from(entry.target, 'latin1'), this.#saved.pathOf(path));
    } else {
      const draft = join(this.#folder, 'draft');
      copyFileSync(source, draft, constants.COPYFILE_FICLONE);
      utimesSync(draft, new Date(), new Date(entry.mtimeMs));
      syncPath(draft);
      renameSync(draft, this.#saved.pathOf(path));
    }

    syncPath(parent);
  }
}
