import { execFile } from 'node:child_process';
import { measureMsMax, measureOutputBytesMax } from '../limits.ts';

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
