import type { TrialOutcome } from '../../../management/backup/index.ts';
import { LogProgress, type RangeProgress } from '../../../store/state/index.ts';

/** The change log of the store in the repository. */
export interface ChangesRecord {
  /** Names a log without a gap. It begins with a backup of the store. */
  readonly chain: number;
  /** How far it is uploaded; missing until that backup has read the cells. */
  readonly progress?: readonly RangeProgress[] | undefined;
  /** The repository has all that was written before this time, in milliseconds since 1970. */
  readonly savedMs?: number | undefined;
  /** The same as of the last upload. */
  readonly uploadedMs?: number | undefined;
  /** A restore waits for the changes up to this version. */
  readonly wantedVersion?: number | undefined;
  /** Why the last upload has failed. */
  readonly problem?: string | undefined;
}

/** The test restores of the change log. */
export interface ChangesTrial {
  /** The last round that needs no further one. */
  readonly round?: number | undefined;
  /** The last one. Its `series` is its round. */
  readonly check?: TrialOutcome | undefined;
  /** The size of the snapshots that the last complete one has read. */
  readonly bytes?: number | undefined;
}

interface WithChanges {
  readonly changes?: ChangesRecord | undefined;
  readonly parts?:
    | Readonly<Record<string, { readonly snapshot?: { readonly chain?: number | undefined } }>>
    | undefined;
}

export function newChain(before: ChangesRecord | undefined): ChangesRecord {
  return {
    chain: Math.max(Date.now(), (before?.chain ?? 0) + 1),
    savedMs: before?.savedMs,
    uploadedMs: before?.uploadedMs,
    wantedVersion: before?.wantedVersion,
  };
}

/** All changes up to this version are uploaded; 0 before the chain has begun. */
export function closedVersionOf(changes: ChangesRecord | undefined): number {
  return changes?.progress === undefined ? 0 : new LogProgress(changes.progress).closedVersion;
}

/** Whether the repository has a backup of the store that the present chain continues. */
export function hasBase(record: WithChanges | undefined): boolean {
  return record?.changes !== undefined && record.parts?.['store']?.snapshot?.chain === record.changes.chain;
}
