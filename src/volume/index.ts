/** The replication of block volumes: docs/internals/volumes.md. Begin with `volumeCopy.ts`. */

export {
  blankStamp,
  type Disk,
  type DiskOperation,
  dirtyStamp,
  type Header,
  newHeader,
  noLineage,
  type Stamp,
  type StoredCopy,
} from './disk.ts';
export type { Change, Geometry, Range } from './geometry.ts';
export type { VolumeHost } from './host.ts';
export { volumeTickMs } from './limits.ts';
export type { CopyReply, CopyRequest, Link, LinkListener } from './messages.ts';
export type { Device } from './primary.ts';
export { VolumeCopy } from './volumeCopy.ts';
