import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { readProcFile } from '../processTable.ts';

/** The leaf into which the processes of a peer move, if it may divide its cgroup. */
export const peerLeafName = 'selfman-peer';

const limitFiles = {
  memory: { version1: 'memory.limit_in_bytes', version2: 'memory.max' },
  swap: { version1: 'memory.memsw.limit_in_bytes', version2: 'memory.swap.max' },
} as const;

/** Returns the folder of the cgroup (version 2) in which the peer was started. */
export function ownCgroup(): string | undefined {
  const path = /^0::(.*)$/m.exec(readProcFile('self', 'cgroup'))?.[1];
  if (path === undefined) return undefined;

  return join('/sys/fs/cgroup', basename(path) === peerLeafName ? dirname(path) : path);
}

/** Returns the name of the unit of `selfman service` in which the peer was started. */
export function ownUnit(own = ownCgroup()): string | undefined {
  return own !== undefined && /^selfman-.*\.service$/.test(basename(own)) ? basename(own) : undefined;
}

/** Returns the number in a file of the kernel; infinity if it says `max` or is missing. */
export function limitIn(file: string): number {
  return Number(attempt(() => readFileSync(file, 'utf8'))) || Number.POSITIVE_INFINITY;
}

/**
 * Whether the kernel runs without the memory controller, as that of a Raspberry Pi does by default. Unlike `canLimit`,
 * it does not hold where the cgroups are merely out of sight.
 */
export function lacksMemoryController({ controllers, table = '' } = controllerLists()): boolean {
  return controllers === undefined ? /^memory\s.*\s0$/m.test(table) : !/\bmemory\b/.test(controllers);
}

/** Whether the peer has cgroups of version 2 that cannot limit processes, as in some system containers. */
export function lacksPidsController({ controllers } = controllerLists()): boolean {
  return controllers !== undefined && !/\bpids\b/.test(controllers);
}

/** Whether cgroups of this machine can limit memory, or swap. Otherwise `runc` fails at such a limit. */
export function canLimit(resource: keyof typeof limitFiles): boolean {
  const own = ownCgroup();
  const { version1, version2 } = limitFiles[resource];

  return existsSync(join('/sys/fs/cgroup/memory', version1)) || (own !== undefined && existsSync(join(own, version2)));
}

/** Whether cgroups of this machine can give a container a smaller share of the processor. */
export function canWeighCpu(): boolean {
  const own = ownCgroup();

  return existsSync('/sys/fs/cgroup/cpu/cpu.shares') || (own !== undefined && existsSync(join(own, 'cpu.weight')));
}

/** `controllers`: those of version 2, if that is mounted. `table`: those of version 1, with 0 last for a disabled one. */
function controllerLists(): Readonly<Record<'controllers' | 'table', string | undefined>> {
  const read = (path: string) => attempt(() => readFileSync(path, 'utf8'));

  return { controllers: read('/sys/fs/cgroup/cgroup.controllers'), table: read('/proc/cgroups') };
}
