import { fdatasyncSync, fstatSync, statfsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { monotonicMs } from '../clock.ts';
import { type FileTree, type Found, fileOf, parentsOf, partsOf, type Steps } from '../fileTree.ts';
import { fileClockMs, partBytes, stepParts, unstableReadsMax, writeBackMs } from '../limits.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import { Transfer } from './transfer.ts';

const tmpfsType = 0x0102_1994;
/** Equals the stamp of no file. */
const unsureStamp = 'unsure';

/**
 * Sends the files that are no databases. A write through a mapping changes the time of a file only if the page was
 * clean. So a file is compared once more when its pages are on the disk, and until then after each new mark.
 */
export class PlainFiles {
  readonly #tree: FileTree;
  readonly #copy: RemoteCopy;
  readonly #hasWriteBack: boolean;

  constructor(tree: FileTree, copy: RemoteCopy) {
    this.#tree = tree;
    this.#copy = copy;
    this.#hasWriteBack = statfsSync(tree.pathOf('.')).type !== tmpfsType;
  }

  /** Whether the content of a file may differ from that of the copy. */
  mustCompare(path: string, found: Found, markMs: number): boolean {
    const known = this.#copy.known.get(path);
    if (known?.stamp === undefined) return !this.#wasSentEarlier(path, found);
    if (known.stamp !== found.stamp) return true;

    return known.comparedMs !== undefined && (known.comparedMs < markMs || this.#isWrittenBack(found));
  }

  /** Returns false if the file is gone. */
  *send(path: string): Steps<boolean> {
    yield* this.#copy.fetchHashes(path);

    const transfer = new Transfer(this.#copy, path);
    try {
      for (let reads = 1; ; reads++) {
        const isLast = reads > unstableReadsMax;
        const isSent = yield* this.#tree.readInSteps(path, (descriptor) => this.#read(descriptor, transfer, isLast));
        if (isSent === undefined) return false;
        if (isSent) return true;
      }
    } finally {
      transfer.discard();
    }
  }

  /** Finishes the transfer, unless the file was overwritten meanwhile and may be read again. */
  *#read(descriptor: number, transfer: Transfer, isLast: boolean): Steps<boolean> {
    const comparedMs = monotonicMs();
    const found = fileOf(fstatSync(descriptor));
    const { entry, stamp, inode } = found;
    const isYoung = Math.abs(Date.now() - found.changedMs) < fileClockMs;

    // The pages are usually clean by now. The sync makes sure of it.
    const isClean = this.#isWrittenBack(found);
    if (isClean) fdatasyncSync(descriptor);

    for (const [offset, bytes] of partsOf(descriptor, 0, entry.size)) {
      const part = offset / partBytes;
      transfer.writePart(part, bytes);
      if ((part + 1) % stepParts === 0) yield;
    }

    const after = fileOf(fstatSync(descriptor));
    const isSame = after.stamp === stamp;
    if (!isSame && after.entry.size <= entry.size && !isLast) return false;

    transfer.finish({ entry, inode, stamp: isSame && !isYoung ? stamp : unsureStamp, ...(!isClean && { comparedMs }) });
    return true;
  }

  /** After a new connection, size and time decide about the files that were old when the copy last changed. */
  #wasSentEarlier(path: string, { entry, changedMs }: Found): boolean {
    const isSame = isDeepStrictEqual(entry, this.#copy.known.get(path)?.entry);
    if (!this.#hasWriteBack || !this.#isOld(changedMs) || !isSame) return false;

    // Renaming a folder changes no time of its files, and archives give different files the same whole second.
    const isFromArchive = entry.type === 'file' && entry.mtimeMs % 1_000 === 0;
    return parentsOf(path).every((parent) => {
      const folder = this.#tree.find(parent);
      return folder !== undefined && (this.#isOld(folder.changedMs) || !(folder.seemsRenamed || isFromArchive));
    });
  }

  #isOld(changedMs: number): boolean {
    return changedMs < this.#copy.changedMs - 2 * writeBackMs;
  }

  #isWrittenBack({ changedMs }: Found): boolean {
    return this.#hasWriteBack && Date.now() - changedMs > writeBackMs;
  }
}
