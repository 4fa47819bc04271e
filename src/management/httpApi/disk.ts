import type { DataReport } from './apps/appData.ts';

/** The kinds of files in the folder of a peer. `docs/reference/disk.md` has the bound of each. */
export const storedKinds = [
  'store',
  'databases',
  'folders',
  'points',
  'replaced',
  'releases',
  'images',
  'video',
  'logs',
  'caches',
  'temporary',
  'history',
  'program',
  'other',
] as const;

export type StoredKind = (typeof storedKinds)[number];

/** The use of the disk of one peer. */
export interface DiskReport {
  readonly peer: string;
  /** The whole file system, as `df` shows it. */
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** Both are 0 on a file system without a fixed number of inodes. */
  readonly inodes: number;
  readonly freeInodes: number;
  /** The files in the peer's folder. `app` is missing for those of no application, or of several. */
  readonly uses: readonly { readonly kind: StoredKind; readonly app?: string; readonly bytes: number }[];
  /** The volumes that it has mounted. Missing up to version 0.6.0. */
  readonly volumes?: readonly (Pick<DataReport, 'app' | 'service'> & NonNullable<DataReport['usage']>)[];
}
