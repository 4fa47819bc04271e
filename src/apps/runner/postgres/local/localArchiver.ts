import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Backoff } from '../../../../management/backup/cycle/index.ts';
import { hasOpened, type LocalBackupState, roomBytesMin } from '../../../hosting/index.ts';
import { Alarm, dataRetryMs } from '../../data/index.ts';
import { makePassage, privateDirectoryMode, remove, spaceOf } from '../../machine/index.ts';
import { type ArchiveOrder, IdleCheck, isAwaited, noReach, repeat } from '../backup/archiver.ts';
import type { BackupJob } from '../backup/backupProgram.ts';
import { BaseAttempts } from '../backup/baseAttempts.ts';
import { LogStream, type Reading } from '../backup/logStream.ts';
import { type BaseBackup, logFolderName, nextChainNumber, segmentBytes } from '../chains/backupChains.ts';
import { chainFiles } from '../chains/chainFiles.ts';
import {
  localFetchBytes,
  localFetchMs,
  localRetryMsMax,
  markMsMax,
  scratchReserveBytes,
  seriesLogBytesMin,
} from '../limits.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { type LocalChain, type LocalChains, moveToChain, writeMark } from './localChains.ts';

/** The chain that gets the log, during one attempt. */
interface OpenChain {
  readonly job: BackupJob;
  readonly stream: LogStream;
  /** The last reading that has no change beyond the chain. */
  reading?: Reading | undefined;
  /** A base backup that is being written into it, and that backup once it is complete. */
  copying?: Promise<void> | undefined;
  copied?: BaseBackup | undefined;
  failure?: Error;
}

class NoRoomError extends Error {}

/**
 * Backs one lineage up to the disk of this peer. It fetches the log in batches, so a busy primary wakes no further
 * sender for each commit, and an idle database has no process for it.
 */
export class LocalArchiver {
  readonly #parts: DatabaseParts;
  readonly #chains: LocalChains;
  readonly #stopping = new AbortController();
  readonly #writing = new Backoff(dataRetryMs, localRetryMsMax);
  readonly #bases: BaseAttempts;
  readonly #idleCheck = new IdleCheck();
  readonly #alarm = new Alarm();
  /** The paths of the chains whose log the primary can no longer continue. */
  readonly #broken = new Set<string>();
  #order: ArchiveOrder;
  #open: OpenChain | undefined;
  #reach = noReach;
  /** The end of the log at the last fetch, and at the last look for changes. */
  #position: number | undefined;
  #seen = { position: 0, monotonicMs: Number.NEGATIVE_INFINITY };
  #lacksRoom = false;

  constructor(parts: DatabaseParts, order: ArchiveOrder, chains: LocalChains) {
    this.#parts = parts;
    this.#order = order;
    this.#chains = chains;
    this.#bases = new BaseAttempts(order.record);

    const { signal } = this.#stopping;
    void repeat(signal, () => this.#writing.attempt(signal, () => this.#write()));
  }

  get state(): Omit<LocalBackupState, 'spans' | 'points'> {
    const { lineage, sleep } = this.#order.record;
    const { fromMs } = this;
    const isUsable = Number.isFinite(fromMs) && this.#position !== undefined && this.#open?.stream.setBacks === 0;
    const problem = this.#writing.problem ?? (isUsable ? undefined : this.#bases.problem);

    return {
      current: isUsable ? { lineage, fromMs } : undefined,
      position: this.#position,
      problem: sleep ? undefined : problem,
      lacksRoom: this.#lacksRoom || undefined,
    };
  }

  /** The chain can be restored to the times from this one on. Infinity while it has no base backup. */
  get fromMs(): number {
    return this.#continued?.bases.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** SLEEP-4: whether it needs nothing more from the database of a sleeping application. */
  get isSaved(): boolean {
    const isComplete = this.#idleCheck.isPassed || this.#order.record.sleep?.phase === 'asleep';
    const hasBase = Number.isFinite(this.fromMs) && this.#open?.copying === undefined;

    return this.#lacksRoom || (hasBase && isComplete && !isAwaited(this.#order, this.#reach));
  }

  /** Whether it is about to reach the time for which a restore waits. */
  get isCatchingUp(): boolean {
    return this.state.problem === undefined && isAwaited(this.#order, this.#reach);
  }

  follow(order: ArchiveOrder): void {
    // The size is unknown during a failover.
    this.#order = { ...order, bytes: order.bytes || this.#order.bytes };
    this.#idleCheck.follow(order);
    this.#bases.follow(order.record);
    this.#alarm.ring();
  }

  stop(): void {
    this.#stopping.abort();
    this.#alarm.ring();
  }

  /** The newest chain, if it is of this lineage, and its log can go on. */
  get #continued(): LocalChain | undefined {
    const [newest] = this.#chains.all ?? [];

    return newest?.lineage === this.#order.record.lineage && !this.#broken.has(newest.path) ? newest : undefined;
  }

  /** Ends only by an error or a stop. */
  async #write(): Promise<void> {
    const attempt = new AbortController();
    const signal = AbortSignal.any([this.#stopping.signal, attempt.signal]);

    try {
      await this.#chains.change(async () => undefined);

      for (; !signal.aborted; await this.#alarm.pause(localFetchMs)) await this.#step(signal);
    } catch (error) {
      this.#lacksRoom = error instanceof NoRoomError;
      if (this.#open?.stream.isBroken) this.#broken.add(this.#open.job.chain);
      throw error;
    } finally {
      attempt.abort();
      await this.#open?.copying;

      this.#open = undefined;
      this.#parts.context.changed();
    }
  }

  async #step(signal: AbortSignal): Promise<void> {
    // A primary reports its size a moment after its start.
    const { record, bytes } = this.#order;
    if (record.sleep !== undefined || !hasOpened(record) || bytes === 0) return;

    const open = this.#open ?? (await this.#openChain(signal));
    if (open.failure !== undefined) throw open.failure;
    if (this.#continued?.path !== open.job.chain) throw new NoRoomError('the disk has no room for it');

    if (open.reading === undefined || (await this.#isFetchDue(open))) await this.#markAndFetch(open);
    await this.#notePoint(open);

    // A point that is being taken must stay in the chain whose base backup precedes it.
    const isMarking = record.hold !== undefined && record.hold.phase !== 'preparing';
    if (open.copied !== undefined && !isMarking) await this.#useBase(open, open.copied);
    else if (open.copying === undefined && this.#isBaseDue(open)) open.copying = this.#copyBase(open);

    this.#writing.reset();
    this.#lacksRoom = false;
  }

  async #openChain(signal: AbortSignal): Promise<OpenChain> {
    const { gate, context } = this.#parts;
    await gate.whenReachable(AbortSignal.any([signal, AbortSignal.timeout(markMsMax)])).catch(() => {
      signal.throwIfAborted();
      throw new Error('it does not reach the primary');
    });

    const continued = this.#continued;
    if (continued?.bases.length) return this.#enter(continued.path, continued.markMs ?? 0, signal);

    this.#position = undefined;
    this.#requireRoom(this.#order.bytes + roomBytesMin);
    const chain = await this.#chains.change(async () => {
      for (const { path, bases } of this.#chains.all!) if (bases.length === 0) await remove(path);

      makePassage(context.stores);
      const path = this.#nextPath;
      await mkdir(join(path, logFolderName), { recursive: true, mode: privateDirectoryMode });
      return path;
    });

    return this.#enter(chain, 0, signal);
  }

  #enter(chain: string, markMs: number, signal: AbortSignal): OpenChain {
    const job = { parts: this.#parts, record: this.#order.record, files: chainFiles, chain, signal };
    const stream = new LogStream(job);
    stream.noteTime(markMs);

    this.#open = { job, stream };
    return this.#open;
  }

  get #nextPath(): string {
    const number = nextChainNumber(this.#chains.all!, Date.now());

    return join(this.#chains.path, `${this.#order.record.lineage}-local-${number}`);
  }

  /** The log also grows without a commit, as by a checkpoint. That alone is worth no fetch. */
  async #isFetchDue(open: OpenChain): Promise<boolean> {
    const { position = 0 } = this.#order;
    const unsavedBytes = position - this.#position!;
    if (unsavedBytes >= localFetchBytes || isAwaited(this.#order, this.#reach)) return true;

    // The base backup of a standby waits for its last segment.
    const hasNewSegment = Math.floor(position / segmentBytes) > Math.floor(this.#position! / segmentBytes);
    if (open.copying !== undefined && hasNewSegment) return true;

    const monotonicMs = performance.now();
    const isLate = position !== this.#seen.position && monotonicMs - this.#seen.monotonicMs >= localFetchMs;
    if (!isLate && !this.#idleCheck.isDue) return false;

    const reading = await open.stream.readIfIdle(open.reading!);
    if (reading === undefined) return true;

    open.reading = reading;
    this.#seen = { position, monotonicMs };
    this.#idleCheck.onSaved(monotonicMs);
    this.#parts.context.changed();
    return false;
  }

  async #markAndFetch(open: OpenChain): Promise<void> {
    const monotonicMs = performance.now();
    const { wantedMs } = this.#order;
    this.#requireRoom(scratchReserveBytes);

    const mark = await open.stream.markAndFetch();

    // After a restart, only the later time in the note shows that the clock was set back.
    await this.#chains.change(async () => open.stream.setBacks === 0 && writeMark(open.job.chain, mark.atMs));

    open.reading = mark;
    this.#position = mark.position;
    this.#seen = { position: mark.position, monotonicMs };
    this.#reach = { toMs: mark.atMs, wantedMs };
    this.#idleCheck.onSaved(monotonicMs);
  }

  /** It commits no mark, so that the next point can tell whether the application has changed anything. */
  async #notePoint({ job, stream }: OpenChain): Promise<void> {
    const { hold } = this.#order.record;
    const chain = this.#continued;
    if (hold?.phase !== 'releasing' || !chain?.bases.length || chain.points.includes(hold.id)) return;

    this.#requireRoom(scratchReserveBytes);
    this.#position = await stream.fetch();
    await this.#chains.notePoint(job.chain, hold.id);
  }

  /** With more log than this, a new base backup is smaller, and faster to restore. Without room the old one goes on. */
  #isBaseDue({ stream }: OpenChain): boolean {
    const { bases = [], bytes = 0 } = this.#continued ?? {};
    const databaseBytes = this.#order.bytes;
    if (!this.#bases.mustTry(true)) return false;
    if (bases.length === 0) return true;

    const isLong = bytes > databaseBytes + Math.max(seriesLogBytesMin, databaseBytes);
    if (stream.setBacks > 0) this.#requireRoom(databaseBytes + roomBytesMin);
    return stream.setBacks > 0 || (isLong && this.#freeBytes > databaseBytes + roomBytesMin);
  }

  async #copyBase(open: OpenChain): Promise<void> {
    try {
      open.copied = await this.#bases.take(open.job, true);
    } catch (error) {
      open.failure = error as Error;
    }

    // The first fetch gets no segment if the primary has begun another one since the mark.
    if (open.copied === undefined) {
      open.copying = undefined;
      open.reading = undefined;
    }

    this.#parts.context.changed();
    this.#alarm.ring();
  }

  /** A second base backup begins a chain of its own, so that each chain can be removed as a whole. */
  async #useBase(open: OpenChain, base: BaseBackup): Promise<void> {
    open.stream.noteTime(base.atMs);
    await this.#markAndFetch(open);

    open.copied = undefined;
    open.copying = undefined;
    if (this.#continued?.bases.length === 1) return;

    const chain = await this.#chains.change(async () => {
      const path = this.#nextPath;
      await moveToChain(base, path, this.#reach.toMs);
      return path;
    });

    this.#enter(chain, this.#reach.toMs, open.job.signal).reading = open.reading;
  }

  get #freeBytes(): number {
    const { stores } = this.#parts.context;

    return spaceOf(existsSync(stores) ? stores : dirname(stores)).free;
  }

  #requireRoom(bytes: number): void {
    const missing = bytes - this.#freeBytes;

    if (missing > 0) throw new NoRoomError(`its disk lacks ${Math.ceil(missing / 2 ** 20)} MB for it`);
  }
}
