import { basename, join } from 'node:path';
import type { BackupSettings } from '../../../../management/autopilot/index.ts';
import { Backoff } from '../../../../management/backup/cycle/index.ts';
import { FolderTimer, nextSequence } from '../../../../management/backup/index.ts';
import { type DatabaseState, isClosing } from '../../../hosting/index.ts';
import { dataRetryMs, dataRetryMsMax } from '../../data/index.ts';
import { privateDirectoryMode } from '../../machine/index.ts';
import {
  asSequenced,
  type BaseBackup,
  type BasePlace,
  chainsOf,
  logFolderName,
  markName,
  newestBaseFirst,
  nextChainNumber,
  ownerName,
  verifiedName,
} from '../chains/backupChains.ts';
import type { BackupFolder } from '../chains/backupFolder.ts';
import { folderMarkMs } from '../limits.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { chainSource } from '../restore/backupSources.ts';
import { verifyBackup } from '../restore/verification.ts';
import { standbyNameOf } from '../settings.ts';
import { type ArchiveOrder, IdleCheck, isAwaited, joinProblems, noReach, repeat } from './archiver.ts';
import type { BackupJob } from './backupProgram.ts';
import { BaseAttempts } from './baseAttempts.ts';
import { LogStream } from './logStream.ts';

/** The file beside the chains from which the next archiver learns that base backups fail. */
const problemName = 'problem';

/** Streams the log of one lineage into the backup folder, and adds base backups by the schedule of the policy. */
export class FolderArchiver {
  readonly #parts: DatabaseParts;
  readonly #folder: BackupFolder;
  readonly #settings: BackupSettings;
  /** The folder with the chains of all databases of this name. */
  readonly #path: string;
  readonly #stopping = new AbortController();
  readonly #streaming = new Backoff(dataRetryMs, dataRetryMsMax);
  readonly #marking = new Backoff(dataRetryMs, dataRetryMsMax);
  readonly #verifying = new Backoff();
  readonly #bases: BaseAttempts;
  readonly #timer = new FolderTimer();
  readonly #idleCheck = new IdleCheck();
  #order: ArchiveOrder;
  #stream: LogStream | undefined;
  /** The newest base backup of this database, in any chain. */
  #last: BaseBackup | undefined;
  /** The newest base backup of the chain, and the `setBacks` of the stream when it began. */
  #newest: { readonly base: BaseBackup; readonly setBacks: number; isVerified: boolean } | undefined;
  /** The last mark in the chain, and when the next one is due on the monotonic clock. */
  #reach = noReach;
  #nextMarkMs = 0;
  /** The chain can be restored to the times from this one on. Infinity while it has no base backup. */
  fromMs = Number.POSITIVE_INFINITY;

  constructor(parts: DatabaseParts, order: ArchiveOrder, folder: BackupFolder, settings: BackupSettings) {
    this.#parts = parts;
    this.#order = order;
    this.#folder = folder;
    this.#settings = settings;
    this.#path = join(folder.path, order.record.name);
    this.#bases = new BaseAttempts(order.record);

    const { signal } = this.#stopping;
    const write = (): Promise<void> => this.#streaming.attempt(signal, () => this.#writeChain());
    void repeat(signal, async () => (this.#order.record.sleep ? this.#rest() : write()));
  }

  get state(): NonNullable<DatabaseState['backup']> {
    const streamProblem = this.#order.record.sleep ? undefined : (this.#streaming.problem ?? this.#marking.problem);
    const problem = joinProblems(
      this.#folder.whileAnswering.reason?.message ?? streamProblem,
      this.#bases.problem,
      this.#verifying.problem && `the test restore has failed, so older backups stay: ${this.#verifying.problem}`,
    );
    return { atMs: this.#last?.atMs ?? 0, problem: problem ?? '' };
  }

  /** SLEEP-4: whether the folder has all commits and a recent, verified base backup, and the application sleeps. */
  get isSaved(): boolean {
    if (!this.#idleCheck.isPassed || isAwaited(this.#order, this.#reach) || !this.#newest?.isVerified) return false;

    const clocks = { nowMs: Date.now(), monotonicMs: performance.now() };
    return !this.#timer.isDue(this.#last, this.#settings.everyMs, clocks) && this.state.problem === '';
  }

  /** Whether it is about to reach the time for which a restore waits. A closed database waits for no base backup. */
  get isCatchingUp(): boolean {
    const { wantedMs, record } = this.#order;
    const awaitsBase = Number.isFinite(wantedMs) && this.fromMs > this.#reach.toMs && !isClosing(record);

    return this.state.problem === '' && (awaitsBase || isAwaited(this.#order, this.#reach));
  }

  follow(order: ArchiveOrder): void {
    this.#order = order;
    this.#idleCheck.follow(order);
    this.#bases.follow(order.record);
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** The stream has ended with the servers, which is no failure. It continues when they are back. */
  #rest(): void {
    this.#streaming.reset();
    this.#marking.reset();
  }

  /** Ends only by an error or a stop. A disk that hangs just makes it wait. */
  async #writeChain(): Promise<void> {
    const { files, path } = this.#folder;
    const attempt = new AbortController();
    const signal = AbortSignal.any([this.#stopping.signal, attempt.signal]);
    await this.#parts.context.machine.isAlone;

    try {
      await files.readdir(path).catch(() => {
        throw new Error(`there is no folder ${path}`);
      });

      const { chain, markMs } = await this.#openChain(signal);
      const placeBase = () => this.#nextPlace();
      const job = { parts: this.#parts, record: this.#order.record, files, chain, signal, placeBase };
      const stream = new LogStream(job);
      stream.noteTime(Math.max(markMs ?? 0, this.#newest?.base.atMs ?? 0));
      this.#reach = noReach;
      this.#stream = stream;
      this.#nextMarkMs = 0;

      await Promise.race([
        stream.receive(),
        repeat(signal, () => this.#marking.attempt(signal, () => this.#markIfDue(job, stream))),
        repeat(signal, () => this.#maintainBases(job, stream)),
      ]);
    } catch (error) {
      this.#bases.onInterruption((error as Error).message);
      throw error;
    } finally {
      attempt.abort();
    }
  }

  /** Continues the newest chain if it is that of this peer, also across failovers. Two peers never write the same files. */
  async #openChain(signal: AbortSignal): Promise<{ chain: string; markMs: number | undefined }> {
    const { files } = this.#folder;
    const { id, lineage, archiver } = this.#order.record;
    const chains = chainsOf([id, lineage], await files.chainsIn(this.#path));
    this.#last = chains.flatMap(({ bases }) => bases).sort(newestBaseFirst)[0];
    this.#bases.problem ??= await files.readNote(join(this.#path, problemName));
    await this.#parts.gate.whenReachable(signal);

    const prefix = `${lineage}-${standbyNameOf(archiver)}-`;
    const [last] = chains;
    const continued = last && basename(last.path).startsWith(prefix) && !this.#stream?.isBroken ? last : undefined;

    // A chain without a base backup cannot be restored.
    for (const one of chains)
      if (one !== continued && one.bases.length === 0) await files.rm(one.path, { recursive: true, force: true });

    const chain = continued?.path ?? join(this.#path, prefix + nextChainNumber(chains, Date.now()));
    await files.mkdir(join(chain, logFolderName), { recursive: true, mode: privateDirectoryMode });
    await files.writeNote(join(chain, ownerName), id);

    const base = continued?.bases[0];
    const isVerified = base !== undefined && (await files.readNote(join(base.path, verifiedName))) !== undefined;
    this.fromMs = continued?.bases.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
    this.#newest = base && { base, setBacks: 0, isVerified };
    return { chain, markMs: continued?.markMs };
  }

  async #markIfDue({ files, chain }: BackupJob, stream: LogStream): Promise<void> {
    const newest = this.#newest;
    const isBaseWaiting = newest?.setBacks === stream.setBacks && this.#reach.toMs < newest.base.atMs;
    const isUrgent = isBaseWaiting || this.#idleCheck.isDue || isAwaited(this.#order, this.#reach);
    if (performance.now() < this.#nextMarkMs && !isUrgent) return;

    const beganMs = performance.now();
    const { wantedMs } = this.#order;
    const { atMs } = await stream.mark();
    await files.writeNote(join(chain, markName), new Date(atMs).toISOString());

    this.#reach = { toMs: atMs, wantedMs };
    this.#nextMarkMs = performance.now() + folderMarkMs;
    this.#idleCheck.onSaved(beganMs);
    this.#streaming.reset();
  }

  /** The test restore comes first, so that a short interval cannot starve it. */
  async #maintainBases(job: BackupJob, stream: LogStream): Promise<void> {
    if (this.#reach === noReach) return;

    // A base backup from before the clock was set back cannot be restored to the present time.
    const newest = this.#newest?.setBacks === stream.setBacks ? this.#newest : undefined;
    if (newest?.isVerified === false) {
      if (this.#reach.toMs < newest.base.atMs) return;

      await this.#verifying.attempt(job.signal, async () => {
        await this.#replaceOlder(job, newest.base);
        newest.isVerified = true;
      });
    }

    // Base backups have the time of the primary, as marks do.
    const clocks = { nowMs: this.#reach.toMs, monotonicMs: performance.now() };
    const isDue = this.#timer.isDue(this.#last, this.#settings.everyMs, clocks) || newest === undefined;
    if (!job.signal.aborted && this.#bases.mustTry(isDue)) await this.#addBase(job, stream, isDue);
  }

  #nextPlace(): BasePlace {
    const earlier = this.#last === undefined ? [] : [asSequenced(this.#last)];
    return { sequence: nextSequence(earlier, Date.now()), runMs: this.#timer.runMsAt(performance.now()) };
  }

  async #addBase(job: BackupJob, stream: LogStream, isDue: boolean): Promise<void> {
    const { setBacks } = stream;
    const base = await this.#bases.take(job, isDue);
    job.signal.throwIfAborted();
    if (base !== undefined) {
      this.#newest = { base, setBacks, isVerified: false };
      this.#last = base;
      this.fromMs = Math.min(this.fromMs, base.atMs);
      this.#timer.onSaved(base, performance.now());
      stream.noteTime(base.atMs);
    }

    const { problem } = this.#bases;
    const path = join(this.#path, problemName);
    await (problem === undefined ? job.files.rm(path, { force: true }) : job.files.writeNote(path, problem));
  }

  /** PG-9: older backups go only after this one has been restored. */
  async #replaceOlder({ files, record, signal }: BackupJob, base: BaseBackup): Promise<void> {
    const source = chainSource(base, { owner: record.id, markMs: this.#reach.toMs }, this.#folder);
    await verifyBackup(this.#parts, this.#order, source, signal);

    const { keep, everyMs } = this.#settings;
    await files.removeOldBackups(this.#path, [record.id, record.lineage], { keep, everyMs });
    await files.writeNote(join(base.path, verifiedName), new Date().toISOString());
  }
}
