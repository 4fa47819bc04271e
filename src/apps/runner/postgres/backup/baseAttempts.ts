import { setTimeout as pause } from 'node:timers/promises';
import { Backoff } from '../../../../management/backup/cycle/index.ts';
import type { Database } from '../../../hosting/index.ts';
import { type BaseBackup, finalNameOf } from '../chains/backupChains.ts';
import { baseBackupPollMs } from '../limits.ts';
import type { BackupJob } from './backupProgram.ts';
import { backUpPrimary, backUpStandby } from './baseBackup.ts';

/** Takes base backups, turns to a standby if the primary fails, and retries the primary with exponential backoff. */
export class BaseAttempts {
  /** Why the last base backup of the primary failed. Only one that succeeds clears it. */
  problem: string | undefined;
  readonly #backoff = new Backoff();
  #record: Database;
  #isCopying = false;
  /** Whether a standby has provided the backup that was due. Then the next one that is due does not wait. */
  #isCovered = false;

  constructor(record: Database) {
    this.#record = record;
  }

  follow(record: Database): void {
    if (record.term !== this.#record.term) this.#backoff.reset();
    this.#record = record;
  }

  /** The stream of the log has failed, which ends a base backup in progress. That may have filled the disk. */
  onInterruption(reason: string): void {
    if (this.#isCopying) this.problem ??= reason;
  }

  /** Whether it is time for `take`. `isDue`: the schedule asks for a base backup. */
  mustTry(isDue: boolean): boolean {
    if (this.#backoff.isPausing) return isDue && this.#isCovered;
    return isDue || this.problem !== undefined;
  }

  /** Returns a new base backup, if there is one. Throws if the files of the chain fail. */
  async take(job: BackupJob, isDue: boolean): Promise<BaseBackup | undefined> {
    const { files, chain, signal } = job;

    // The log must begin before the base backup does.
    const newest = (await files.segmentsIn(chain)).at(-1);
    if (newest === undefined) return undefined;

    const first = finalNameOf(newest);
    const base = await this.#attempt({ ...job, record: this.#record }, first, isDue);
    if (this.problem === undefined) return base;

    // The last segment of the failed attempt arrives a moment later.
    await pause(baseBackupPollMs, undefined, { signal });
    await files.makeSegmentsSparse(chain, first);
    return base;
  }

  /** A standby is only used for a backup that is due. */
  async #attempt(job: BackupJob, first: string, isDue: boolean): Promise<BaseBackup | undefined> {
    this.#isCopying = true;
    this.#isCovered = false;
    try {
      const base = await backUpPrimary(job, first);
      this.problem = undefined;
      this.#backoff.reset();
      return base;
    } catch (error) {
      const { message } = error as Error;

      // A failover breaks the backup in progress, and the next primary is tried at once.
      if (job.record.term === this.#record.term) this.#backoff.fail(message);
      job.signal.throwIfAborted();

      this.problem ??= message;
      const base = isDue ? await backUpAnyStandby(job) : undefined;

      this.#isCovered = !isDue || base !== undefined;
      this.problem = this.#isCovered ? `${message}; the last base backup is from a standby` : message;
      return base;
    } finally {
      this.#isCopying = false;
    }
  }
}

/** Returns undefined if all standbys fail. Their errors go to the log of the service. */
async function backUpAnyStandby(job: BackupJob): Promise<BaseBackup | undefined> {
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
