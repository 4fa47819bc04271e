import { failure, type Result, success } from '../../../foundation/base/index.ts';

/** A database or a kept folder, as `/app-data` and `/apps` show it. */
export interface DataReport {
  readonly app: string;
  readonly service: string;
  readonly kind: 'database' | 'folder';
  /** The folder is a replicated volume. Otherwise its files are copied one by one. */
  readonly isVolume?: true;
  /** `exposed`: it works, but no other copy has all recent writes. `unused`: no application has it. */
  readonly state: 'ok' | 'exposed' | 'unavailable' | 'unused';
  /** The reason for the state, or a problem of a copy or of the backups; empty: none. */
  readonly problem: string;
  readonly primary: string;
  /** The standby for which the commits of a database or the syncs of a volume wait; empty: none. */
  readonly standby: string;
  /** Grows with each new primary. */
  readonly term: number;
  readonly bytes: number;
  /** The version of PostgreSQL. */
  readonly major?: number;
  /** What a machine needs to hold a copy of a database. With `hasImage` it needs no PostgreSQL of its own. */
  readonly needs?: {
    readonly architecture: string;
    readonly extensions: readonly string[];
    readonly hasImage: boolean;
  };
  /** The names that a Compose file has given to a database and its user. */
  readonly owner?: { readonly role: string; readonly database: string };
  /** The other copies. `lag` is in bytes of log for a database, and in milliseconds for a copied folder. */
  readonly copies: readonly {
    readonly peer: string;
    readonly state: 'following' | 'behind' | 'copying' | 'failed' | 'stopped' | 'absent';
    readonly lag?: number;
    /** For a folder `lag` is that of SQLite commits, and this is that of other files. */
    readonly fileLag?: number;
  }[];
  /** A database in a folder whose files cannot be copied while it runs. */
  readonly engine?: string;
  /** For that reason the folder has no copies, and stays on its peer. */
  readonly isPinned?: true;
  /** The number of further copies that other peers could take. Missing before version 0.5.0. */
  readonly spareCopies?: number;
  /** The disk of the primary is nearly full, so the database accepts only reads. */
  readonly isReadOnly?: true;
  /** The files of a volume cannot grow, and why. */
  readonly isFull?: true;
  readonly fullReason?: string;
  /** The space of a mounted volume. */
  readonly usage?: {
    readonly usedBytes: number;
    /** The part of that which files have allocated, and which takes no space on the disk yet. */
    readonly preallocatedBytes: number;
    /** What the disk of the primary has left for all its volumes. */
    readonly diskRoomBytes: number;
    readonly limitBytes?: number | undefined;
    readonly inodes: number;
    readonly freeInodes: number;
  };
  /** The space that the restore points of a volume take on each copy. */
  readonly pointBytes?: number;
  /** The copies of a volume that cannot keep up with its writes. */
  readonly slowPeers?: readonly string[];
  /** Damage of a volume within the last day that no copy could undo. */
  readonly incident?: string;
  /** Why a copy of a volume must be made anew. */
  readonly defect?: string;
  /** The copies of a volume differ, and no two agree. */
  readonly isDisputed?: true;
  /** The peers of a copied folder can mount volumes. */
  readonly isConvertible?: true;
  /** The folder is becoming a volume. */
  readonly isConverting?: true;
  /** Why its last conversion has failed. */
  readonly conversionProblem?: string;
  /** This peer had no room to preserve the files that a recent failover has replaced. */
  readonly discardedOn?: string;
  /** The servers of a database are stopped or starting, because its application sleeps. */
  readonly isAsleep?: true;
  /** Writes wait while no standby follows. */
  readonly requiresStandby?: true;
  /** The primary of a database has lost pages of this file, which the standby on `peer` has. */
  readonly lostPages?: { readonly path: string; readonly peer: string };
  /** All connections of a database are in use. */
  readonly isCrowded?: true;
  /** The programs of a database come from the image of its service. */
  readonly hasImage?: true;
  /** A database began as a copy of the volume of its service. */
  readonly isConverted?: true;
  /** Something in a database that puts its data at risk. */
  readonly risk?: string;
  /** A database has not accepted clients yet. */
  readonly isNew?: true;
  /** The id of the data, and those of the data that it was restored from. Missing before version 0.5.0. */
  readonly backupOwners?: readonly string[];
  /** Why the backups of a database fail. */
  readonly backupProblem?: string;
  /** The peer that has no room for its local backup, if the database has no other backups. */
  readonly fullArchiver?: string;
  /** The time of the last full backup; missing without one. */
  readonly backupAtMs?: number;
  /** The last restore, and the one before it. */
  readonly restore?: RestoreReport;
  readonly previousRestore?: RestoreReport | undefined;
}

/** `endMs`: the time of the last commit, if the backup ended before the target. */
export interface RestoreReport {
  readonly id: string;
  readonly peer: string;
  readonly state: 'running' | 'done' | 'failed';
  readonly problem: string;
  readonly endMs?: number;
  /** A restore to this time brings back all commits of the replaced database. */
  readonly undoMs?: number | undefined;
  readonly disabled?: DisabledAccess;
}

/** A Redis store of an application that has keys. */
export interface StoreReport {
  readonly app: string;
  readonly service: string;
  /** False after its service or its application was removed. */
  readonly isUsed: boolean;
}

/** The numbers of the things that a restore has disabled in a copy of PostgreSQL. */
export interface DisabledAccess {
  readonly subscriptions: number;
  readonly cronJobs: number;
  readonly timescaleJobs?: number;
  /** The databases whose requests `pg_net` no longer sends. */
  readonly netQueues?: number;
  /** The user mappings of foreign servers that have lost their password. */
  readonly userMappings: number;
  /** The foreign-data wrappers that have lost their handler. */
  readonly foreignWrappers?: number;
  /** The data directories in a folder whose settings now stop jobs, replication and archiving. */
  readonly dataDirectories?: number;
}

/** A restore that has waited begins as soon as this one ends. Undefined after two further ones. */
export function restoreIn({ restore, previousRestore }: DataReport, id: string | undefined): RestoreReport | undefined {
  return [restore, previousRestore].find((one) => one !== undefined && one.id === id);
}

export const replacedRestoreText = 'Other restores have followed, so the outcome of this one is unknown.';

/** Judges the restore of a database for the operator who has begun it. An error ends the command. */
export function progressOfRestore(report: DataReport, id: string | undefined): Result<'running' | 'done', string> {
  const { app, service, state, problem } = report;
  const restore = restoreIn(report, id);
  if (restore === undefined) return failure(replacedRestoreText);
  if (restore.state === 'failed') return failure(`Nothing was restored: ${restore.problem}.`);
  if (restore.state === 'done' && (state === 'unused' || problem.startsWith('it fails')))
    return failure(`${app}.${service} is restored, but does not run. See selfman apps data.`);

  return success(restore.state === 'done' && state !== 'unavailable' ? 'done' : 'running');
}

/** Returns the sentence about the access that a restore has disabled in the database `name`; none if it had none. */
export function disabledLines(name: string, disabled: DisabledAccess | undefined): readonly string[] {
  const { subscriptions = 0, cronJobs = 0, timescaleJobs = 0, netQueues = 0, userMappings = 0 } = disabled ?? {};
  const { foreignWrappers = 0, dataDirectories = 0 } = disabled ?? {};
  const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;
  const parts = [
    subscriptions > 0 && count(subscriptions, 'subscription'),
    cronJobs > 0 && count(cronJobs, 'pg_cron job'),
    timescaleJobs > 0 && count(timescaleJobs, 'TimescaleDB job'),
    netQueues > 0 && 'the requests of pg_net',
    userMappings > 0 && count(userMappings, 'foreign server password'),
    foreignWrappers > 0 && count(foreignWrappers, 'foreign-data wrapper'),
    dataDirectories > 0 && 'the jobs, the replication and the archiving of PostgreSQL',
  ].filter(Boolean);

  return parts.length === 0
    ? []
    : [`Disabled in ${name}, so that it cannot act for its original: ${parts.join(', ')}.`];
}
