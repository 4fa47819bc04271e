import type { Bytes } from '../../foundation/base/index.ts';
import type { Disk } from './disk.ts';
import type { Geometry, Range } from './geometry.ts';
import type { CopyReply, CopyRequest, Link } from './messages.ts';

/** The result of the comparison after a restart (VOL-18). */
export interface RestartFindings {
  readonly witness: string;
  /** False if the witness was silent, has no sound copy, or runs version 0.6.0. */
  readonly isComplete: boolean;
  /** The number of extents that got sectors of the witness. */
  readonly replacedCount: number;
  /** The extents that differ, and about which neither a checksum nor a third copy has decided. */
  readonly undecided: readonly number[];
}

/** The services that a machine provides to a copy. */
export interface VolumeHost {
  readonly peer: string;
  readonly geometry: Geometry;
  readonly disk: Disk;
  /** Opens a link, whose other end goes to `accept` of that peer's copy. */
  dial(peer: string, term: number): Link<CopyRequest, CopyReply>;
  /** Applications choose the bytes, so this must resist collisions. */
  digest(bytes: Bytes): string;
  /** Returns the checksum that the disk keeps for a sector. */
  checksum(sector: Bytes): number;
  /** Returns 16 random hexadecimal digits. */
  newId(): string;
  /** Whether a file system is mounted on the device. */
  isInUse(): boolean;
  /** A damaged extent was found on a peer, and was repaired. */
  onDamage(peer: string, extent: number): void;
  /** No copy has the right bytes of a damaged sector. Returns the mark that takes the place of its `bytes` (VOL-23). */
  onLoss(sector: Range, bytes: Bytes): Bytes;
  /** Whether one of these whole sectors is such a mark. */
  hasLostSector(bytes: Bytes): boolean;
  onRestartCheck(findings: RestartFindings): void;
}
