import { type History, isOverlapping, type Write } from '../history.ts';
import type { WriteWorkload } from '../workloads.ts';

/** Check 1. Returns the acknowledged writes that are not stored, except for the losses that the manual states. */
export function lostWrites(
  { writes, folderLosses }: History,
  workload: Pick<WriteWorkload, 'name' | 'isInFolder'>,
  stored: ReadonlySet<string>,
): Write[] {
  const missing = writes.filter((write) => write.workload === workload.name && !stored.has(write.name));
  if (!workload.isInFolder) return missing;

  return missing.filter(
    (write) => !folderLosses.some((loss) => loss.machines.includes(write.machine) && isOverlapping(loss, write)),
  );
}
