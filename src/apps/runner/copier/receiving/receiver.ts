import { ok } from 'node:assert';
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { FileTree, hashOf, hasRoom, partsOf, syncPath } from '../fileTree.ts';
import {
  type Change,
  type Coverage,
  type Entry,
  encodeMessage,
  type Listing,
  linkFormat,
  type Range,
  type Request,
  writeAll,
} from '../messages.ts';
import { OwnerAccess } from './ownerAccess.ts';
import type { PreservedFiles } from './preservedFiles.ts';
import { StagedFiles } from './stagedFiles.ts';
import { filesName, StoredUpdate, updateName, versionName } from './storedUpdate.ts';

/** An update that is arriving. */
const draftName = 'update.new';

/** Updates a copy. It takes all of an update or nothing, also across a crash (KEEP-4, checked by sender.test.ts). */
export class Receiver {
  readonly #own: string;
  readonly #tree: FileTree;
  readonly #staged: StagedFiles;
  #preserved: PreservedFiles | undefined;
  #draft: { readonly descriptor: number; bytes: number; keptBytes: number } | undefined;
  /** Null until the copy was complete once on this connection. */
  coverage: Coverage | null = null;

  /** Finishes the update that a crash has interrupted. `preserved` gets the files that change until it is complete. */
  constructor(own: string, preserved?: PreservedFiles) {
    this.#own = own;
    this.#tree = new FileTree(join(own, filesName));
    this.#staged = new StagedFiles(join(own, 'staged'));
    this.#preserved = preserved;

    if (existsSync(join(own, updateName))) new StoredUpdate(own, this.#staged, preserved).apply();
    this.close();
  }

  get version(): number {
    const path = join(this.#own, versionName);
    return existsSync(path) ? Number(readFileSync(path, 'utf8')) : 0;
  }

  /** Returns the reply to a request; undefined if it has none. */
  handle(request: Request, bytes: Buffer = Buffer.alloc(0)): unknown {
    switch (request.kind) {
      case 'list':
        return this.#list();
      case 'hashes':
        return this.#hashesOf(request.path, request.range);
      case 'stage':
        this.#checkRoom(bytes.length);
        return this.#staged.write(request.id, request.offset, bytes);
      case 'discard':
        return this.#staged.remove(request.id);
      case 'keep':
        if (this.#draft) this.#draft.keptBytes = this.#draft.bytes;
        return undefined;
      case 'drop':
        if (this.#draft) this.#draft.bytes = this.#draft.keptBytes;
        return undefined;
      case 'ping':
      case 'commit':
        return this.#endRound(request);
      default:
        return this.#append(request, bytes);
    }
  }

  /** Frees the space of the update and the transfers that did not arrive whole. */
  close(): void {
    if (this.#draft !== undefined) closeSync(this.#draft.descriptor);
    this.#draft = undefined;

    rmSync(join(this.#own, draftName), { force: true });
    if (!existsSync(join(this.#own, updateName))) this.#staged.clear();
  }

  #list(): Listing {
    const access = new OwnerAccess(this.#tree);
    const entries: (readonly [string, Entry])[] = [];

    for (const [path, entry] of existsSync(join(this.#own, filesName)) ? this.#tree.walk() : []) {
      if (entry.type === 'folder') access.grant(path);
      entries.push([path, entry]);
    }

    access.restore();
    return { format: linkFormat, version: this.version, entries };
  }

  #hashesOf(path: string, range: Range | undefined): readonly string[] {
    const access = new OwnerAccess(this.#tree);
    access.grantWithParents(path);

    const hashes = this.#tree.read(path, (descriptor) => {
      const [from, to] = range ?? [0, fstatSync(descriptor).size];
      return Array.from(partsOf(descriptor, from, to), ([, bytes]) => hashOf(bytes));
    });

    access.restore();
    return hashes ?? [];
  }

  #append(change: Change, bytes?: Buffer): void {
    this.#draft ??= { descriptor: openSync(join(this.#own, draftName), 'w'), bytes: 0, keptBytes: 0 };

    // Applying the update may need as much space again.
    if (bytes?.length) this.#checkRoom(this.#draft.bytes);
    if (change.kind === 'merge' && existsSync(this.#tree.pathOf(change.path)))
      this.#checkRoom(change.ranges.reduce((sum, [from, to]) => sum + to - from, 0));

    const encoded = encodeMessage(change, bytes);
    writeAll(this.#draft.descriptor, encoded, this.#draft.bytes);
    this.#draft.bytes += encoded.length;
  }

  #checkRoom(bytes: number): void {
    if (!hasRoom(this.#own, bytes)) throw new Error('the disk is nearly full');
  }

  #endRound(request: Extract<Request, { kind: 'ping' | 'commit' }>): true {
    this.#staged.sync();
    if (request.kind === 'commit') this.#commit(request);

    // In format 1 each update has all changes.
    const { coverage = { commitsMs: this.version, filesMs: this.version } } = request;
    this.coverage = coverage;
    if (coverage !== null) this.#preserved = undefined;

    return true;
  }

  #commit(last: Change): void {
    this.#append(last);

    const { descriptor, bytes } = this.#draft!;
    const update = join(this.#own, updateName);
    ok(!existsSync(update), 'KEEP-4: an update is applied whole before the next one is stored');

    // Until the rename is durable a crash drops the update. Afterwards the next start repeats it.
    ftruncateSync(descriptor, bytes);
    fsyncSync(descriptor);
    renameSync(join(this.#own, draftName), update);
    this.close();
    syncPath(this.#own);

    new StoredUpdate(this.#own, this.#staged, this.#preserved).apply();
  }
}
