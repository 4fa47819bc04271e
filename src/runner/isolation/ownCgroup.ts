import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../base/index.ts';
import { readProcFile } from '../instance/processTable.ts';

/** The leaf into which the processes of a peer move, if it may divide its cgroup. */
export const peerLeafName = 'selfman-peer';

/** Returns the folder of the cgroup (version 2) in which the peer was started. */
export function ownCgroup(): string | undefined {
  const path = /^0::(.*)$/m.exec(readProcFile('self', 'cgroup'))?.[1];
  if (path === undefined) return undefined;

  return join('/sys/fs/cgroup', basename(path) === peerLeafName ? dirname(path) : path);
}

/** Returns the number in a file of the kernel; infinity if it says `max` or is missing. */
export function limitIn(file: string): number {
  return Number(attempt(() => readFileSync(file, 'utf8'))) || Number.POSITIVE_INFINITY;
}

/** Whether the kernel counts swap by cgroup. Otherwise `runc` fails at a limit for it. */
export function canLimitSwap(): boolean {
  const own = ownCgroup();
  const files = ['/sys/fs/cgroup/memory/memory.memsw.limit_in_bytes', ...(own ? [join(own, 'memory.swap.max')] : [])];

  return files.some((file) => existsSync(file));
}
