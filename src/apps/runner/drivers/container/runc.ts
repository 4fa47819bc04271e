import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { attempt, shellWord } from '../../../../foundation/base/index.ts';
import { makePrivate, remove, type Terminal } from '../../machine/index.ts';
import type { WorkloadEntry } from '../../workload/index.ts';
import { cgroupMounts } from './cgroupMounts.ts';
import type { ContainerUser } from './imageFiles.ts';
import { pathOf, runTool } from './tools.ts';

interface ExecOptions extends Pick<WorkloadEntry, 'terminal'> {
  /** Missing: the user of the container. */
  readonly user?: ContainerUser | undefined;
}

export function newContainerId(): string {
  return `selfman-${randomBytes(8).toString('hex')}`;
}

function optionsFor({ uid, gid, additionalGids, home }: ContainerUser): readonly string[] {
  const groups = additionalGids.flatMap((id) => ['--additional-gids', String(id)]);

  return ['--user', `${uid}:${gid}`, ...groups, '--env', `HOME=${home}`];
}

/** The command lines of the container runtime. */
export class Runc {
  readonly #states: string;
  readonly environment = { PATH: ['/usr/sbin', '/usr/bin', '/sbin', '/bin'].join(delimiter) };

  /** `states`: the folder in which it keeps track of its containers. */
  constructor(states: string) {
    this.#states = states;
  }

  /**
   * Runs `commands`, and then the bundle in the working directory. CONT-7: `runc` is the first process of a namespace
   * that dies with the runner, so the kernel ends the container and its mounts.
   */
  wordsToRun(id: string, network: string, commands: readonly string[], terminal?: Terminal): readonly string[] {
    makePrivate(this.#states);
    const own = [...this.#words, 'run', id];
    const line = (terminal?.around(own) ?? own).map(shellWord).join(' ');
    // As the first process, `script` would inherit orphans, and take the exit code of one for that of its command.
    const run = terminal === undefined ? `exec ${line}` : `${line}; exit`;
    // With a stricter mask, the container could not read the limits in its cgroup.
    const script = ['umask 022', ...commands, ...cgroupMounts(), 'mount -n -t proc proc /proc', run];

    return [
      ...['setpriv', '--pdeathsig', 'KILL', pathOf('nsenter'), `--net=${network}`],
      ...['unshare', '--mount', '--propagation', 'slave', '--pid', '--kill-child'],
      ...['/bin/sh', '-ec', script.join('\n')],
    ];
  }

  /** `pid`: that of the first process of `wordsToRun`. */
  wordsToExecute(
    id: string,
    pid: number,
    words: readonly string[],
    { user, terminal }: ExecOptions = {},
  ): readonly string[] {
    const namespaces = { mount: 'mnt', net: 'net', pid: 'pid_for_children' };
    const options = Object.entries(namespaces).map(([option, name]) => `--${option}=/proc/${pid}/ns/${name}`);

    const ofProcess = [
      ...(user === undefined ? [] : optionsFor(user)),
      ...(terminal === undefined ? [] : ['--tty', '--env', `TERM=${terminal.type}`]),
    ];

    // With a log elsewhere, it prints an error as plain text.
    const runc = [...this.#words, '--log', '/dev/null'];
    const own = [pathOf('nsenter'), ...options, ...runc, 'exec', ...ofProcess, id, ...words];
    return terminal?.around(own) ?? own;
  }

  /** The containers that run, or whose cgroups are left because `runc` was killed. */
  get ids(): readonly string[] {
    return attempt(() => readdirSync(this.#states)) ?? [];
  }

  /** After a failure the next runner tries again. */
  async remove(id: string): Promise<void> {
    if (!this.ids.includes(id)) return;

    // A power loss may empty the state, which `runc` then cannot delete. The cgroups have ended with the machine.
    const state = attempt(() => statSync(join(this.#states, id, 'state.json')));
    if (state?.size === 0) return remove(join(this.#states, id));

    const script = [...cgroupMounts(), 'exec "$@"'].join('\n');
    const words = ['--mount', '/bin/sh', '-ec', script, 'sh', ...this.#words, 'delete', '--force', id];
    await runTool('unshare', words).catch(() => undefined);
  }

  get #words(): readonly string[] {
    return [pathOf('runc'), '--root', this.#states];
  }
}
