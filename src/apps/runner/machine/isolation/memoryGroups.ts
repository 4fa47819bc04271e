import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { tasksMaxDefault } from '../limits.ts';
import { processes, readProcFile, withDescendants } from '../processTable.ts';
import { taskShare } from './machineShares.ts';
import { ownCgroup, peerLeafName } from './ownCgroup.ts';

const instancePrefix = 'selfman-instance-';

/** A cgroup that limits the memory, the processes and the threads of one instance. */
export class MemoryGroup {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** A process joins by writing its ID to this file. */
  get processesFile(): string {
    return join(this.#path, 'cgroup.procs');
  }

  /** Whether the kernel has killed a process at the limit. `oom_kill` alone also counts a machine without memory. */
  get wasExceeded(): boolean {
    const events = attempt(() => readFileSync(join(this.#path, 'memory.events'), 'utf8')) ?? '';
    return /^oom [1-9]/m.test(events) && /^oom_kill [1-9]/m.test(events);
  }

  /** A cgroup that still has processes stays until the next runner starts. */
  remove(): void {
    attempt(() => rmdirSync(this.#path));
  }
}

/** The cgroups (version 2) for instances, below that of the peer. */
export class MemoryGroups {
  readonly #path: string;
  /** Raspberry Pi OS boots without that controller. Threads are limited all the same. */
  readonly #limitsMemory: boolean;

  private constructor(path: string, limitsMemory: boolean) {
    this.#path = path;
    this.#limitsMemory = limitsMemory;
  }

  /**
   * Returns undefined unless the peer has a cgroup to itself that it may change, as systemd's `Delegate=yes` gives it.
   * A cgroup with limits below it cannot hold processes, so those of the peer move into a leaf. Without a cgroup the
   * runner measures memory itself, so a refusal is no error.
   */
  static open(path = ownCgroup()): MemoryGroups | undefined {
    if (path === undefined) return undefined;

    const read = (name: string): string => readFileSync(join(path, name), 'utf8').trim();
    return attempt(() => {
      const members = read('cgroup.procs').split('\n').filter(Boolean);
      const given = read('cgroup.controllers').split(' ');
      const controllers = ['memory', 'pids'].filter((name) => given.includes(name));
      if (controllers.length === 0 || !members.every(isOfPeer())) return undefined;

      const limitsMemory = controllers.includes('memory');
      mkdirSync(join(path, peerLeafName), { recursive: true });
      for (const pid of members) writeFileSync(join(path, peerLeafName, 'cgroup.procs'), pid);
      writeFileSync(join(path, 'cgroup.subtree_control'), controllers.map((name) => `+${name}`).join(' '));

      // `process.constrainedMemory()` reads the leaf.
      if (limitsMemory) writeFileSync(join(path, peerLeafName, 'memory.max'), read('memory.max'));
      for (const name of readdirSync(path))
        if (name.startsWith(instancePrefix)) new MemoryGroup(join(path, name)).remove();
      return new MemoryGroups(path, limitsMemory);
    });
  }

  /** Returns undefined if the kernel refuses. `maySwap`: it can go beyond the limit into the swap space. */
  create(limitBytes: number, maySwap = false): MemoryGroup | undefined {
    const path = join(this.#path, instancePrefix + randomBytes(8).toString('hex'));
    return attempt(() => {
      mkdirSync(path);
      if (this.#limitsMemory) limitMemory(path, limitBytes, maySwap);
      // Missing if the peer was not given that controller.
      attempt(() => writeFileSync(join(path, 'pids.max'), String(Math.min(tasksMaxDefault, taskShare()))));

      return new MemoryGroup(path);
    });
  }
}

function limitMemory(path: string, limitBytes: number, maySwap: boolean): void {
  writeFileSync(join(path, 'memory.max'), String(Math.round(limitBytes)));
  writeFileSync(join(path, 'memory.oom.group'), '1');
  // Missing on machines without swap.
  if (!maySwap) attempt(() => writeFileSync(join(path, 'memory.swap.max'), '0'));
}

/** The peer is the parent of the runner. After an upgrade it has a launcher, which its initial environment shows. */
function isOfPeer(): (pid: string) => boolean {
  const all = processes();
  const hasLauncher = /(^|\0)SELFMAN_LAUNCH=/.test(readProcFile(process.ppid, 'environ'));
  const root = hasLauncher ? all.find(({ pid }) => pid === process.ppid)?.parent : process.ppid;

  const own = withDescendants(all, ({ pid }) => pid === root);
  return (member) => own.some(({ pid }) => String(pid) === member);
}
