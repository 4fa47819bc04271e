import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../containers/projects.ts';
import { run } from '../e2e/processes.ts';
import { bareDebian } from './bareDebian.ts';
import { eventually } from './dataChecks.ts';
import { admitPort } from './firewall.ts';
import type { Machine } from './machine.ts';
import { commandMsMax } from './terminal.ts';

/**
 * A new Debian server at the place of a machine: a root folder of its own, in which systemd and sshd run. It shares the
 * kernel of this machine, and has neither loop devices nor controllers of cgroups.
 */
export class Server {
  readonly name: string;
  readonly address: string;
  readonly root: string;
  readonly #namespace: string;
  readonly #cgroup: string;
  #init: ChildProcess | undefined;

  constructor({ name, address, home, namespace }: Machine) {
    this.name = name;
    this.address = address;
    this.root = join(home, 'root');
    this.#namespace = namespace;
    this.#cgroup = join(ownCgroup(), namespace);
  }

  /** Creates the root folder, with further files, and boots. */
  async start(files: Readonly<Record<string, string>>): Promise<void> {
    mkdirSync(this.root);
    await run('tar', ['xf', await bareDebian(), '--numeric-owner', '-C', this.root], commandMsMax);

    writeFiles(this.root, {
      'etc/hostname': `${this.name}\n`,
      'etc/hosts': `127.0.0.1 localhost\n127.0.1.1 ${this.name}\n`,
      'etc/resolv.conf': 'nameserver 127.0.0.1\n',
      ...files,
    });

    admitPort(this.#namespace, 22);
    this.powerOn();
  }

  /** Returns before sshd listens. */
  powerOn(): void {
    mkdirSync(this.#cgroup);

    const namespaces = ['--cgroup', '--mount', '--pid', '--uts', '--ipc', '--kill-child'];
    const words = [
      ...['setpriv', '--pdeathsig', 'KILL', 'nsenter', `--net=/run/netns/${this.#namespace}`, 'unshare', ...namespaces],
      ...['sh', '-e', join(import.meta.dirname, 'bootServer.sh'), this.root],
    ];
    const script = 'echo $$ > "$0/cgroup.procs" && exec "$@"';

    this.#init = spawn('sh', ['-c', script, this.#cgroup, ...words], { stdio: ['ignore', 'ignore', 'inherit'] });
  }

  /** Kills all its processes. Unlike a real power loss, it keeps writes that are not synced. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    this.#init = undefined;
    if (init === undefined) return;

    if (init.kill('SIGKILL')) await once(init, 'exit');
    await eventually(() => run('find', [this.#cgroup, '-type', 'd', '-delete']));
  }

  has(path: string): boolean {
    return existsSync(join(this.root, path));
  }
}

/** Returns the folder of this process in the hierarchy of cgroup v2. */
function ownCgroup(): string {
  const mount = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))![1]!;

  return join(mount, /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))![1]!);
}
