import { link, mkdir, readFile, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Sequencer, SeriesStart, Snapshot, SnapshotLabel } from '../../../../management/backup/index.ts';
import {
  type BaseBackup,
  finalNameOf,
  firstSegmentName,
  historyPattern,
  logFolderName,
  namesIn,
  segmentBytes,
  segmentPattern,
  segmentsIn,
} from '../chains/backupChains.ts';
import { splitTar } from '../chains/tarPieces.ts';

/** The folders of a snapshot with the pieces of `base.tar`, and with the other files of the base backup. */
export const piecesFolderName = 'pieces';
export const baseFolderName = 'base';

/** The number of segments whose names share their middle part. */
const segmentsPerId = 2 ** 32 / segmentBytes;

/** Snapshots that share their start, and differ in the length of their log. */
export interface Series {
  /** `series` is `LINEAGE-TIME`, with the time at which the base backup began. A continuation adds `-log`. */
  readonly label: Pick<SnapshotLabel, 'series' | 'fromMs' | 'continues' | 'seriesSequence' | 'round' | 'runMs'>;
  readonly chain: string;
  readonly firstSegment: string;
  /** Missing in a continuation. */
  readonly base?: BaseBackup;
  readonly baseBytes: number;
}

export async function fullSeries(lineage: string, start: SeriesStart, base: BaseBackup): Promise<Series> {
  const { atMs, sequence, round, runMs } = start;
  const firstSegment = await readFile(join(base.path, firstSegmentName), 'utf8');
  const label = { series: `${lineage}-${atMs}`, fromMs: base.atMs, seriesSequence: sequence, round, runMs };
  const directory = directoryOf({ chain: base.chain, label });

  const tar = join(base.path, 'base.tar');
  const { size } = await stat(tar);
  await splitTar(tar, join(directory, piecesFolderName));

  const baseBytes = size + (await linkFiles(base.path, join(directory, baseFolderName), () => true));
  return { label, chain: base.chain, firstSegment, base, baseBytes };
}

/** Returns the snapshot that a restarted archiver continues. `snapshots`: the newest first. */
export function lastFullSnapshot(lineage: string, snapshots: readonly Snapshot[]): Snapshot | undefined {
  return snapshots.find(({ series, continues }) => series.startsWith(`${lineage}-`) && continues === undefined);
}

/** Makes an empty chain begin where the last full series of a lineage ends. Undefined if the repository has none. */
export async function continueSeries(
  lineage: string,
  snapshots: readonly Snapshot[],
  chain: string,
  sequencer: Sequencer,
): Promise<Series | undefined> {
  const last = lastFullSnapshot(lineage, snapshots);
  if (last?.segment === undefined || !segmentPattern.test(last.segment)) return undefined;

  // `pg_receivewal` begins after the last complete segment in its folder.
  const placeholder = join(chain, logFolderName, segmentBefore(last.segment));
  await writeFile(placeholder, '');
  await truncate(placeholder, segmentBytes);

  const place = { seriesSequence: sequencer.continue(snapshots, Date.now()), round: last.round, runMs: last.runMs };
  const label = { series: `${last.series}-log`, fromMs: last.toMs, continues: last.series, ...place };
  return { label, chain, firstSegment: last.segment, baseBytes: 0 };
}

/** Returns the position of the first byte of a segment in the log. */
export function startOfSegment(name: string): number {
  return (Number.parseInt(name.slice(8, 16), 16) * segmentsPerId + Number.parseInt(name.slice(16), 16)) * segmentBytes;
}

/** Returns the name of the previous segment, on the same timeline. */
export function segmentBefore(name: string): string {
  const number = startOfSegment(name) / segmentBytes - 1;
  const parts = [Math.floor(number / segmentsPerId), number % segmentsPerId];
  return name.slice(0, 8) + parts.map((part) => part.toString(16).toUpperCase().padStart(8, '0')).join('');
}

/** The directory has hard links into the chain. They keep their inodes, so restic reads only files that have changed. */
export function directoryOf({ chain, label }: Pick<Series, 'chain' | 'label'>): string {
  return join(chain, label.series);
}

/** Adds the files that have arrived to the directory of a series, and describes its content. */
export async function updateDirectory(series: Series): Promise<Pick<SnapshotLabel, 'bytes' | 'segment'>> {
  const { chain, baseBytes, firstSegment } = series;
  const directory = directoryOf(series);
  const isNeeded = (name: string): boolean =>
    historyPattern.test(name) || (segmentPattern.test(name) && name >= firstSegment);

  const logBytes = await linkFiles(join(chain, logFolderName), join(directory, logFolderName), isNeeded);
  return { bytes: baseBytes + logBytes, segment: (await segmentsIn(directory)).at(-1) };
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
