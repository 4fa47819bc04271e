import { existsSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeCgroup } from '../fixtures/cgroup.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';

const root = '/sys/fs/cgroup';
const ownCgroup = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];

/** `mount`: a network namespace has a new /sys, without cgroups. */
const version =
  ownCgroup === undefined
    ? { parent: root, limit: 'memory.max', events: 'memory.events', mount: `mount -t cgroup2 none ${root}` }
    : {
        parent: join(root, 'memory', ownCgroup),
        limit: 'memory.limit_in_bytes',
        events: 'memory.oom_control',
        mount: `mount -t tmpfs none ${root}; mkdir ${root}/memory; mount -t cgroup -o memory none ${root}/memory`,
      };

/** The memory of a machine, as a cgroup around its peer. It applies from the next start of the peer. */
export class LimitedMemory {
  readonly #folder: string;

  constructor(machine: Machine, megabytes: number) {
    this.#folder = join(version.parent, machine.namespace);
    if (ownCgroup === undefined) writeFileSync(join(root, 'cgroup.subtree_control'), '+memory');
    makeCgroup(this.#folder);
    this.resize(megabytes);

    const script = `#!/bin/sh -e\n${version.mount}\necho $$ > ${this.#folder}/cgroup.procs\nexec "$@"\n`;
    writeFiles(machine.home, { limited: script });
    machine.wrapper = './limited';
  }

  /** How many processes the kernel has killed for memory. */
  get kills(): number {
    return Number(/^oom_kill (\d+)/m.exec(readFileSync(join(this.#folder, version.events), 'utf8'))![1]);
  }

  resize(megabytes: number): void {
    writeFileSync(join(this.#folder, version.limit), String(megabytes * 2 ** 20));
  }

  /** The processes of the machine must have been killed. */
  async remove(): Promise<void> {
    await eventually(async () => existsSync(this.#folder) && rmdirSync(this.#folder));
  }
}
