import type { BackupPart, RepositoryAccess, Snapshot, SystemRecord } from '../../../management/backup/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import type { SavedSystem } from '../../backupFiles/index.ts';
import type { Attempt } from '../storeRestore/index.ts';

/** The choices of an operator. */
export interface RecoveryChoice {
  /** The id of the system that has printed the recovery file, and of the one that the operator has named. */
  readonly printedBy: string;
  readonly system?: string | undefined;
  /** Milliseconds since 1970. Missing: the latest. */
  readonly atMs?: number | undefined;
  readonly allowsMissing: boolean;
  /** The id of the plan that the same command has begun earlier. */
  readonly begunPlan?: string | undefined;
}

/** The snapshots that a recovery takes. All were read and verified before the system changes (BACKUP-4). */
export interface RecoveryPlan {
  /** The same for a command that is repeated. Keys of two backups must not mix. */
  readonly id: string;
  readonly system: Snapshot;
  /** Whether it has the last records that were saved. */
  readonly isLatest: boolean;
  /** The other parts, with their present names. */
  readonly verified: readonly Snapshot[];
  readonly missing: readonly BackupPart[];
  /** The data of removed applications, which stays in the repository. */
  readonly unused: readonly Snapshot[];
  /** The time up to which the store gets its changes. Missing: its backup is taken as it is. */
  readonly storeAtMs?: number | undefined;
}

export interface SavedRecords {
  readonly saved: SavedSystem;
  records(): AsyncIterable<SystemRecord>;
}

/** A repository, as one attempt of a recovery reads it. Each method throws a sentence if it fails. */
export interface RecoverySource {
  /** `check` gets the id of the plan before the slow work, and may throw. */
  plan(choice: RecoveryChoice, check: (id: string) => Promise<void>): Promise<RecoveryPlan>;
  recordsOf(plan: RecoveryPlan): Promise<SavedRecords>;
  keysOf(plan: RecoveryPlan): AsyncIterable<Row>;
  /** During a rehearsal the running system may replace the snapshot of a database by one with more log. */
  stillStored(snapshot: Snapshot): Promise<Snapshot>;
}

/** Its files stay until the attempt ends. */
export type OpenSource = (access: RepositoryAccess, attempt: Attempt) => Promise<RecoverySource>;
