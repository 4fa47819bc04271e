import { link, mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BaseBackup,
  finalNameOf,
  historyPattern,
  logFolderName,
  namesIn,
  segmentPattern,
} from '../chains/backupChains.ts';

/** The folder with the base backup in a snapshot. */
export const baseFolderName = 'base';

/**
 * The files of the snapshots that share a base backup: hard links into a local chain. They keep their inodes, so restic
 * reads only those that have changed.
 */
export class Series {
  /** `LINEAGE-TIME`, with the time at which the base backup began. */
  readonly name: string;
  readonly beganMs: number;
  readonly base: BaseBackup;
  readonly directory: string;
  readonly #firstSegment: string;

  constructor(lineage: string, beganMs: number, base: BaseBackup, firstSegment: string) {
    this.name = `${lineage}-${beganMs}`;
    this.beganMs = beganMs;
    this.base = base;
    this.directory = join(base.chain, this.name);
    this.#firstSegment = firstSegment;
  }

  /** Adds the files that have arrived, and returns the size of all. */
  async update(): Promise<number> {
    const { path, chain } = this.base;
    const isNeeded = (name: string): boolean =>
      historyPattern.test(name) || (segmentPattern.test(name) && name >= this.#firstSegment);

    const baseBytes = await linkFiles(path, join(this.directory, baseFolderName), () => true);
    const logBytes = await linkFiles(join(chain, logFolderName), join(this.directory, logFolderName), isNeeded);
    return baseBytes + logBytes;
  }
}

/** Returns when the base backup of a series began. */
export function beginningOf(series: string): number {
  return Number(series.split('-')[1]);
}

/** An incomplete segment gets its final name. It only grows at the end of the log, so restic may read it meanwhile. */
async function linkFiles(from: string, to: string, isNeeded: (name: string) => boolean): Promise<number> {
  await mkdir(to, { recursive: true });
  const linked = new Set(await namesIn(to));

  let bytes = 0;
  for (const name of (await namesIn(from)).filter(isNeeded)) {
    const finalName = finalNameOf(name);
    const target = join(to, finalName);
    if (!linked.has(finalName)) await link(join(from, name), target).catch(() => link(join(from, finalName), target));
    bytes += (await stat(target)).size;
  }
  return bytes;
}
