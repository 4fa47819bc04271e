import { fstatSync } from 'node:fs';
import { monotonicMs, never, sleep } from '../clock.ts';
import { bytesAt, type FileTree, type Found, fileOf, type Steps } from '../fileTree.ts';
import { catchUpsMax, fileClockMs, partBytes, stepParts, suspendAfterMs } from '../limits.ts';
import type { FileEntry } from '../messages.ts';
import { LogFollower } from '../sqlite/logFollower.ts';
import { companionsOf, isDatabase } from '../sqlite/sqliteFormat.ts';
import { hasPrefix, type LogEnd, logStartOf } from '../sqlite/writeAheadLog.ts';
import { PageHashes } from './pageHashes.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import type { Suspension } from './suspension.ts';
import { Transfer } from './transfer.ts';

/** The state of a database that the copy has. `stamps`: those of the file, its log and its journal. */
type Sent =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'resting'; readonly stamps: string }
  | { readonly kind: 'logged'; readonly follower: LogFollower; readonly end: LogEnd };

/** A log or a journal that was read for the copy. */
interface Companion {
  readonly transfer: Transfer;
  readonly entry: FileEntry;
}

/**
 * Keeps the copy of one SQLite database consistent (KEEP-5), by plain reads alone (KEEP-6). A pass is valid if the
 * files did not change meanwhile, or if each page that changed was read again or is in the log that is sent with it.
 * The parts that an invalid pass has read stay staged, so the next one sends little.
 */
export class SqliteFile {
  readonly #path: string;
  readonly #logPath: string;
  readonly #tree: FileTree;
  readonly #copy: RemoteCopy;
  readonly #suspension: Suspension;
  readonly #foundMs = monotonicMs();
  #inode: number | undefined;
  #sent: Sent = { kind: 'unknown' };
  #transfer: Transfer | undefined;
  /** Whether the transfer has seen each part once. From then on a pass ends as soon as it is invalid. */
  #isPrimed = false;
  /** The parts that were read at full length under the current follower. Of those, only changed pages are sent. */
  readonly #trackedParts = new Set<number>();
  readonly #pages = new PageHashes();
  /** The copy has all commits from before this time. */
  syncedMs = never;

  constructor(path: string, tree: FileTree, copy: RemoteCopy, suspension: Suspension) {
    this.#path = path;
    this.#logPath = `${path}-wal`;
    this.#tree = tree;
    this.#copy = copy;
    this.#suspension = suspension;
  }

  /** Whether the path still leads to a database. */
  get exists(): boolean {
    const found = this.#tree.find(this.#path);
    return found?.entry.type === 'file' && (found.inode === this.#inode || isDatabase(this.#tree, this.#path));
  }

  /** Sends the changes, if it can read them consistently. The first pass after `markMs` compares all content. */
  *update(markMs: number): Steps {
    if (this.syncedMs < markMs) this.#sent = { kind: 'unknown' };
    if (yield* this.#pass()) return;

    const isOverdue = monotonicMs() - Math.max(this.syncedMs, this.#foundMs) > suspendAfterMs;
    if (isOverdue && this.#suspension.isAllowed) this.#suspension.run(() => this.#passUnlessGone());
  }

  /** Reads a busy log between two updates, before SQLite overwrites it. */
  followLog(): void {
    if (this.#sent.kind === 'logged' && this.#sent.follower.isBusy) this.#sent.follower.poll();
  }

  close(): void {
    this.#transfer?.discard();
  }

  *#passUnlessGone(): Steps<boolean> {
    return !this.exists || (yield* this.#pass());
  }

  *#pass(): Steps<boolean> {
    const beganMs = monotonicMs();
    const isUnchanged = this.#sent.kind === 'resting' && this.#sent.stamps === stampsOf(this.#findFiles());
    const isValid = isUnchanged || (yield* this.#tree.readInSteps(this.#path, (descriptor) => this.#send(descriptor)));
    if (isValid) this.syncedMs = beganMs;

    return isValid ?? false;
  }

  *#send(descriptor: number): Steps<boolean> {
    const sent = this.#sent;
    const { ino } = fstatSync(descriptor);
    if (sent.kind === 'logged' && ino === this.#inode && sent.follower.poll())
      return yield* this.#catchUp(descriptor, sent.follower);

    this.#sent = { kind: 'unknown' };
    this.#inode = ino;
    this.#trackedParts.clear();
    yield* this.#copy.fetchHashes(this.#path);

    const start = this.#tree.read(this.#logPath, logStartOf);
    if (start === undefined) return yield* this.#sendResting(descriptor);

    const follower = new LogFollower(this.#tree, this.#logPath, start, fstatSync(descriptor).size);
    yield* this.#compareAll(descriptor, () => follower.poll());
    return yield* this.#catchUp(descriptor, follower);
  }

  /** Sends a database without a valid log. A transaction may be half written: its journal undoes that. */
  *#sendResting(descriptor: number): Steps<boolean> {
    const files = this.#findFiles();
    const stamps = stampsOf(files);
    const isUnchanged = (): boolean => stampsOf(this.#findFiles()) === stamps;

    // File times are coarse. After this pause any further write changes a stamp.
    const ageMs = Date.now() - Math.max(...files.map((file) => file?.changedMs ?? never));
    if (Math.abs(ageMs) < fileClockMs) sleep(fileClockMs - ageMs);

    const file = fileOf(fstatSync(descriptor));
    const isCompared = yield* this.#compareAll(descriptor, isUnchanged, this.#pages);
    if (!isCompared || file.stamp !== files[0]?.stamp) return false;

    const transfers = [this.#logPath, `${this.#path}-journal`].map((path) => new Transfer(this.#copy, path));
    try {
      const companions: Companion[] = [];
      for (const transfer of transfers) companions.push(...(yield* this.#readCompanion(transfer)));
      if (!isUnchanged()) return false;

      this.#replace(file, companions);
      this.#sent = { kind: 'resting', stamps };
      return true;
    } finally {
      for (const transfer of transfers) transfer.discard();
    }
  }

  /** Reads the parts that earlier generations of the log have changed, until only the current one is missing. */
  *#catchUp(descriptor: number, follower: LogFollower): Steps<boolean> {
    for (let attempt = 0; attempt < catchUpsMax; attempt++) {
      for (const parts = follower.staleParts; parts.length > 0; yield)
        if (!this.#sendPages(descriptor, parts.splice(0, stepParts), follower)) return false;

      // The log is read after the file, so it has each page that a checkpoint has written meanwhile.
      const file = fileOf(fstatSync(descriptor));
      if (!follower.poll()) return false;
      if (follower.staleParts.length === 0 && (yield* this.#sendLog(file, follower))) return true;
    }

    return false;
  }

  *#sendLog(file: Found<FileEntry>, follower: LogFollower): Steps<boolean> {
    const { end } = follower;
    const sent = this.#sent;
    const from = sent.kind === 'logged' && sent.end.header === end.header ? sent.end.offset : 0;
    if (from === end.offset) return true;

    const transfer = new Transfer(this.#copy, this.#logPath);
    try {
      const [log] = yield* this.#readCompanion(transfer, from, end.offset);
      const isIntact = this.#tree.read(this.#logPath, (descriptor) => hasPrefix(descriptor, end));
      if (log === undefined || !isIntact || this.#tree.find(this.#path)?.inode !== file.inode) return false;

      if (from === 0) this.#replace(file, [log]);
      else transfer.finish({ entry: log.entry });

      this.#sent = { kind: 'logged', follower, end };
      return true;
    } finally {
      transfer.discard();
    }
  }

  /** Sends the parts that differ, or with `pages` their changed pages. Returns whether `isValid` has held throughout. */
  *#compareAll(descriptor: number, isValid: () => boolean, pages?: PageHashes): Steps<boolean> {
    const parts = Math.ceil(fstatSync(descriptor).size / partBytes);
    let hasHeld = true;

    for (let part = 0; part < parts; part++) {
      const bytes = bytesAt(descriptor, part * partBytes, partBytes);
      this.#pending.writePart(part, bytes, (before, after) => pages?.update(part, bytes, before, after));
      this.#track(part, bytes);
      if ((part + 1) % stepParts !== 0) continue;

      hasHeld &&= isValid();
      if (!hasHeld && this.#isPrimed) return false;
      yield;
    }

    this.#isPrimed = true;
    return hasHeld;
  }

  /** Returns false if the follower has missed a commit. */
  #sendPages(descriptor: number, parts: readonly number[], follower: LogFollower): boolean {
    const { header } = follower.end;
    const contents = parts.map((part) => [part, bytesAt(descriptor, part * partBytes, partBytes)] as const);
    if (!follower.poll()) return false;
    if (follower.end.header !== header) return true;

    for (const [part, bytes] of contents) {
      const changes = this.#trackedParts.has(part) ? follower.changesIn(part) : undefined;
      this.#pending.writePart(part, bytes, () => changes);
      this.#track(part, bytes);
      follower.markRead(part);
    }

    return true;
  }

  #track(part: number, bytes: Buffer): void {
    if (bytes.length === partBytes) this.#trackedParts.add(part);
    else this.#trackedParts.delete(part);
  }

  /** Returns an empty list if there is no such file. */
  *#readCompanion(transfer: Transfer, from = 0, to?: number): Steps<Companion[]> {
    const entry = yield* this.#tree.readInSteps(transfer.path, function* (descriptor) {
      const found = fileOf(fstatSync(descriptor)).entry;
      const size = to ?? found.size;
      yield* transfer.writeRange(descriptor, [from, size]);

      return { ...found, size };
    });

    return entry === undefined ? [] : [{ transfer, entry }];
  }

  /** Adds the database and its companions to one update. */
  #replace({ entry, inode }: Found<FileEntry>, companions: readonly Companion[]): void {
    this.#pending.finish({ entry, inode });
    this.#transfer = undefined;
    this.#isPrimed = false;

    for (const path of companionsOf(this.#path))
      if (this.#copy.known.get(path)?.entry.type === 'file') this.#copy.remove(path);
    for (const companion of companions) companion.transfer.finish({ entry: companion.entry });
  }

  get #pending(): Transfer {
    this.#transfer ??= new Transfer(this.#copy, this.#path);
    return this.#transfer;
  }

  #findFiles(): readonly (Found | undefined)[] {
    return [this.#path, this.#logPath, `${this.#path}-journal`].map((path) => this.#tree.find(path));
  }
}

function stampsOf(files: readonly (Found | undefined)[]): string {
  return files.map((file) => file?.stamp).join();
}
