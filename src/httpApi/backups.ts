/** The backups to the repository. Times are in milliseconds since 1970. */
export interface RepositoryReport {
  /** The repository as restic names it, without its login. */
  readonly name: string;
  readonly everyMs: number;
  /** When the current round of backups began; missing until the repository is open. */
  readonly dueMs?: number | undefined;
  /** Whether an operator has fetched the recovery file for this address. */
  readonly isKeySaved: boolean;
  /** Why the repository cannot be opened, or old backups cannot be removed. */
  readonly problem?: string | undefined;
  /** The id of another system that has recently written there. */
  readonly otherWriter?: string | undefined;
  readonly parts: readonly BackupPartReport[];
}

/** A part of the system that has backups of its own. */
export interface BackupPartReport {
  readonly kind: 'system' | 'store' | 'database' | 'folder' | 'video' | 'image';
  readonly name: string;
  /** When the last full backup began; missing without one. */
  readonly fullMs?: number | undefined;
  /** The repository has all that was written before this time. */
  readonly savedMs?: number | undefined;
  /** Why the last attempt has failed. */
  readonly problem?: string | undefined;
  /** The end of the last trial restore. It has succeeded unless it has a problem. */
  readonly check?: { readonly atMs: number; readonly problem?: string } | undefined;
  /** The files of its last backup are from different moments. */
  readonly isSpread?: boolean;
}

/** Such a part is saved once. */
export function neverChanges(kind: BackupPartReport['kind']): boolean {
  return kind === 'video' || kind === 'image';
}

/** Whether a part has a backup of the round that began at `dueMs`, and has tried to restore it. */
export function hasFinishedRound({ kind, fullMs, check }: BackupPartReport, dueMs: number): boolean {
  return fullMs !== undefined && (neverChanges(kind) || fullMs >= dueMs) && check !== undefined && check.atMs >= fullMs;
}

/** How far a recovery was before a request. `serving`: all data is restored, and applications may have changed it. */
export type RecoveryPhase = 'new' | 'interrupted' | 'serving';

/** Returns a part in words, such as `the folder shop.web`. */
export function partText({ kind, name }: Pick<BackupPartReport, 'kind' | 'name'>): string {
  if (kind === 'system') return 'the records of the system';
  return kind === 'store' ? 'the store' : `the ${kind} ${name}`;
}
