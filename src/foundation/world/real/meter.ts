import { availableParallelism } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { Measured, Meter } from '../index.ts';
import { diskSpaceOf } from './freeSpace.ts';
import { diskPollMs } from './limits.ts';

/** The storage's figures about its disk. */
interface StorageFigures {
  readonly syncMs: number;
  readonly pendingSyncMs: number;
  readonly freePageBytes: number;
}

/** Measures this thread, the machine, and the disk of a folder. Free pages of the engine count as free space. */
export function meterOf(folder: string, storage: StorageFigures): Meter {
  let disk = { diskBytes: 0, diskUsedBytes: 0 };
  let polledMs = Number.NEGATIVE_INFINITY;
  return {
    read: (): Measured => {
      const nowMs = performance.now();
      if (nowMs - polledMs >= diskPollMs) {
        polledMs = nowMs;
        disk = diskOf(folder, storage) ?? disk;
      }
      const busyMs = performance.eventLoopUtilization().active;
      return {
        busyMs,
        cores: availableParallelism(),
        ...disk,
        syncMs: storage.syncMs,
        pendingSyncMs: storage.pendingSyncMs,
      };
    },
  };
}

/** Undefined if the folder cannot be read now, for example because too many files are open. */
function diskOf(folder: string, storage: StorageFigures): Pick<Measured, 'diskBytes' | 'diskUsedBytes'> | undefined {
  try {
    const { totalBytes, freeBytes } = diskSpaceOf(folder);
    return { diskBytes: totalBytes, diskUsedBytes: Math.max(0, totalBytes - freeBytes - storage.freePageBytes) };
  } catch {
    return undefined;
  }
}
