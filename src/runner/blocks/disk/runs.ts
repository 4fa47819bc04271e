import type { Bytes } from '../../../base/index.ts';
import { type Change, overlaps, partOf } from '../../../volume/index.ts';
import { transferBytesMax } from '../limits.ts';

/** Writes that follow each other in the image. Without pieces they are discards. */
export interface Run {
  readonly offset: number;
  length: number;
  readonly pieces: Bytes[];
}

/** Returns runs that have the effect of these changes in their order. No two overlap, so they may run side by side. */
export function runsOf(changes: readonly Change[]): readonly Run[] {
  const runs: Run[] = [];

  for (const change of lastingParts(changes).sort((a, b) => a.offset - b.offset)) {
    if (runs.length === 0 || !continues(runs.at(-1)!, change))
      runs.push({ offset: change.offset, length: 0, pieces: [] });

    const run = runs.at(-1)!;
    run.length += change.length;
    if (change.bytes !== undefined) run.pieces.push(change.bytes);
  }

  return runs;
}

/** Leaves out what later changes overwrite. The log of a database rewrites its last sector with each commit. */
function lastingParts(changes: readonly Change[]): Change[] {
  let parts: Change[] = [];

  for (const change of changes) {
    if (parts.some((part) => overlaps(part, change))) parts = parts.flatMap((part) => partsOutside(part, change));
    parts.push(change);
  }

  return parts;
}

function partsOutside(earlier: Change, later: Change): readonly Change[] {
  const laterEnd = later.offset + later.length;
  const before = { offset: earlier.offset, length: later.offset - earlier.offset };
  const after = { offset: laterEnd, length: earlier.offset + earlier.length - laterEnd };

  return [before, after].filter(({ length }) => length > 0).map((range) => partOf(earlier, range));
}

function continues(run: Run, { offset, length, bytes }: Change): boolean {
  if (offset !== run.offset + run.length) return false;

  return run.pieces.length === 0 ? bytes === undefined : bytes !== undefined && run.length + length <= transferBytesMax;
}
