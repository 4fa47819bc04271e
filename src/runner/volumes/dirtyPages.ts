import { existsSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { hardMemoryFactor, type Machine } from '../machine/index.ts';
import type { WorkloadTask } from '../workload/index.ts';
import { dirtyBytesWanted, dirtyPercentMax, strictMemoryBytesMin, strictVolumesMax } from './limits.ts';
import type { Mount } from './mounts/mount.ts';

/** By default the kernel lets this share of the memory be unwritten: of the machine, and of each cgroup of version 2. */
const kernelDirtyShare = 0.2;
const hasCgroups2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
/** Each is guaranteed one percent, which all other disks lose. */
const strictMounts = new Set<Mount>();

/**
 * Limits the unwritten pages of a volume, so that a stalled one leaves room for other writers. A strict limit, from
 * Linux 6.2 on, also keeps a fast writer from running ahead of the copies. But with little memory or without a
 * guaranteed share it shrinks to a few pages, and writes crawl.
 */
export class DirtyPages {
  readonly #machine: Machine;
  readonly #mount: Mount;
  #memoryBytes: number | undefined;

  constructor(machine: Machine, mount: Mount) {
    this.#machine = machine;
    this.#mount = mount;

    mount.signal.addEventListener('abort', () => strictMounts.delete(mount));
  }

  /** Throws if the mount has ended. */
  fitTo(tasks: readonly WorkloadTask[]): void {
    const memoryBytes = Math.min(totalmem(), ...tasks.flatMap((task) => this.#limitOf(task) ?? []));
    if (memoryBytes === this.#memoryBytes) return;

    const folder = this.#mount.cacheSettings;
    const set = (name: string, value: number): void => writeFileSync(join(folder, name), String(value));
    set('max_ratio', Math.min(dirtyPercentMax, Math.ceil((100 * dirtyBytesWanted) / (kernelDirtyShare * memoryBytes))));
    this.#memoryBytes = memoryBytes;
    if (!existsSync(join(folder, 'strict_limit'))) return;

    strictMounts.delete(this.#mount);
    const isStrict = memoryBytes > strictMemoryBytesMin && strictMounts.size < strictVolumesMax;
    if (isStrict) strictMounts.add(this.#mount);

    set('min_ratio', Number(isStrict));
    set('strict_limit', Number(isStrict));
  }

  #limitOf(task: WorkloadTask): number | undefined {
    if (task.container !== undefined) return hasCgroups2 ? task.memoryLimitBytes : undefined;

    return task.kind === 'instance' && this.#machine.memoryGroups ? hardMemoryFactor * task.memoryBytes : undefined;
  }
}
