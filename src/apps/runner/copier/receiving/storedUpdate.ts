import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  ftruncateSync,
  futimesSync,
  lstatSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { FileTree, parentsOf, partsOf, syncPath } from '../fileTree.ts';
import { type Change, type Entry, readMessage, writeAll } from '../messages.ts';
import { modeBits, setOwner } from '../owners.ts';
import { OwnerAccess } from './ownerAccess.ts';
import type { PreservedFiles } from './preservedFiles.ts';
import type { StagedFiles } from './stagedFiles.ts';

/** Names in the folder of a copy: the files, an update that has arrived whole, and the last version. */
export const filesName = 'files';
export const updateName = 'update';
export const versionName = 'version';

/** Applies the stored update of a copy, or repeats it after a crash (KEEP-4). It never writes through a link. */
export class StoredUpdate {
  readonly #own: string;
  readonly #tree: FileTree;
  readonly #access: OwnerAccess;
  readonly #staged: StagedFiles;
  readonly #preserved: PreservedFiles | undefined;
  readonly #unsyncedFolders = new Set<string>();

  constructor(own: string, staged: StagedFiles, preserved: PreservedFiles | undefined) {
    this.#own = own;
    this.#tree = new FileTree(join(own, filesName));
    this.#access = new OwnerAccess(this.#tree);
    this.#staged = staged;
    this.#preserved = preserved;
  }

  apply(): void {
    mkdirSync(join(this.#own, filesName), { recursive: true });
    chmodSync(join(this.#own, filesName), 0o700);

    // A staged file that is gone was renamed into place, after all earlier changes were on the disk.
    const changes = Array.from(this.#read(), ({ value }) => value);
    const lastDone = changes.findLastIndex((one) => one.kind === 'merge' && !existsSync(this.#staged.pathOf(one.id)));

    let index = 0;
    for (const { value, bytes } of this.#read()) if (index++ > lastDone) this.#applyChange(value, bytes);

    // An update that came back after a crash would overwrite the writes of an instance.
    rmSync(join(this.#own, updateName));
    syncPath(this.#own);

    for (const change of changes) if (change.kind === 'merge') this.#staged.remove(change.id);
  }

  *#read(): Generator<{ readonly value: Change; readonly bytes: Buffer }> {
    const update = openSync(join(this.#own, updateName), 'r');

    try {
      for (let next = readMessage<Change>(update); next !== undefined; next = readMessage<Change>(update)) yield next;
    } finally {
      closeSync(update);
    }
  }

  #applyChange(change: Change, bytes: Buffer): void {
    if (change.kind === 'commit') {
      this.#syncFolders();
      this.#access.restore();
      writeFileSync(join(this.#own, versionName), String(change.version), { flush: true });
      return;
    }

    const { path } = change;
    if (path.split('/').some((name) => name === '' || name === '.')) throw new Error(`invalid path ${path}`);
    for (const parent of parentsOf(path)) this.#makeFolder(parent);

    const isFolder = change.kind === 'put' && change.entry.type === 'folder';
    if (!isFolder) this.#preserved?.save(path, this.#tree, this.#access);

    if (change.kind === 'remove') this.#access.remove(path);
    else if (change.kind === 'write') this.#withFile(path, (descriptor) => writeAll(descriptor, bytes, change.offset));
    else if (change.kind === 'merge') this.#merge(change);
    else this.#put(path, change.entry);

    this.#unsyncedFolders.add(dirname(path));
  }

  #merge({ path, id, ranges }: Extract<Change, { kind: 'merge' }>): void {
    const stats = this.#statsOf(path);
    const isWhole =
      stats === undefined || (stats.isFile() && ranges.some(([from, to]) => from === 0 && to >= stats.size));
    if (isWhole) {
      this.#syncFolders();
      renameSync(this.#staged.pathOf(id), this.#tree.pathOf(path));
      return;
    }

    const source = openSync(this.#staged.pathOf(id), 'r');
    this.#withFile(path, (descriptor) => {
      for (const range of ranges)
        for (const [offset, bytes] of partsOf(source, ...range)) writeAll(descriptor, bytes, offset);
    });
    closeSync(source);
  }

  #put(path: string, entry: Entry): void {
    if (entry.type === 'link') {
      this.#access.remove(path);
      symlinkSync(Buffer.from(entry.target, 'latin1'), this.#tree.pathOf(path));
      setOwner(this.#tree.pathOf(path), entry.owner);
      return;
    }

    if (entry.type === 'folder') {
      this.#makeFolder(path);
      setOwner(this.#tree.pathOf(path), entry.owner);
      chmodSync(this.#tree.pathOf(path), (entry.mode ?? 0o700) & modeBits);
      this.#access.release(path);
      this.#access.grant(path);
      return;
    }

    this.#withFile(path, (descriptor) => {
      ftruncateSync(descriptor, entry.size);
      setOwner(this.#tree.pathOf(path), entry.owner);
      fchmodSync(descriptor, entry.mode & modeBits);
      futimesSync(descriptor, new Date(), new Date(entry.mtimeMs));
      fsyncSync(descriptor);
    });
    this.#access.release(path);
  }

  /** A repeated update may find an entry of the type that one of its later changes has made. */
  #makeFolder(path: string): void {
    if (this.#statsOf(path)?.isDirectory()) return this.#access.grant(path);

    this.#access.remove(path);
    mkdirSync(this.#tree.pathOf(path));
  }

  #withFile(path: string, use: (descriptor: number) => void): void {
    const stats = this.#statsOf(path);
    if (stats?.isFile()) this.#access.grant(path);
    else if (stats !== undefined) this.#access.remove(path);

    if (stats?.isFile() && stats.nlink > 1) this.#separate(path);

    const descriptor = openSync(
      this.#tree.pathOf(path),
      constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW,
      0o600,
    );
    try {
      use(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }

  /** A former primary may have hard links, which are separate files on its successor. */
  #separate(path: string): void {
    const draft = join(this.#own, 'separated');
    copyFileSync(this.#tree.pathOf(path), draft, constants.COPYFILE_FICLONE);
    syncPath(draft);
    renameSync(draft, this.#tree.pathOf(path));
  }

  #syncFolders(): void {
    for (const folder of this.#unsyncedFolders)
      if (this.#tree.find(folder)?.entry.type === 'folder') syncPath(this.#tree.pathOf(folder));
    this.#unsyncedFolders.clear();
  }

  #statsOf(path: string): Stats | undefined {
    return lstatSync(this.#tree.pathOf(path), { throwIfNoEntry: false });
  }
}
