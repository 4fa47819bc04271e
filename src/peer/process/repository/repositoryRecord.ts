import { createHash } from 'node:crypto';
import type { RepositoryState, Snapshot } from '../../../backup/index.ts';

/** The backups of a part that a peer saves itself: the records, the store, or a video. */
export interface PartState extends RepositoryState {
  /** The last snapshot, and the `version` of its part. */
  readonly snapshot?: Pick<Snapshot, 'id' | 'bytes'>;
  readonly version?: string;
}

/** The repository of a system. Times are in milliseconds since 1970. */
export interface RepositoryRecord {
  /** Sealed. It is random, and outlasts each key of the system. */
  readonly password: string;
  /** The hash of the address in the last recovery file that an operator has fetched. */
  readonly savedAddress?: string | undefined;
  /** Sealed. Missing until the repository of the policy exists, or a recovery names one. */
  readonly address?: string | undefined;
  /** When this system began to write there. */
  readonly openedMs?: number;
  /** When the current round of backups began. Missing: this system does not write there (BACKUP-2). */
  readonly dueMs?: number | undefined;
  /** Why the repository of the policy cannot be opened. */
  readonly problem?: string | undefined;
  /** By the id of the data. Of databases and folders it has the last trial restore, and peers report the rest. */
  readonly parts?: Readonly<Record<string, PartState>> | undefined;
  /** A recovery that has not ended. The id names its snapshots. `hasData`: it has restored them all. */
  readonly recovery?: { readonly id: string; readonly hasData: boolean } | undefined;
  /** By digest: when a pruning first found that no release has an image. */
  readonly unusedImages?: Readonly<Record<string, number>>;
  /** Another system that has written there before the last pruning, and after the one before. */
  readonly otherWriter?: string | undefined;
  /** The last attempt to remove old backups. */
  readonly pruned?: { readonly atMs: number; readonly problem?: string | undefined } | undefined;
}

export function hashOfAddress(address: string): string {
  return createHash('sha256').update(address).digest('base64url');
}

declare module '../../../records/index.ts' {
  interface RecordValues {
    repository: RepositoryRecord;
  }
}
