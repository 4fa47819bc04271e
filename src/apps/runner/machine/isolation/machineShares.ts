import { join } from 'node:path';
import {
  kernelTaskShareMax,
  peerMemoryBytes,
  peerMemoryShareMax,
  tasksMaxDefault,
  unitTaskShareMax,
} from '../limits.ts';
import { machineMemory } from '../machineMemory.ts';
import { limitIn, ownCgroup, ownUnit } from './ownCgroup.ts';

/** The numbers of processes and threads that the kernel and the peer's cgroup allow. */
export interface TaskLimits {
  readonly kernel: number;
  readonly cgroup: number;
}

/** Returns the most processes and threads that one instance or build may have, so that others can still start some. */
export function taskShare({ kernel, cgroup }: TaskLimits = taskLimits()): number {
  return Math.floor(Math.min(kernelTaskShareMax * kernel, unitTaskShareMax * cgroup));
}

/** Returns the bytes of memory for a container, a command or a build without a limit of its own. */
export function memoryShare(totalBytes = machineMemory().total): number {
  return Math.floor(totalBytes - Math.min(peerMemoryBytes, peerMemoryShareMax * totalBytes));
}

/** Returns the task limit of a unit of `selfman service`, if it lowers the share of an instance. */
export function narrowUnitTasks(own = ownCgroup()): number | undefined {
  if (own === undefined || ownUnit(own) === undefined) return undefined;

  const limits = taskLimits(own);
  const usual = Math.min(tasksMaxDefault, taskShare({ ...limits, cgroup: Number.POSITIVE_INFINITY }));

  return taskShare(limits) < usual ? limits.cgroup : undefined;
}

function taskLimits(own = ownCgroup()): TaskLimits {
  return {
    kernel: Math.min(limitIn('/proc/sys/kernel/threads-max'), limitIn('/proc/sys/kernel/pid_max')),
    cgroup: own === undefined ? Number.POSITIVE_INFINITY : limitIn(join(own, 'pids.max')),
  };
}
