import { ok } from 'node:assert';
import {
  chmodSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  futimesSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { FileTree, hashOf, partsOf } from './fileTree.ts';
import { reserveBytes } from './limits.ts';
import {
  type Change,
  type Entry,
  encodeMessage,
  type Listing,
  type Request,
  readMessage,
  writeAll,
} from './messages.ts';

/** Names in the folder of a copy: the files, an update that arrives, one that is complete, and the last version. */
export const filesName = 'files';
const draftName = 'update.new';
const updateName = 'update';
const versionName = 'version';

/** Updates a copy. It takes all of an update or nothing, also across a crash (KEEP-4, checked by sender.test.ts). */
export class Receiver {
  readonly #own: string;
  readonly #tree: FileTree;
  #draft: { readonly descriptor: number; bytes: number; keptBytes: number } | undefined;

  /** Finishes the update that a crash has interrupted. */
  constructor(own: string) {
    this.#own = own;
    this.#tree = new FileTree(join(own, filesName));
    rmSync(join(own, draftName), { force: true });
    if (existsSync(join(own, updateName))) this.#applyUpdate();
  }

  get version(): number {
    const path = join(this.#own, versionName);
    return existsSync(path) ? Number(readFileSync(path, 'utf8')) : 0;
  }

  /** Returns the reply to a request; undefined if it has none. */
  handle(request: Request, bytes?: Buffer): unknown {
    switch (request.kind) {
      case 'list':
        return this.#list();
      case 'hashes':
        return this.#hashesOf(request.path);
      case 'ping':
        return true;
      case 'keep':
        if (this.#draft) this.#draft.keptBytes = this.#draft.bytes;
        return undefined;
      case 'drop':
        if (this.#draft) this.#draft.bytes = this.#draft.keptBytes;
        return undefined;
      default:
        this.#append(request, bytes);
        return request.kind === 'commit' ? this.#commit() : undefined;
    }
  }

  /** Frees the space of an update that did not arrive whole. */
  close(): void {
    if (this.#draft !== undefined) closeSync(this.#draft.descriptor);
    this.#draft = undefined;
    rmSync(join(this.#own, draftName), { force: true });
  }

  #list(): Listing {
    const hasFiles = existsSync(join(this.#own, filesName));
    if (hasFiles) makeWritable(this.#tree.pathOf(''));
    const found = hasFiles ? this.#tree.scan(() => undefined) : [];
    return { version: this.version, entries: [...found].map(([path, { entry }]) => [path, entry]) };
  }

  #hashesOf(path: string): readonly string[] {
    const descriptor = this.#tree.open(path);
    if (descriptor === undefined) return [];
    const hashes: string[] = [];
    for (const [, bytes] of partsOf(descriptor, 0, fstatSync(descriptor).size)) hashes.push(hashOf(bytes));
    closeSync(descriptor);
    return hashes;
  }

  #append(request: Request, bytes: Buffer | undefined): void {
    this.#draft ??= { descriptor: openSync(join(this.#own, draftName), 'w'), bytes: 0, keptBytes: 0 };
    const { bavail, bsize } = statfsSync(this.#own);
    // Applying the update may need as much space again.
    if (bytes?.length && bavail * bsize < this.#draft.bytes + reserveBytes) throw new Error('the disk is nearly full');

    const encoded = encodeMessage(request, bytes);
    writeAll(this.#draft.descriptor, encoded, this.#draft.bytes);
    this.#draft.bytes += encoded.length;
  }

  #commit(): true {
    const { descriptor, bytes } = this.#draft!;
    const update = join(this.#own, updateName);
    ok(!existsSync(update), 'KEEP-4: an update is applied whole before the next one is stored');

    // Until the rename is durable a crash drops the update. Afterwards the next start repeats it.
    ftruncateSync(descriptor, bytes);
    fsyncSync(descriptor);
    renameSync(join(this.#own, draftName), update);
    this.close();
    syncPath(this.#own);

    this.#applyUpdate();
    return true;
  }

  #applyUpdate(): void {
    const update = openSync(join(this.#own, updateName), 'r');
    mkdirSync(join(this.#own, filesName), { recursive: true });

    const folders = new Set<string>();
    for (let next = readMessage<Change>(update); next !== undefined; next = readMessage<Change>(update)) {
      const { value: change, bytes } = next;
      if (change.kind === 'commit') {
        for (const folder of folders) if (existsSync(this.#tree.pathOf(folder))) syncPath(this.#tree.pathOf(folder));
        writeFileSync(join(this.#own, versionName), String(change.version), { flush: true });
        continue;
      }

      const path = this.#tree.pathOf(change.path);
      folders.add(dirname(change.path));
      if (change.kind === 'remove') rmSync(path, { recursive: true, force: true });
      else if (change.kind === 'write') withFile(path, (descriptor) => writeAll(descriptor, bytes, change.offset));
      else put(path, change.entry);
    }

    closeSync(update);
    rmSync(join(this.#own, updateName));
    // An update that came back after a crash would overwrite the writes of an instance.
    syncPath(this.#own);
  }
}

/** An instance on this peer may have left files and folders that are read-only. */
function makeWritable(path: Buffer): void {
  const stats = lstatSync(path);
  const needed = stats.isDirectory() ? 0o700 : stats.isFile() ? 0o600 : 0;
  if ((stats.mode & needed) !== needed) chmodSync(path, stats.mode | needed);
  if (!stats.isDirectory()) return;
  for (const name of readdirSync(path, 'buffer')) makeWritable(Buffer.concat([path, Buffer.from('/'), name]));
}

function put(path: Buffer, entry: Entry): void {
  if (entry.type === 'folder') {
    mkdirSync(path, { recursive: true });
    return;
  }
  if (entry.type === 'link') {
    rmSync(path, { force: true });
    return symlinkSync(Buffer.from(entry.target, 'latin1'), path);
  }
  withFile(path, (descriptor) => {
    ftruncateSync(descriptor, entry.size);
    fchmodSync(descriptor, entry.mode);
    futimesSync(descriptor, new Date(), new Date(entry.mtimeMs));
    fsyncSync(descriptor);
  });
}

function withFile(path: Buffer, use: (descriptor: number) => void): void {
  const descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function syncPath(path: string | Buffer): void {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}
