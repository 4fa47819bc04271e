import { hashOf, partsOf, type Steps } from '../fileTree.ts';
import { inlineBytesMax, partBytes, stepParts } from '../limits.ts';
import type { FileEntry, Range } from '../messages.ts';
import type { Known, RemoteCopy } from './remoteCopy.ts';

const zeros = Buffer.alloc(partBytes);
let lastId = 0;

/** Returns the ranges of a part that can differ between the contents with these hashes; undefined if they are unknown. */
type ChangeFinder = (before: string | undefined, after: string) => readonly Range[] | undefined;

/** The changes of one file. They may take many rounds to send, and take effect together in the round of `finish`. */
export class Transfer {
  readonly path: string;
  readonly #copy: RemoteCopy;
  readonly #id = ++lastId;
  readonly #sizeBefore: number;
  /** The hashes of the parts as they will be, and the lengths of those that were read. */
  readonly #hashes: (string | undefined)[];
  readonly #lengths = new Map<number, number>();
  #held: (readonly [offset: number, bytes: Buffer])[] = [];
  #heldBytes = 0;
  #staged: Range[] = [];

  constructor(copy: RemoteCopy, path: string) {
    const known = copy.known.get(path);
    this.path = path;
    this.#copy = copy;
    this.#sizeBefore = known?.entry.type === 'file' ? known.entry.size : 0;
    this.#hashes = [...(known?.hashes ?? [])];
  }

  /** Sends a part if it differs. */
  writePart(part: number, bytes: Buffer, findChanges?: ChangeFinder): void {
    if (bytes.length === 0) return;

    const offset = part * partBytes;
    const before = this.#hashes[part];
    const after = hashOf(bytes);
    const changes = findChanges?.(before, after) ?? [[0, bytes.length]];
    this.#hashes[part] = after;
    this.#lengths.set(part, bytes.length);

    const isHole = before === undefined && offset >= this.#sizeBefore && bytes.equals(zeros.subarray(0, bytes.length));
    if (isHole || after === before) return;

    for (const [from, to] of changes) this.#write(offset + from, bytes.subarray(from, to));
  }

  /** Sends a range of a file without comparing it. */
  *writeRange(descriptor: number, [from, to]: Range): Steps {
    this.#hashes.length = 0;

    let parts = 0;
    for (const [offset, bytes] of partsOf(descriptor, from, to)) {
      this.#write(offset, bytes);
      if (++parts % stepParts === 0) yield;
    }
  }

  /** Makes the changes part of the current update. */
  finish(known: Known & { readonly entry: FileEntry }): void {
    const { path } = this;
    const hasWrites = this.#staged.length + this.#held.length > 0;
    this.#copy.clearFor(path, 'file');

    if (this.#staged.length > 0) {
      this.#stageHeld();
      this.#copy.change({ kind: 'merge', path, id: this.#id, ranges: this.#staged });
      this.#staged = [];
    }

    for (const [offset, bytes] of this.#held) this.#copy.change({ kind: 'write', path, offset }, bytes);
    this.#copy.put(path, { ...known, hashes: this.#hashesUpTo(known.entry.size) }, hasWrites);
  }

  /** Frees the staged bytes, unless it has finished. */
  discard(): void {
    if (this.#staged.length > 0) this.#copy.send({ kind: 'discard', id: this.#id });
    this.#staged = [];
  }

  #write(offset: number, bytes: Buffer): void {
    this.#held.push([offset, bytes]);
    this.#heldBytes += bytes.length;
    if (this.#heldBytes > inlineBytesMax) this.#stageHeld();
  }

  #stageHeld(): void {
    for (const [offset, bytes] of this.#held) {
      this.#copy.send({ kind: 'stage', id: this.#id, offset }, bytes);
      this.#staged.push([offset, offset + bytes.length]);
    }

    this.#staged = united(this.#staged);
    this.#held = [];
    this.#heldBytes = 0;
  }

  /** The hash of a last part that is cut becomes unknown. */
  #hashesUpTo(size: number): Known['hashes'] {
    const last = Math.floor(size / partBytes);
    const length = this.#lengths.get(last) ?? this.#sizeBefore - last * partBytes;
    return this.#hashes.slice(0, length === size % partBytes ? last + 1 : last);
  }
}

/** Returns sorted ranges that do not touch each other. */
function united(ranges: Range[]): Range[] {
  const result: [number, number][] = [];

  for (const [from, to] of ranges.sort((a, b) => a[0] - b[0])) {
    const last = result.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else result.push([from, to]);
  }

  return result;
}
