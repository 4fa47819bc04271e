import { labelIn, newestFirst, type Snapshot } from '../index.ts';
import { reasonIn } from './repositoryError.ts';
import type { ResticOutput } from './resticProcess.ts';

export interface Listing {
  /** The newest first. */
  readonly snapshots: readonly Snapshot[];
  /** Why a snapshot is unreadable. */
  readonly damage: string | undefined;
}

export const listWords = ['snapshots', '--json', '--no-lock'] as const;

/** Returns all snapshots in the output of a listing, also foreign ones. */
export function entriesIn({ output }: ResticOutput): readonly { readonly id: string; readonly tags?: string[] }[] {
  // A line about the caches of former repositories may come first.
  return JSON.parse(output.trimEnd().split('\n').at(-1)!) ?? [];
}

export function listingOf(output: ResticOutput): Listing {
  const snapshots = entriesIn(output).flatMap(({ id, tags = [] }) => {
    const label = labelIn(tags);
    return label === undefined ? [] : { ...label, id };
  });

  // A pruning may remove a snapshot while it is listed.
  const skipped = output.warnings.split('\n').filter((line) => /load snapshot|^Ignoring/.test(line));
  const damaged = skipped.filter((line) => !/does not exist|no such file/.test(line));
  return { snapshots: snapshots.sort(newestFirst), damage: reasonIn(damaged.join('\n')) };
}
