import { setTimeout as pause } from 'node:timers/promises';
import type { Bytes } from '../../../../foundation/base/index.ts';
import {
  type Change,
  type DamagedSector,
  type Device,
  type Disk,
  type DiskOperation,
  overlaps,
  type Range,
  type StoredCopy,
} from '../../../volume/index.ts';
import { batchLengthMax, diskRetryMs, transferBytesMax } from '../limits.ts';
import type { CopyFiles } from './copyFiles.ts';
import { Snapshot } from './snapshot.ts';

interface Read {
  readonly kind: 'read';
  readonly range: Range;
  readonly done: (bytes: Bytes, damaged: readonly DamagedSector[]) => void;
  /** It has begun before its turn. */
  reading?: Promise<void>;
  bytes?: Bytes;
  damaged?: readonly DamagedSector[];
}

/** These may run side by side. */
type Transfer =
  { readonly kind: 'write'; readonly range: Change } | Read | { readonly kind: 'callback'; readonly done: () => void };

type Call = Transfer | { readonly kind: 'exclusive'; readonly run: () => Promise<void>; readonly isSync?: boolean };

/** Writes that follow each other in the image. Without pieces they are discards. */
interface Run {
  readonly offset: number;
  length: number;
  readonly pieces: Bytes[];
}

/** Executes the calls of one copy on its files, as if one after the other. A failure makes them wait. */
export class FileDisk implements Disk {
  readonly #files: CopyFiles;
  readonly #onNoSpace: () => void;
  readonly #calls: Call[] = [];
  /** The calls at the start of `#calls` that have begun. */
  #taken = 0;
  #work: Promise<void> | undefined;
  #snapshot: Snapshot | undefined;
  #isClosed = false;
  /** The error for which the calls wait now. */
  failure: NodeJS.ErrnoException | undefined;

  constructor(files: CopyFiles, onNoSpace: () => void) {
    this.#files = files;
    this.#onNoSpace = onNoSpace;
  }

  get stored(): StoredCopy {
    return this.#files.stored;
  }

  get allocatedBytes(): number {
    return this.#files.image.allocatedBytes;
  }

  hasChecksums(): boolean {
    return this.#files.hasChecksums;
  }

  apply(operation: DiskOperation): void {
    if (operation.kind === 'write') this.#add({ kind: 'write', range: operation.change });
    else {
      const run = (): Promise<void> => this.#persist(() => this.#files.execute(operation));
      this.#add({ kind: 'exclusive', run, isSync: operation.kind === 'sync' });
    }
  }

  read(range: Range, done: Read['done']): void {
    const call: Read = { kind: 'read', range, done };
    const last = this.#calls.at(-1);

    // Behind other reads, the disk works while those are checked and returned.
    const isBehindReads = this.#work === undefined || (last?.kind === 'read' && last.reading !== undefined);
    if (isBehindReads && !this.#isClosed) call.reading = this.#read(call);

    this.#add(call);
  }

  afterAll(done: () => void): void {
    this.#add({ kind: 'callback', done });
  }

  /** Returns the image as it is after all earlier calls. The snapshot before it ends. `reader` reads this disk. */
  takeSnapshot(reader: Pick<Device, 'read'>): Promise<Snapshot> {
    return new Promise((resolve, reject) => {
      const take = async (): Promise<Snapshot> => {
        await this.#snapshot?.close();
        this.#snapshot = await Snapshot.of(this.#files, reader);
        return this.#snapshot;
      };

      this.#add({ kind: 'exclusive', run: () => take().then(resolve, reject) });
    });
  }

  /** Calls that have not begun are dropped, as in a crash. */
  async close(): Promise<void> {
    this.#isClosed = true;

    await this.#work;
    await Promise.all(this.#calls.map((call) => call.kind === 'read' && call.reading));
    await this.#snapshot?.close();
    this.#files.close();
  }

  #add(call: Call): void {
    if (this.#isClosed) return;

    this.#calls.push(call);
    this.#work ??= Promise.resolve().then(() => this.#executeAll());
  }

  async #executeAll(): Promise<void> {
    while (this.#taken < this.#calls.length && !this.#isClosed) {
      const next = this.#calls[this.#taken]!;
      if (next.kind === 'exclusive') this.#taken++;

      await (next.kind === 'exclusive' ? next.run() : this.#transfer(this.#takeBatch()));
      this.failure = undefined;

      if (2 * this.#taken >= this.#calls.length) this.#taken -= this.#calls.splice(0, this.#taken).length;
    }

    this.#work = undefined;
  }

  /** Takes the next calls whose order makes no difference. */
  #takeBatch(): readonly Transfer[] {
    const batch: Transfer[] = [];

    for (const call of this.#calls.slice(this.#taken, this.#taken + batchLengthMax)) {
      if (call.kind === 'exclusive' || batch.some((earlier) => isConflict(earlier, call))) break;
      batch.push(call);

      // Its reply need not wait for the reads behind it.
      if (call.kind === 'read' && call.reading !== undefined) break;
    }

    this.#taken += batch.length;
    return batch;
  }

  async #transfer(batch: readonly Transfer[]): Promise<void> {
    const runs = runsOf(batch.flatMap((call) => (call.kind === 'write' ? call.range : [])));
    const isDurable = runs.length === 1 && this.#isSyncNext && !this.#files.image.hasUnsyncedWrites;
    const writes = runs.filter(({ pieces }) => pieces.length > 0).map((run) => this.#write(run, isDurable));
    const reads = batch.filter((call) => call.kind === 'read').map((call) => call.reading ?? this.#read(call));
    await Promise.all([...writes, ...reads]);

    // All volumes share the program that makes holes, so they take turns.
    for (const run of runs) if (run.pieces.length === 0) await this.#write(run);

    await this.#persist(() => this.#check(batch));

    for (const call of batch) {
      if (this.#isClosed) return;

      if (call.kind === 'read') call.done(call.bytes!, call.damaged!);
      else if (call.kind === 'callback') call.done();
    }
  }

  /** VOL-17: an image that has shrunk confirms nothing, and returns nothing. */
  async #check(batch: readonly Transfer[]): Promise<void> {
    const { checksums } = this.#files;
    this.#files.checkLength();

    for (const call of batch) {
      if (call.kind === 'write') await checksums.noteWrite(call.range);
      else if (call.kind === 'read') call.damaged = await checksums.verify(call.range, call.bytes!);
    }
  }

  get #isSyncNext(): boolean {
    const next = this.#calls[this.#taken];

    return next?.kind === 'exclusive' && next.isSync === true;
  }

  async #write(run: Run, isDurable = false): Promise<void> {
    const { image } = this.#files;
    const { offset, pieces } = run;
    if (this.#snapshot !== undefined) await this.#snapshot.preserve(run);

    if (pieces.length === 0) await this.#persist(() => image.punch(run));
    else await this.#persist(() => (isDurable ? image.writeDurably(offset, pieces) : image.write(offset, pieces)));
  }

  #read(call: Read): Promise<void> {
    return this.#persist(async () => {
      call.bytes = await this.#files.image.read(call.range);
    });
  }

  /** Repeats a step until it succeeds. A failed sync may have lost writes that no later one reports, so that waits for good. */
  async #persist(step: () => Promise<void>): Promise<void> {
    for (let mayRepeat = true; !this.#isClosed; await pause(diskRetryMs)) {
      try {
        if (mayRepeat) return await step();
      } catch (error) {
        this.failure = error as NodeJS.ErrnoException;

        if (this.failure.code === 'ENOSPC') this.#onNoSpace();
        else mayRepeat = this.failure.syscall !== 'fdatasync';
      }
    }
  }
}

function isConflict(a: Transfer, b: Transfer): boolean {
  if (a.kind === 'callback' || b.kind === 'callback') return false;

  return (a.kind === 'write' || b.kind === 'write') && overlaps(a.range, b.range);
}

function runsOf(changes: readonly Change[]): readonly Run[] {
  const runs: Run[] = [];

  for (const change of changes.toSorted((a, b) => a.offset - b.offset)) {
    if (runs.length === 0 || !continues(runs.at(-1)!, change))
      runs.push({ offset: change.offset, length: 0, pieces: [] });

    const run = runs.at(-1)!;
    run.length += change.length;
    if (change.bytes !== undefined) run.pieces.push(change.bytes);
  }

  return runs;
}

function continues(run: Run, { offset, length, bytes }: Change): boolean {
  if (offset !== run.offset + run.length) return false;

  return run.pieces.length === 0 ? bytes === undefined : bytes !== undefined && run.length + length <= transferBytesMax;
}
