import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Backoff } from '../../../../management/backup/cycle/index.ts';
import {
  beginningOf,
  isOfRound,
  type RepositoryState,
  Sequencer,
  type Snapshot,
  uploadPauseMs,
} from '../../../../management/backup/index.ts';
import { Repository } from '../../../../management/backup/repository/index.ts';
import type { RepositoryOrder } from '../../../hosting/index.ts';
import { dataRetryMs, dataRetryMsMax } from '../../data/index.ts';
import { remove, spaceOf } from '../../machine/index.ts';
import { finalNameOf, logFolderName, segmentBytes, segmentsIn } from '../chains/backupChains.ts';
import { chainFiles } from '../chains/chainFiles.ts';
import { removeLogBefore } from '../chains/retention.ts';
import { checkRoom } from '../chains/unpacking.ts';
import { changePollMs, logUploadMs, seriesLogBytesMin, spoolReserveBytes } from '../limits.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { repositorySource } from '../restore/backupSources.ts';
import { verifyBackup } from '../restore/verification.ts';
import { withScratchFolder } from '../scratchFolder.ts';
import { followedLogBytes } from '../settings.ts';
import { type ArchiveOrder, IdleCheck, isAwaited, joinProblems, noReach, repeat } from './archiver.ts';
import type { BackupJob } from './backupProgram.ts';
import { BaseAttempts } from './baseAttempts.ts';
import { LogStream, type Reading } from './logStream.ts';
import { continueSeries, directoryOf, fullSeries, lastFullSnapshot, type Series, updateDirectory } from './series.ts';

export type WritableRepository = RepositoryOrder & { readonly dueMs: number };

/** A series, and how far the repository has it. */
interface OpenSeries extends Series {
  /** The `setBacks` of the stream when it began. */
  readonly setBacks: number;
  upload?: Upload;
}

/** The last upload of a series. */
interface Upload {
  readonly snapshot: Snapshot;
  /** When it began, on the monotonic clock. */
  readonly beganMs: number;
  /** The last reading that has no change beyond the snapshot. */
  reading: Reading;
}

/** A chain on the disk of this peer, from which the snapshots are taken. */
interface Spool {
  readonly job: BackupJob;
  readonly stream: LogStream;
  /** The series that gets the log. At first that continues the series of the previous archiver. */
  current: OpenSeries | undefined;
  /** Its successor, until the repository has the first snapshot of that. */
  next?: OpenSeries | undefined;
  /** Its predecessor, until no upload reads the files of that. */
  former?: OpenSeries | undefined;
}

/**
 * Backs up one lineage to the repository. The log, base backups and test restores each have a loop of their own, so the
 * log never waits for the other two.
 */
export class RepositoryArchiver {
  readonly #parts: DatabaseParts;
  readonly #stopping = new AbortController();
  readonly #spooling = new Backoff(dataRetryMs, logUploadMs);
  readonly #streaming = new Backoff(dataRetryMs, dataRetryMsMax);
  readonly #savingLog = new Backoff(dataRetryMs, dataRetryMsMax);
  readonly #savingBase = new Backoff(dataRetryMs, logUploadMs);
  readonly #verifying = new Backoff();
  readonly #sequencer = new Sequencer();
  readonly #bases: BaseAttempts;
  readonly #idleCheck = new IdleCheck();
  #spool: Spool | undefined;
  #order: ArchiveOrder;
  #target: WritableRepository;
  /** The last snapshot of the newest series of this database. */
  #newest: Snapshot | undefined;
  /** See `RepositoryState`. */
  #segment: string | undefined;
  #check: RepositoryState['check'];
  #reach = noReach;
  /** The database has had no change between the newest snapshot and this time. */
  #idleMs: number | undefined;
  /** When it next asks for changes, on the monotonic clock. */
  #nextPollMs = 0;
  /** The stream has begun again, and an upload must show that it works. */
  #isUnproven = true;
  /** A series is continued once. If that spool is given up, the primary may no longer have the log for it. */
  #mayContinue = true;
  /** Its snapshots can be restored to the times from this one on. Infinity while the spool has saved none. */
  fromMs = Number.POSITIVE_INFINITY;

  constructor(parts: DatabaseParts, order: ArchiveOrder, target: WritableRepository) {
    this.#parts = parts;
    this.#order = order;
    this.#target = target;
    this.#bases = new BaseAttempts(order.record);

    const { signal } = this.#stopping;
    void repeat(signal, () => this.#spooling.attempt(signal, () => this.#run()));
  }

  get state(): RepositoryState {
    const streamProblem = this.#order.record.sleep ? undefined : (this.#streaming.problem ?? this.#savingLog.problem);
    const logProblem = this.#spooling.problem ?? streamProblem;
    const fullMs = this.#newest && beginningOf(this.#newest.series);

    // The late check of an older series must not pass for that of the newest one.
    const check = this.#check;
    const isOlder = check !== undefined && fullMs !== undefined && check.series !== this.#newest?.series;

    return {
      fullMs,
      savedMs: this.#savedMs,
      uploadedMs: this.#newest?.toMs,
      sequence: this.#newest?.sequence,
      round: this.#newest?.round,
      bytes: this.#newest?.bytes,
      segment: this.#segment,
      problem: joinProblems(logProblem, this.#savingBase.problem, this.#bases.problem),
      check: isOlder ? { ...check, atMs: Math.min(check.atMs, fullMs - 1) } : check,
    };
  }

  /** SLEEP-4: whether the repository has all commits and a verified base backup of this round, and the application sleeps. */
  get isSaved(): boolean {
    const spool = this.#spool;
    if (!this.#idleCheck.isPassed || this.#isAwaited || spool?.current === undefined) return false;

    const isComplete = spool.next === undefined && spool.former === undefined && !this.#isBaseOutdated(spool);
    return isComplete && this.#uncheckedSnapshotOf(spool) === undefined && this.state.problem === undefined;
  }

  /** A database that sleeps has no later commits. Each new value is a write to the store. */
  get #savedMs(): number | undefined {
    const isCurrent = this.#order.record.sleep !== undefined && this.#newest !== undefined;
    return isCurrent ? Date.now() - (Date.now() % logUploadMs) : (this.#idleMs ?? this.#newest?.toMs);
  }

  /** Whether it is about to reach the time for which a restore waits. */
  get isCatchingUp(): boolean {
    return this.state.problem === undefined && this.#isAwaited;
  }

  get #isAwaited(): boolean {
    return isAwaited(this.#order, this.#reach);
  }

  /** With more log than this, a new base backup is smaller, and faster to restore. */
  get #seriesLogBytes(): number {
    return Math.max(seriesLogBytesMin, this.#order.bytes);
  }

  follow(order: ArchiveOrder, target: WritableRepository): void {
    // The size is unknown during a failover.
    this.#order = { ...order, bytes: order.bytes || this.#order.bytes };
    this.#target = target;
    this.#idleCheck.follow(order);
    this.#bases.follow(order.record);
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** A spool begins only while the repository answers. */
  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { snapshots } = await this.#repository(signal).list();
    this.#newest = snapshots.find(({ kind, data }) => kind === 'database' && data === this.#order.record.id);
    this.#segment = lastFullSnapshot(this.#order.record.lineage, snapshots)?.segment;
    this.#idleMs = undefined;

    await this.#parts.gate.whenReachable(signal);
    await withScratchFolder(this.#parts.context, ({ own }) => this.#useSpool(own, snapshots), this.#order.record.name);
  }

  /** Throws when the spool must be given up. */
  async #useSpool(chain: string, snapshots: readonly Snapshot[]): Promise<void> {
    checkRoom(chain, 0);
    await mkdir(join(chain, logFolderName));

    const { lineage } = this.#order.record;
    const current = this.#mayContinue ? await continueSeries(lineage, snapshots, chain, this.#sequencer) : undefined;
    this.#mayContinue = false;

    const attempt = new AbortController();
    const signal = AbortSignal.any([this.#stopping.signal, attempt.signal]);
    const job = { parts: this.#parts, record: this.#order.record, files: chainFiles, chain, signal };
    const spool: Spool = { job, stream: new LogStream(job), current: current && { ...current, setBacks: 0 } };

    this.#spool = spool;
    this.fromMs = Number.POSITIVE_INFINITY;

    const steps = [
      () => this.#checkSpool(spool),
      () => this.#streaming.attempt(signal, () => this.#receiveLog(spool)),
      () => this.#savingLog.attempt(signal, () => this.#saveLogIfDue(spool)),
      () => this.#savingBase.attempt(signal, () => this.#saveBaseIfDue(spool)),
      () => this.#verifyIfDue(spool),
    ];
    const loops = steps.map((step) => repeat(signal, async () => (this.#order.record.sleep ? this.#rest() : step())));

    try {
      await Promise.race(loops);
    } finally {
      this.#spool = undefined;
      attempt.abort();
      await Promise.allSettled(loops);
    }
  }

  /** The stream has ended with the servers, which is no failure. It continues when they are back. */
  #rest(): void {
    this.#idleMs = this.#savedMs;
    this.#streaming.reset();
    this.#savingLog.reset();
  }

  async #checkSpool({ job: { chain }, stream }: Spool): Promise<void> {
    if (stream.isBroken) throw new Error('the log has a gap, so a new full backup begins');
    if (spaceOf(chain).free < spoolReserveBytes) throw new Error('the disk has no room for the log');
    if ((await logBytesIn(chain)) > 2 * this.#seriesLogBytes)
      throw new Error('the log grows faster than the repository takes it');
  }

  async #receiveLog({ stream }: Spool): Promise<void> {
    this.#isUnproven = true;
    await stream.receive();
  }

  async #saveLogIfDue(spool: Spool): Promise<void> {
    const { current, former } = spool;
    if (current === undefined) return;

    if (former !== undefined) {
      // The times between its last upload and the new base backup are in no other series.
      const { fromMs } = current.label;
      if (fromMs > (former.upload?.snapshot.toMs ?? 0)) await this.#save(spool, former, fromMs);
      await remove(directoryOf(former));
      if (former.base !== undefined) await remove(former.base.path);
      await removeLogBefore(current.base!);
      spool.former = undefined;
    }

    if (!(await this.#isUploadDue(spool, current))) return;

    const { wantedMs } = this.#order;
    const snapshot = await this.#save(spool, current);
    if (spool.current === current) this.#onSaved(snapshot, wantedMs);
  }

  /** PG-12: an idle database makes few requests to the bucket, because only its primary is asked for changes. */
  async #isUploadDue({ job, stream }: Spool, { upload }: OpenSeries): Promise<boolean> {
    if (upload === undefined || this.#isUnproven || this.#isAwaited) return true;
    if (await this.#isHoldingLog(job.chain, upload.snapshot)) return true;

    const ageMs = performance.now() - upload.beganMs;
    if (ageMs >= uploadPauseMs(false)) return true;
    const isEarly = ageMs < uploadPauseMs(true) || performance.now() < this.#nextPollMs;
    if (isEarly && !this.#idleCheck.isDue) return false;

    const beganMs = performance.now();
    const reading = await stream.readIfIdle(upload.reading);
    if (reading === undefined) return true;

    this.#idleCheck.onSaved(beganMs);
    upload.reading = reading;
    this.#nextPollMs = performance.now() + changePollMs;

    // Each new value is a write to the store.
    const isLate = Math.abs(reading.atMs - (this.#idleMs ?? upload.snapshot.toMs)) >= logUploadMs;
    if (isLate && upload.snapshot === this.#newest) this.#idleMs = reading.atMs;
    return false;
  }

  /** PG-11: whether the primary keeps more log than usual, because the repository lacks it. */
  async #isHoldingLog(chain: string, { segment = '' }: Snapshot): Promise<boolean> {
    const unsaved = (await segmentsIn(chain)).filter((name) => finalNameOf(name) > segment);
    return unsaved.length * segmentBytes >= followedLogBytes(this.#order.bytes);
  }

  #onSaved(snapshot: Snapshot, wantedMs: number): void {
    if (snapshot.continues === undefined) this.#segment = snapshot.segment;

    this.#newest = snapshot;
    this.#reach = { toMs: snapshot.toMs, wantedMs };
    this.#idleMs = undefined;
  }

  async #saveBaseIfDue(spool: Spool): Promise<void> {
    if (spool.former !== undefined) return;

    spool.next ??= await this.#takeBaseIfDue(spool);
    const { next, current } = spool;
    if (next === undefined) return;

    const { wantedMs } = this.#order;
    const snapshot = await this.#parts.context.backupQueue.run(spool.job.signal, () => this.#save(spool, next));
    this.#onSaved(snapshot, wantedMs);

    spool.former = current;
    spool.current = next;
    spool.next = undefined;

    this.#mayContinue = true;
    this.#spooling.reset();
    this.#verifying.reset();
  }

  #isBaseOutdated({ stream, current }: Spool): boolean {
    return (
      current?.base === undefined || !isOfRound(current.label, this.#target) || current.setBacks !== stream.setBacks
    );
  }

  async #takeBaseIfDue(spool: Spool): Promise<OpenSeries | undefined> {
    const { job, stream } = spool;
    const isDue = this.#isBaseOutdated(spool) || (await logBytesIn(job.chain)) > this.#seriesLogBytes;
    if (!this.#bases.mustTry(isDue)) return undefined;

    checkRoom(job.chain, this.#order.bytes);

    // A base backup is of no use before the stream has reached the present.
    await stream.mark();

    const { snapshots } = await this.#repository(job.signal).list();
    const start = this.#sequencer.start(snapshots, this.#target, Date.now());
    const { setBacks } = stream;

    const base = await this.#bases.take(job, isDue);
    if (base === undefined) return undefined;

    stream.noteTime(base.atMs);
    return { ...(await fullSeries(job.record.lineage, start, base)), setBacks };
  }

  /** Saves a series with the log up to the present. Its label ends at `endMs` at the latest. */
  async #save({ job, stream }: Spool, series: OpenSeries, endMs = Infinity): Promise<Snapshot> {
    const beganMs = performance.now();
    const mark = await stream.mark();
    this.#streaming.reset();

    const { name, id, major } = job.record;
    const identity = { system: this.#target.system, kind: 'database', name, data: id, major } as const;
    const last = series.upload?.snapshot ?? { ...series.label, sequence: series.label.seriesSequence, toMs: 0 };
    const extended = this.#sequencer.extend(last, Math.min(mark.atMs, endMs), Date.now());
    const markXid = extended.toMs === mark.atMs ? mark.xid : undefined;

    const label = { ...identity, ...extended, markXid, ...(await updateDirectory(series)) };
    const snapshot = await this.#repository(job.signal).save(label, directoryOf(series));

    series.upload = { snapshot, beganMs, reading: mark };
    this.fromMs = Math.min(this.fromMs, series.label.fromMs);
    if (endMs !== Infinity) return snapshot;

    this.#isUnproven = false;
    this.#idleCheck.onSaved(beganMs);
    return snapshot;
  }

  /** Returns the snapshot whose test restore is due. */
  #uncheckedSnapshotOf({ job, current }: Spool): Snapshot | undefined {
    const snapshot = current?.upload?.snapshot;
    if (current?.base === undefined || this.#target.deferred?.includes(job.record.id)) return undefined;

    return this.#check?.series === snapshot?.series && this.#check?.problem === undefined ? undefined : snapshot;
  }

  async #verifyIfDue(spool: Spool): Promise<void> {
    const snapshot = this.#uncheckedSnapshotOf(spool);
    if (snapshot === undefined) return;

    const { signal } = spool.job;
    const { series } = snapshot;
    await this.#verifying.attempt(signal, async () => {
      try {
        await verifyBackup(this.#parts, this.#order, repositorySource(this.#target.access, [snapshot]), signal);
        this.#check = { atMs: Date.now(), series };
      } catch (error) {
        if (!signal.aborted) this.#check = { atMs: Date.now(), series, problem: (error as Error).message };
        throw error;
      }
    });
  }

  #repository(signal: AbortSignal): Repository {
    return new Repository(this.#target.access, { cache: this.#target.cache, signal });
  }
}

async function logBytesIn(chain: string): Promise<number> {
  return (await segmentsIn(chain)).length * segmentBytes;
}
