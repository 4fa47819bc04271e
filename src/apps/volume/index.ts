/** The replication of block volumes: docs/internals/volumes.md. Begin with `volumeCopy.ts`. */

export {
  blankStamp,
  type DamagedSector,
  type Disk,
  type DiskOperation,
  dirtyStamp,
  type Header,
  newHeader,
  noLineage,
  type Stamp,
  type StoredCopy,
} from './disk.ts';
export { applyTo, type Change, type Geometry, overlaps, partOf, type Range, rangeOf, unitsOf } from './geometry.ts';
export type { RestartFindings, VolumeHost } from './host.ts';
export { volumeTickMs } from './limits.ts';
export { type CopyReply, type CopyRequest, copyReply, copyRequest, type Link, type LinkListener } from './messages.ts';
export { type PointArea, wholeRangeOf } from './points/pointArea.ts';
export { PointKeeper } from './points/pointKeeper.ts';
export { PointLayer } from './points/pointLayer.ts';
export type { SparseDevice } from './points/pointStore.ts';
export type { Device } from './primary.ts';
export { TrialDevice } from './trialDevice.ts';
export { VolumeCopy } from './volumeCopy.ts';
