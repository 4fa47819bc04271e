import type { Bytes } from '../base/index.ts';
import type { Disk } from './disk.ts';
import type { Geometry } from './geometry.ts';
import type { CopyReply, CopyRequest, Link } from './messages.ts';

/** The services that a machine provides to a copy. */
export interface VolumeHost {
  readonly peer: string;
  readonly geometry: Geometry;
  readonly disk: Disk;
  /** Opens a link, whose other end goes to `accept` of that peer's copy. */
  dial(peer: string, term: number): Link<CopyRequest, CopyReply>;
  /** Applications choose the bytes, so this must resist collisions. */
  digest(bytes: Bytes): string;
  /** Returns 16 random hexadecimal digits. */
  newId(): string;
  /** Whether a file system is mounted on the device. */
  isInUse(): boolean;
  /** A comparison has found a damaged extent on a peer, and has repaired it. */
  onDamage(peer: string, extent: number): void;
}
