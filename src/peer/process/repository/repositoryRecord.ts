import type { RepositoryState } from '../../../backup/index.ts';

/** The repository of a system. Times are in milliseconds since 1970. */
export interface RepositoryRecord {
  /** Sealed. It is random, and outlasts each key of the system. */
  readonly password: string;
  /** Whether an operator has fetched the recovery file. */
  readonly isKeySaved: boolean;
  /** Sealed. Missing until the repository of the policy exists, or a recovery names one. */
  readonly address?: string | undefined;
  /** When the current round of backups began. Missing: this system does not write there (BACKUP-2). */
  readonly dueMs?: number | undefined;
  /** Why the repository of the policy cannot be opened. */
  readonly problem?: string | undefined;
  readonly store?: RepositoryState | undefined;
  /** The last attempt to remove old backups. */
  readonly pruned?: { readonly atMs: number; readonly problem?: string | undefined } | undefined;
}

declare module '../../../records/index.ts' {
  interface RecordValues {
    repository: RepositoryRecord;
  }
}
