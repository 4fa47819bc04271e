import { createReadStream } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { Database, DataOrder } from '../../../hosting/index.ts';
import { baseBackupPollMs, baseRetryMs, baseRetryMsMax, errorTailBytesMax } from '../../limits.ts';
import { baseBackupsIn, removeOldBackups, segmentsIn } from './backupChains.ts';
import type { BackupJob } from './backupProgram.ts';
import { backUpPrimary, backUpStandby } from './baseBackup.ts';
import { makeSegmentsSparse } from './sparseSegments.ts';

export type BackupSettings = NonNullable<DataOrder['backup']>;

/** The file beside the chains from which the next archiver learns that base backups fail. */
const problemName = 'problem';

/** Takes the base backups of a database when they are due, and retries failed ones with exponential backoff. */
export class BaseSchedule {
  /** When the last base backup ended; 0: never. */
  atMs = 0;
  /** Why the last base backup of the primary failed. Only one that succeeds makes it empty. */
  problem = '';
  #record: Database | undefined;
  #isCopying = false;
  #failures = 0;
  #retryAtMs = 0;

  follow(record: Database): void {
    if (record.term !== this.#record?.term) this.resetBackoff();
    this.#record = record;
  }

  resetBackoff(): void {
    this.#failures = 0;
    this.#retryAtMs = 0;
  }

  /** The stream of the log has failed, which ends a base backup in progress. That may have filled the disk. */
  onInterruption(reason: string): void {
    if (this.#isCopying) this.problem ||= reason;
  }

  /** Reads the outcome of earlier backups from the folder of the database. */
  async load(folder: string): Promise<void> {
    // The file is missing while backups succeed.
    const stored = createReadStream(join(folder, problemName), { end: errorTailBytesMax });
    const problem = await text(stored).catch(() => '');
    this.problem ||= problem;

    this.atMs = (await baseBackupsIn(folder))[0]?.atMs ?? 0;
  }

  /** Ends only by the signal, or by an error of the backup folder. */
  async run(job: BackupJob, { everyMs, keep }: BackupSettings): Promise<void> {
    const { chain, signal } = job;
    const folder = dirname(chain);
    let lastMs = (await baseBackupsIn(folder)).find((one) => one.chain === chain)?.atMs ?? 0;

    for (; ; await pause(baseBackupPollMs, undefined, { signal })) {
      const isDue = Date.now() - lastMs >= everyMs;
      if ((!isDue && this.problem === '') || performance.now() < this.#retryAtMs) continue;

      // The log must begin before the base backup does.
      const first = (await segmentsIn(chain)).at(-1)?.slice(0, 24);
      if (first === undefined) continue;

      const endMs = await this.#attempt({ ...job, record: this.#record! }, first, isDue, everyMs);
      if (endMs !== undefined) {
        lastMs = endMs;
        this.atMs = endMs;
        await removeOldBackups(folder, keep, lastMs - (keep - 1) * everyMs);
      }

      await this.#tidy(job, first);
    }
  }

  /** Returns the end of a new base backup, if there is one. A standby is only used for a backup that is due. */
  async #attempt(job: BackupJob, first: string, isDue: boolean, everyMs: number): Promise<number | undefined> {
    this.#isCopying = true;
    try {
      const endMs = await backUpPrimary(job, first);
      this.problem = '';
      this.resetBackoff();
      return endMs;
    } catch (error) {
      // A failover breaks the backup in progress, and the next primary is tried at once.
      const isSameTerm = job.record.term === this.#record?.term;
      const backoffMs = isSameTerm ? Math.min(baseRetryMsMax, baseRetryMs * 2 ** this.#failures++) : 0;
      this.#retryAtMs = performance.now() + backoffMs;
      job.signal.throwIfAborted();

      const { message } = error as Error;
      this.problem ||= message;
      const endMs = isDue ? await backUpAnyStandby(job) : undefined;

      const isCovered = !isDue || endMs !== undefined;
      this.problem = isCovered ? `${message}; the last base backup is from a standby` : message;
      if (isCovered) this.#retryAtMs = Math.min(this.#retryAtMs, performance.now() + everyMs);
      return endMs;
    } finally {
      this.#isCopying = false;
    }
  }

  /** Stores the problem, and frees the space that a failed attempt has cost. */
  async #tidy({ chain, signal }: BackupJob, first: string): Promise<void> {
    const path = join(dirname(chain), problemName);
    if (this.problem === '') return rm(path, { force: true });

    await writeFile(path, this.problem);

    // The last segment of the attempt arrives a moment later.
    await pause(baseBackupPollMs, undefined, { signal });
    await makeSegmentsSparse(chain, first);
  }
}

/** Returns undefined if all standbys fail. Their errors go to the log of the service. */
async function backUpAnyStandby(job: BackupJob): Promise<number | undefined> {
  const { name, copies, primary } = job.record;
  for (const standby of copies.filter((peer) => peer !== primary)) {
    try {
      return await backUpStandby(job, standby);
    } catch (error) {
      job.signal.throwIfAborted();
      job.parts.context.log(name, Buffer.from(`The base backup from ${standby} failed: ${(error as Error).message}\n`));
    }
  }
  return undefined;
}
