/** The backups to the repository. Times are in milliseconds since 1970. */
export interface RepositoryReport {
  /** The repository as restic names it, without its login. */
  readonly name: string;
  readonly everyMs: number;
  /** When the current round of backups began; missing until the repository is open. */
  readonly dueMs?: number | undefined;
  /** Whether an operator has fetched the recovery file for this address. */
  readonly isKeySaved: boolean;
  /** Why the repository cannot be opened or reached, or old backups cannot be removed. */
  readonly problem?: string | undefined;
  /** The id of another system that has recently written there. */
  readonly otherWriter?: string | undefined;
  /** The number of expired snapshots, if their removal has been pending for more than an hour. */
  readonly backlog?: number | undefined;
  /** The stores whose restore to a time runs or was interrupted. Earlier versions leave it out. */
  readonly partialStores?: readonly string[] | undefined;
  /** The last test restore of the change log of the store; missing before the first. */
  readonly changesCheck?: BackupPartReport['check'];
  /** Missing unless the policy has `backup.protect`. */
  readonly protection?: ProtectionReport | undefined;
  readonly parts: readonly BackupPartReport[];
}

/** The protection of the backups by the Object Lock of their bucket. Its dates are those of the bucket's clock. */
export interface ProtectionReport {
  /** The setting `backup.protect`. */
  readonly protectMs: number;
  /** The newest protected state, and the end of its locks. Both are missing until the bucket has passed its check. */
  readonly atMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** The id of that state, for `--bucket-at`. */
  readonly state?: string | undefined;
  /** The `dueMs` of the last round whose backups are all locked. */
  readonly round?: number | undefined;
  /** Why newer backups are not protected. */
  readonly problem?: string | undefined;
}

/** A part of the system that has backups of its own. */
export interface BackupPartReport {
  /** Only snapshots have the kind `changes`. A report counts those to the store. */
  readonly kind: 'system' | 'store' | 'changes' | 'database' | 'folder' | 'video' | 'image';
  readonly name: string;
  /** When the last full backup began; missing without one. */
  readonly fullMs?: number | undefined;
  /** The `dueMs` of the round in which it began. Missing if an earlier version has made it. */
  readonly round?: number | undefined;
  /** The state of its test restore. `deferred`: that waits for the budget of downloads. */
  readonly trial?: 'due' | 'deferred' | 'done';
  /** How long the budget has made the next test restore wait after the last one. */
  readonly trialWaitMs?: number | undefined;
  /** The repository has all that was written before this time. */
  readonly savedMs?: number | undefined;
  /**
   * The same if the repository still has the last upload, because nothing has changed since. Missing unless that is
   * later than its last answer.
   */
  readonly unchangedMs?: number | undefined;
  /** The age of `savedMs` on the clock of the reporting peer. Only for parts that applications change. */
  readonly lagMs?: number | undefined;
  /** The changes of the store are uploaded all the time, so `savedMs` is recent. */
  readonly isContinuous?: boolean;
  /** Why the last attempt has failed, or the repository does not answer. */
  readonly problem?: string | undefined;
  /** The end of the last test restore. It has succeeded unless it has a problem. */
  readonly check?: { readonly atMs: number; readonly problem?: string } | undefined;
  /** The files of its last backup are from different moments. */
  readonly isSpread?: boolean;
}

/** Such a part is saved once. */
export function neverChanges(kind: BackupPartReport['kind']): boolean {
  return kind === 'video' || kind === 'image';
}

/** Whether a part has a backup of the round that began at `dueMs`, and no test restore of it is due. */
export function hasFinishedRound({ kind, fullMs, round, trial, check }: BackupPartReport, dueMs: number): boolean {
  if (fullMs === undefined || check === undefined) return false;

  // Earlier versions report only times.
  const isSaved = neverChanges(kind) || (round === undefined ? fullMs >= dueMs : round === dueMs);
  return isSaved && (trial === undefined ? check.atMs >= fullMs : trial !== 'due');
}

/** How far a recovery was before a request. `serving`: all data is restored, and applications may have changed it. */
export type RecoveryPhase = 'new' | 'interrupted' | 'serving';

/** Returns a part in words, such as `the folder shop.web`. */
export function partText({ kind, name }: Pick<BackupPartReport, 'kind' | 'name'>): string {
  if (kind === 'system') return 'the records of the system';
  if (kind === 'changes') return 'the changes of the store';

  return kind === 'store' ? 'the store' : `the ${kind} ${name}`;
}
