import { createHash } from 'node:crypto';
import type { ProtectedState } from '../../../management/backup/bucket/index.ts';
import {
  deferredTrials,
  type LastPruning,
  type RepositoryState,
  type RoundTimes,
  type Snapshot,
  type TrialAccounts,
} from '../../../management/backup/index.ts';
import type { ChangesRecord, ChangesTrial } from './changesRecord.ts';
import type { UnfinishedRestore } from './unfinishedRestores.ts';

/** The backups of a part that a peer saves itself: the records, the store, or a video. */
export interface PartState extends RepositoryState {
  /** The last snapshot, and the `version` of its part. */
  readonly snapshot?: Pick<Snapshot, 'id' | 'bytes' | 'sequence' | 'round' | 'chain'>;
  readonly version?: string;
}

/** The passes that lock the objects in the bucket. */
export interface ProtectionRecord {
  /** The last one that has succeeded, with its setting and the running time. `round`: the last one that it has wholly. */
  readonly last?:
    | (ProtectedState & { readonly protectMs: number; readonly runMs: number; readonly round?: number | undefined })
    | undefined;
  /** Why a later one has failed. */
  readonly problem?: string | undefined;
}

/** The manager's requests that show whether the repository is still there. */
export interface ProbeRecord {
  /** When the last one that has succeeded began; before the first, when the repository was opened. */
  readonly answeredMs: number;
  /** Why a later one has failed. */
  readonly problem?: string | undefined;
}

/** The repository of a system. Times are in milliseconds since 1970. */
export interface RepositoryRecord extends RoundTimes {
  /** Sealed. It is random, and outlasts each key of the system. */
  readonly password: string;
  /** The hash of the address in the last recovery file that an operator has fetched. */
  readonly savedAddress?: string | undefined;
  /** Sealed. Missing until the repository of the policy exists, or a recovery names one. */
  readonly address?: string | undefined;
  /** A recovery reads the bucket as it was at this time, or in the protected state with this id. */
  readonly bucketAt?: number | string | undefined;
  readonly protection?: ProtectionRecord | undefined;
  /** Missing below `levelFor.repositoryProbes`. */
  readonly probe?: ProbeRecord | undefined;
  /** When this system began to write there. */
  readonly openedMs?: number;
  /** The `dueMs` of the last round that an operator has begun. Its test restores do not wait for the budget. */
  readonly requestedRound?: number | undefined;
  readonly trials?: TrialAccounts | undefined;
  /** Why the repository of the policy cannot be opened. */
  readonly problem?: string | undefined;
  /** By the id of the data. Of databases and folders it has the last test restore, and peers report the rest. */
  readonly parts?: Readonly<Record<string, PartState>> | undefined;
  /** Missing until all peers record their changes. */
  readonly changes?: ChangesRecord | undefined;
  readonly changesTrial?: ChangesTrial | undefined;
  readonly unfinishedRestores?: readonly UnfinishedRestore[] | undefined;
  /**
   * A recovery whose command has not seen its end. The id names its snapshots. `hasData`: it has restored them all.
   * `request`: the hash of that command.
   */
  readonly recovery?:
    | { readonly id: string; readonly hasData: boolean; readonly workflow?: string; readonly request?: string }
    | undefined;
  /** The system was restored without a takeover, and has not written backups since. Earlier versions write none. */
  readonly isRehearsal?: true | undefined;
  /** By digest: the next sequence number when a pruning first found that no release has an image. */
  readonly unusedImages?: Readonly<Record<string, number>>;
  /** Another system that has written there before the last pruning, and after the one before. */
  readonly otherWriter?: string | undefined;
  /** The last pruning. `sequence` is the highest one that it has found. */
  readonly pruned?: (LastPruning & { readonly atMs: number; readonly sequence?: number | undefined }) | undefined;
  /** The expired snapshots that the last attempt has found, and the running time since which some have been waiting. */
  readonly expired?: { readonly count: number; readonly runMs: number } | undefined;
}

/** Returns the ids of the data whose next test restore waits for the budget. */
export function deferredIn({ trials = {}, runMs = 0, dueMs, requestedRound }: RepositoryRecord): readonly string[] {
  return deferredTrials(trials, runMs, requestedRound === dueMs ? dueMs : undefined);
}

export function hashOfAddress(address: string): string {
  return createHash('sha256').update(address).digest('base64url');
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    repository: RepositoryRecord;
  }
}

/** Returns a message as the record stores it: reports continue the sentence. */
export function asClause(message: string): string {
  return message.replace(/\.$/, '');
}
