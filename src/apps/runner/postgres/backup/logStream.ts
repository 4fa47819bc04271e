import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from 'pg';
import type { PointMark } from '../../../hosting/index.ts';
import { logFolderName } from '../chains/backupChains.ts';
import type { Gate } from '../gate/gate.ts';
import { clockSetBackMsMax, knownMarksMax, markMsMax, markPollMs } from '../limits.ts';
import { archiverPrefix, markNameOf, textOfPosition } from '../settings.ts';
import { type BackupJob, runBackupProgram } from './backupProgram.ts';
import { withPrimarySession } from './primarySession.ts';
import { type EndedTransactions, endedTransactionsIn, hasChanged } from './transactions.ts';

/** The messages by which `pg_receivewal` says that it cannot continue its chain. */
const brokenChainPattern =
  /already been removed|not in this server's history|ahead of the WAL|incorrect size|has \d+ bytes|No such file/;
/** If a failover ends the timeline exactly where the chain would continue, it fails each time, and gives no reason. */
const endedTimelinePattern = /"START_REPLICATION": *\n/;

export function isChainBroken(output: string): boolean {
  return brokenChainPattern.test(output) || endedTimelinePattern.test(output);
}

const timeColumn = 'floor(extract(epoch from now()) * 1000)::float8 as "atMs"';
const readingQuery = `select ${timeColumn}, pg_current_snapshot()::text as snapshot`;
/** Commits a transaction that changes no table. Its commit time is later than the result. */
const markQuery = `select ${timeColumn}, pg_current_xact_id()::text as xid, pg_logical_emit_message(true, 'selfman', '')`;
const positionQuery = "select (pg_current_wal_flush_lsn() - '0/0')::float8 as position";
const arrivalQuery = 'select from pg_stat_replication where application_name = $1 and flush_lsn >= $2';

/** Writes a named place into the log. It is on the named standby when this returns. */
export async function markPoint(client: Client, point: string): Promise<PointMark> {
  const [{ atMs, xid }] = (await client.query(`${markQuery}, pg_create_restore_point($1)`, [markNameOf(point)])).rows;

  return { atMs, xid: Number(xid) };
}

/** The transactions that had ended at a time on the clock of the primary. */
export interface Reading {
  readonly atMs: number;
  readonly ended: EndedTransactions;
}

/** A commit that the chain has, with all of the reading before it. */
export interface Mark extends Reading {
  readonly xid: number;
}

/** The last marks of each database. Its archivers run in one process, and must not take them for changes. */
const knownMarks = new WeakMap<Gate, readonly number[]>();

/** The stream of a database's log into one chain. */
export class LogStream {
  /** The primary no longer has the log that would continue the chain. */
  isBroken = false;
  /** How often the clock of the primary was set back. A recovery to a time cannot pass such a point in the log. */
  setBacks = 0;
  #lastMs = Number.NEGATIVE_INFINITY;
  readonly #job: BackupJob;
  readonly #name = archiverPrefix + randomBytes(6).toString('hex');

  constructor(job: BackupJob) {
    this.#job = job;
  }

  /** Ends only by an error. Another call continues the chain, unless that is broken. */
  async receive(): Promise<never> {
    await this.#run('--synchronous', this.#name);
    throw new Error('the primary has ended the stream of its log');
  }

  /** Adds the log up to the present to the chain, which needs no stream. Returns the position of its end. */
  async fetch(): Promise<number> {
    const position = await withPrimarySession(this.#job, async (client): Promise<number> => {
      await this.#read(client);
      return (await client.query(positionQuery)).rows[0].position;
    });

    // The program ends when it has passed this position.
    await this.#run(`--endpos=${textOfPosition(position - 1)}`, 'local-backup');
    return position;
  }

  #run(option: string, name: string): Promise<void> {
    const onOutput = (text: string): void => {
      this.isBroken ||= isChainBroken(text);
    };

    const folder = join(this.#job.chain, logFolderName);
    return runBackupProgram(this.#job, ['pg_receivewal', option, '--no-loop'], { folder, name, onOutput });
  }

  /** Notes a time that the clock of the primary has shown. */
  noteTime(atMs: number): void {
    this.#lastMs = Math.max(this.#lastMs, atMs);
  }

  /** Returns a new reading; undefined if the database has changed since `before`. */
  async readIfIdle(before: Reading): Promise<Reading | undefined> {
    const { setBacks } = this;
    const reading = await withPrimarySession(this.#job, (client) => this.#read(client));
    const marks = knownMarks.get(this.#job.parts.gate) ?? [];

    return setBacks !== this.setBacks || hasChanged(before.ended, reading.ended, marks) ? undefined : reading;
  }

  async #read(client: Client): Promise<Reading> {
    const lastMs = this.#lastMs;
    const [{ atMs, snapshot }] = (await client.query(readingQuery)).rows;

    if (atMs < lastMs - clockSetBackMsMax) this.setBacks++;
    if (this.#lastMs === lastMs) this.#lastMs = atMs;
    return { atMs, ended: endedTransactionsIn(snapshot) };
  }

  /**
   * Returns the present time, once the chain has a commit after it. So a recovery to that time must reach its target,
   * and a log that ends earlier is damaged, not idle (PG-8).
   */
  mark(): Promise<Mark> {
    return withPrimarySession(this.#job, async (client) => {
      const mark = await this.#commitMark(client);
      const [{ position }] = (await client.query('select pg_current_wal_flush_lsn() as position')).rows;

      const endMs = performance.now() + markMsMax;
      while ((await client.query(arrivalQuery, [this.#name, position])).rowCount === 0) {
        if (performance.now() > endMs) throw new Error(`the log takes more than ${markMsMax / 1_000} s to arrive`);
        await pause(markPollMs);
      }

      return mark;
    });
  }

  /** Like `mark`, for a chain without a stream. */
  async markAndFetch(): Promise<Mark & { readonly position: number }> {
    const mark = await withPrimarySession(this.#job, (client) => this.#commitMark(client));

    return { ...mark, position: await this.fetch() };
  }

  async #commitMark(client: Client): Promise<Mark> {
    const { gate } = this.#job.parts;

    // The time of the mark is rounded down, and must be later than each commit of the reading.
    const { ended } = await this.#read(client);
    await pause(2);

    const [{ atMs, xid }] = (await client.query(markQuery)).rows;
    knownMarks.set(gate, [...(knownMarks.get(gate) ?? []), Number(xid)].slice(-knownMarksMax));
    return { atMs, ended, xid: Number(xid) };
  }
}
