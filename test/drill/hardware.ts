import { existsSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeCgroup } from '../fixtures/cgroup.ts';
import { until } from '../fixtures/peers/processes.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { FreezableDisk } from './freezableDisk.ts';

const isCgroupV2 = existsSync('/sys/fs/cgroup/cgroup.controllers');
const cgroups = isCgroupV2
  ? { root: '/sys/fs/cgroup', quotaFile: 'cpu.max', noQuota: 'max' }
  : { root: '/sys/fs/cgroup/cpu', quotaFile: 'cpu.cfs_quota_us', noQuota: '-1' };

/** The disk and the processor of a machine. */
export class Hardware {
  readonly disk: FreezableDisk;
  readonly #namespace: string;
  readonly #cgroup: string;

  constructor({ home, namespace }: Machine) {
    this.disk = new FreezableDisk(join(home, 'a'));
    this.#namespace = namespace;
    this.#cgroup = join(cgroups.root, namespace);
  }

  /** Limits all processes of the machine together to a percentage of one core. */
  limitProcessor(percent: number): void {
    if (isCgroupV2) writeFileSync(join(cgroups.root, 'cgroup.subtree_control'), '+cpu');
    makeCgroup(this.#cgroup);

    for (const pid of processesIn(this.#namespace)) {
      try {
        writeFileSync(join(this.#cgroup, 'cgroup.procs'), String(pid));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }

    // The quota is in microseconds for each 100 ms.
    writeFileSync(join(this.#cgroup, cgroups.quotaFile), String(percent * 1_000));
  }

  /** Thaws the disk, and lifts the limit of the processor. */
  async repair(): Promise<void> {
    if (existsSync(this.#cgroup)) writeFileSync(join(this.#cgroup, cgroups.quotaFile), cgroups.noQuota);
    await this.disk.thaw();
  }

  /** The processes of the machine must have been killed. */
  async remove(): Promise<void> {
    this.disk.remove();
    if (existsSync(this.#cgroup)) await removeCgroup(this.#cgroup);
  }
}

/** A container that has started on a limited machine has its own cgroup below that of the limit. */
async function removeCgroup(path: string): Promise<void> {
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) await removeCgroup(join(path, entry.name));

  const isEmpty = async () => readFileSync(join(path, 'cgroup.procs'), 'utf8') === '' || undefined;
  await until(`the end of the processes in ${path}`, isEmpty);
  rmdirSync(path);
}
