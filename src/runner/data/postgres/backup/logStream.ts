import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { markMsMax, markPollMs } from '../../../limits.ts';
import { logFolderName } from '../chains/backupChains.ts';
import { type BackupJob, runBackupProgram } from './backupProgram.ts';
import { withPrimarySession } from './primarySession.ts';

/** The messages by which `pg_receivewal` says that it cannot continue its chain. */
const brokenChainPattern =
  /already been removed|not in this server's history|ahead of the WAL|incorrect size|has \d+ bytes|No such file/;
/** If a failover ends the timeline exactly where the chain would continue, it fails each time, and gives no reason. */
const endedTimelinePattern = /"START_REPLICATION": *\n/;

export function isChainBroken(output: string): boolean {
  return brokenChainPattern.test(output) || endedTimelinePattern.test(output);
}

/** Commits a transaction that changes no table. Its commit time is later than the result. */
const markQuery = `select floor(extract(epoch from now()) * 1000)::float8 as "atMs",
  pg_logical_emit_message(true, 'selfman', '')`;
const arrivalQuery = 'select from pg_stat_replication where application_name = $1 and flush_lsn >= $2';

/** The stream of a database's log into one chain. */
export class LogStream {
  /** The primary no longer has the log that would continue the chain. */
  isBroken = false;
  readonly #job: BackupJob;
  readonly #name = `archiver-${randomBytes(6).toString('hex')}`;

  constructor(job: BackupJob) {
    this.#job = job;
  }

  /** Ends only by an error. Another call continues the chain, unless that is broken. */
  async receive(): Promise<never> {
    const words = ['pg_receivewal', '-D', join(this.#job.chain, logFolderName), '--synchronous', '--no-loop'];
    const onOutput = (text: string): void => {
      this.isBroken ||= isChainBroken(text);
    };

    await runBackupProgram(this.#job, words, { name: this.#name, onOutput });
    throw new Error('the primary has ended the stream of its log');
  }

  /**
   * Returns the present time, once the chain has a commit after it. So a recovery to that time must reach its target,
   * and a log that ends earlier is damaged, not idle (PG-8).
   */
  mark(): Promise<number> {
    return withPrimarySession(this.#job, async (client) => {
      const [{ atMs }] = (await client.query(markQuery)).rows;
      const [{ position }] = (await client.query('select pg_current_wal_flush_lsn() as position')).rows;

      const endMs = performance.now() + markMsMax;
      while ((await client.query(arrivalQuery, [this.#name, position])).rowCount === 0) {
        if (performance.now() > endMs) throw new Error(`the log takes more than ${markMsMax / 1_000} s to arrive`);
        await pause(markPollMs);
      }

      return atMs;
    });
  }
}
