import { type ProcessGroup, processes, readProcFile } from '../machine/index.ts';
import type { Activity } from './checkHost.ts';

/** Returns the work of the processes of a group, which includes that of their ended children. */
export function workOf(group: ProcessGroup): Omit<Activity, 'outputMs'> {
  const members = group.membersIn(processes());
  const counters = members.flatMap(({ pid }) => [...readProcFile(pid, 'io').matchAll(byteCounter)]);

  return {
    cpuMs: members.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
    bytes: counters.reduce((sum, [, count]) => sum + Number(count), 0),
  };
}

/** The last two also count mapped files. */
const byteCounter = /^(?:rchar|wchar|read_bytes|write_bytes): (\d+)$/gm;
