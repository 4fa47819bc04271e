import type { Bytes } from '../../foundation/base/index.ts';
import type { Change, Range } from './geometry.ts';

/** Names the content of a region (VOL-3). */
export type Stamp = string;

/** The stamp of a region that has only zeros, and of one whose content is unknown. */
export const blankStamp: Stamp = 'blank';
export const dirtyStamp: Stamp = 'dirty';

/** The lineage of a copy that was never whole. */
export const noLineage = '';

export interface Header {
  /** The history that the copy followed when it was last whole. */
  readonly lineage: string;
  /**
   * `repairing`: the image is a mix of two states, and the saved extents lead back to the earlier one.
   * `replaced`: it is whole, and the saved extents of its former lineage must still be set aside.
   */
  readonly phase: 'whole' | 'repairing' | 'replaced';
  /** Its file system has failed a check. So its next repair compares all regions. */
  readonly isRejected?: true;
}

export const newHeader: Header = { lineage: noLineage, phase: 'whole' };

/** The stored state of a copy at its start, apart from its image. */
export interface StoredCopy {
  readonly header: Header;
  /** By region. A missing one is blank. */
  readonly stamps: ReadonlyMap<number, Stamp>;
  /** The extents that are marked as saved. */
  readonly saved: ReadonlySet<number>;
}

/** A sector whose bytes do not have the checksum with which they were written. */
export interface DamagedSector extends Range {
  readonly checksum: number;
}

export type DiskOperation =
  | { readonly kind: 'write'; readonly change: Change }
  | { readonly kind: 'stamp'; readonly region: number; readonly stamp: Stamp }
  | { readonly kind: 'header'; readonly header: Header }
  /** `save` copies an extent out of the image, and `restore` copies it back. */
  | { readonly kind: 'save' | 'markSaved' | 'restore'; readonly extent: number }
  /**
   * All remove the saved extents from the copy. `setSavedAside` moves them to the replaced data, in one step.
   * `retireSaved` does the same within a limit of space.
   */
  | { readonly kind: 'dropSaved' | 'setSavedAside' | 'retireSaved' }
  /** Replaces the bytes, and keeps the checksum. It skips a sector that was written meanwhile. */
  | { readonly kind: 'recover'; readonly sector: DamagedSector; readonly bytes: Bytes }
  /** All earlier operations are durable before a later one begins. */
  | { readonly kind: 'sync' };

/**
 * The files of one copy. Calls take effect and call back in their order, and never call back at once. A power loss keeps
 * any subset of the sectors, stamps, marks and headers since the last `sync`. A disk that fails calls nothing back.
 */
export interface Disk {
  readonly stored: StoredCopy;
  /** False while it may have sectors that a program without checksums has written. */
  hasChecksums(): boolean;
  apply(operation: DiskOperation): void;
  /** The caller may change the bytes. A sector may lack a checksum, as in a region that was dirty at the start. */
  read(range: Range, done: (bytes: Bytes, damaged: readonly DamagedSector[]) => void): void;
  /** Calls back when all earlier operations have ended. */
  afterAll(done: () => void): void;
}
