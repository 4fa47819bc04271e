import { type History, isOverlapping, type Write } from '../history.ts';
import type { WriteWorkload } from '../workloads.ts';

/** Check 1. Returns the acknowledged writes that are not stored, except for the losses that the manual states. */
export function lostWrites(
  { writes, folderLosses }: History,
  workload: Pick<WriteWorkload, 'name' | 'isUnsynced'>,
  stored: ReadonlySet<string>,
): Write[] {
  const missing = writes.filter((write) => write.workload === workload.name && !stored.has(write.name));
  if (!workload.isUnsynced) return missing;

  const allowed = folderLosses.flatMap(({ lengthMsMax = Number.POSITIVE_INFINITY, ...loss }) => {
    const mayBeHit = ({ machine }: Write) => machine === undefined || loss.machines.includes(machine);
    const inside = missing.filter((write) => mayBeHit(write) && isOverlapping(loss, write));
    const firstMs = Math.min(...inside.map(({ endMs }) => endMs));

    return inside.filter(({ startMs }) => startMs - firstMs <= lengthMsMax);
  });

  return missing.filter((write) => !allowed.includes(write));
}
