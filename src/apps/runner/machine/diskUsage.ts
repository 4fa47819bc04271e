import { execFile } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { attempt, usableSpaceIn } from '../../../foundation/base/index.ts';
import { measureMsMax, measureOutputBytesMax } from './limits.ts';

/**
 * Returns the bytes that each path takes on its disk. A file with several links counts for the first of its paths. Paths
 * that cannot be measured are missing. Returns undefined if it takes too long. `du` does the walk, because the peer needs
 * its own threads for syncs.
 */
export function measureBytes(paths: readonly string[]): Promise<ReadonlyMap<string, number> | undefined> {
  if (paths.length === 0) return Promise.resolve(new Map());

  return new Promise((resolve) => {
    // Files vanish during the walk, so the exit code says nothing.
    const words = ['-n', '19', 'du', '-skx', '--', ...paths];
    execFile('nice', words, { timeout: measureMsMax, maxBuffer: measureOutputBytesMax }, (error, output) => {
      if (error?.killed) return resolve(undefined);

      const lines = [...output.matchAll(/^(\d+)\s(.+)$/gm)];
      resolve(new Map(lines.map(([, kibibytes, path]) => [path!, 1024 * Number(kibibytes)])));
    });
  });
}

/** Returns the free and the total bytes of the disk with a folder; 0 if that is gone. */
export function spaceOf(folder: string): { readonly free: number; readonly total: number } {
  const { freeBytes = 0, totalBytes = 0 } = attempt(() => usableSpaceIn(statfsSync(folder))) ?? {};
  return { free: freeBytes, total: totalBytes };
}
