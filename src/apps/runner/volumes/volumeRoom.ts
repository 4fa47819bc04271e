import type { VolumeState, VolumeUsage } from '../../hosting/index.ts';
import { fullBytesMax, fullInodesMax, fullLimitShare, ownReserveBytes } from './limits.ts';

export interface Room {
  /** By how much the files may grow. */
  readonly bytes: number;
  readonly shortage: VolumeState['shortage'];
}

/** `freeBytes`: those of the file system. `isLimitLifted`: the files may exceed their limit for now. */
export function roomOf(usage: VolumeUsage, freeBytes: number, isLimitLifted: boolean): Room {
  const { usedBytes, diskRoomBytes, freeInodes, limitBytes = Number.POSITIVE_INFINITY } = usage;
  const withinLimit = isLimitLifted ? Number.POSITIVE_INFINITY : limitBytes - usedBytes;
  const withinSize = freeBytes - ownReserveBytes;
  const bytes = Math.max(0, Math.min(diskRoomBytes, withinLimit, withinSize));

  if (diskRoomBytes < fullBytesMax) return { bytes, shortage: 'disk' };
  if (withinLimit < Math.min(fullBytesMax, fullLimitShare * limitBytes)) return { bytes, shortage: 'limit' };
  if (withinSize < fullBytesMax) return { bytes, shortage: 'size' };

  return { bytes, shortage: freeInodes < fullInodesMax ? 'inodes' : undefined };
}
