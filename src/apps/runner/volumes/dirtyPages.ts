import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { hardMemoryFactor, type Machine } from '../machine/index.ts';
import type { WorkloadTask } from '../workload/index.ts';
import { dirtyBytesWanted, dirtyPercentMax, guaranteedPercentMax } from './limits.ts';
import type { Mount } from './mounts/mount.ts';

/** By default the kernel lets this share of the memory be unwritten: of the machine, and of each cgroup of version 2. */
const kernelDirtyShare = 0.2;
const millionthsPerPercent = 10_000;
const hasCgroups2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
const mounts = new Set<Mount>();
const allCaches = '/sys/class/bdi';

/** False before Linux 6.2. */
export const hasStrictPageLimit =
  attempt(() => readdirSync(allCaches).some((device) => existsSync(join(allCaches, device, 'strict_limit')))) ?? false;

/**
 * Limits the unwritten pages of a volume, so that a stalled one leaves room for other writers, and a fast writer does
 * not run ahead of the copies. A strict limit needs a guaranteed share, or it shrinks to a few pages while the volume
 * is idle, and the next writes crawl.
 */
export class DirtyPages {
  readonly #machine: Machine;
  readonly #mount: Mount;
  #percents: { readonly least: number; readonly most: number } | undefined;

  constructor(machine: Machine, mount: Mount) {
    this.#machine = machine;
    this.#mount = mount;

    mount.signal.addEventListener('abort', () => mounts.delete(mount));
  }

  /** Throws if the mount has ended. */
  fitTo(tasks: readonly WorkloadTask[]): void {
    const memoryBytes = Math.min(totalmem(), ...tasks.flatMap((task) => this.#limitOf(task) ?? []));
    const folder = this.#mount.cacheSettings;
    mounts.add(this.#mount);

    const most = Math.min(dirtyPercentMax, Math.ceil((100 * dirtyBytesWanted) / (kernelDirtyShare * memoryBytes)));
    const least = Math.min(most, guaranteedPercentMax / mounts.size);
    if (most === this.#percents?.most && least === this.#percents.least) return;

    // The kernel refuses a maximum below the minimum.
    const set = (name: string, value: number): void => writeFileSync(join(folder, name), String(value));
    set('min_ratio', 0);
    set('max_ratio', most);

    if (hasStrictPageLimit) {
      set('min_ratio_fine', Math.floor(least * millionthsPerPercent));
      set('strict_limit', 1);
    }

    this.#percents = { least, most };
  }

  #limitOf(task: WorkloadTask): number | undefined {
    if (task.container !== undefined) return hasCgroups2 ? task.memoryLimitBytes : undefined;

    return task.kind === 'instance' && this.#machine.memoryGroups ? hardMemoryFactor * task.memoryBytes : undefined;
  }
}
