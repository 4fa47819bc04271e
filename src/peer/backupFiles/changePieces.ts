import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { newestFirst, type Snapshot } from '../../management/backup/index.ts';
import { type Repository, RepositoryError } from '../../management/backup/repository/index.ts';
import { snapshotTriesMax } from './limits.ts';

export type SnapshotReader = Pick<Repository, 'restore'>;

/** The readable files of a series, in their order. */
export interface FetchedPieces {
  readonly paths: readonly string[];
  /** Why the others cannot be read. */
  readonly damage?: string | undefined;
}

/** `number` counts from 1. */
export function pieceNameOf(number: number): string {
  return `changes-${number}.log`;
}

/** Downloads a series of changes up to its first damaged piece. Older snapshots of it help if the newest is unreadable. */
export async function fetchPieces(
  repository: SnapshotReader,
  snapshots: readonly Snapshot[],
  newest: Snapshot,
  directory: string,
): Promise<FetchedPieces> {
  const ofSeries = snapshots.filter(
    ({ kind, system, series }) => kind === newest.kind && system === newest.system && series === newest.series,
  );
  let damage: string | undefined;

  for (const { id, pieces = 0 } of ofSeries.sort(newestFirst).slice(0, snapshotTriesMax)) {
    const names = Array.from({ length: pieces }, (_, i) => pieceNameOf(i + 1));
    const folder = join(directory, id);
    const attempt = join(directory, 'attempt');

    const tryFirst = async (count: number): Promise<boolean> => {
      const problem = await problemOf(() => repository.restore(id, attempt, names.slice(0, count)));
      await rm(problem === undefined ? folder : attempt, { recursive: true, force: true });
      if (problem === undefined) await rename(attempt, folder);

      damage ??= problem;
      return problem === undefined;
    };

    const count = await highestPassing(pieces, tryFirst);
    if (count > 0) return { paths: names.slice(0, count).map((name) => join(folder, name)), damage };
  }

  return { paths: [], damage };
}

/** restic stops at a missing file, and does not say which pieces are whole by then. Returns 0 if none passes. */
async function highestPassing(most: number, passes: (count: number) => Promise<boolean>): Promise<number> {
  let good = 0;
  let bad = most + 1;

  for (let count = most; count > good; count = Math.floor((good + bad) / 2)) {
    if (await passes(count)) good = count;
    else bad = count;
  }

  return good;
}

/** Returns the damage that a read has met. Throws any other failure, which says nothing about the backups. */
export async function problemOf(read: () => Promise<unknown>): Promise<string | undefined> {
  try {
    await read();
    return undefined;
  } catch (error) {
    if (error instanceof RepositoryError && (error.kind === 'missing file' || error.kind === 'damaged'))
      return error.message;
    throw error;
  }
}
