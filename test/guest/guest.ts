import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { shellWord } from '../../src/foundation/base/index.ts';
import { type Outcome, outcomeOf, pause, run } from '../e2e/processes.ts';
import { killProcessesIn } from '../testBed/namespaceProcesses.ts';
import { configure } from '../testBed/namespaceShell.ts';
import { commandMsMax, Terminal } from '../testBed/terminal.ts';
import { guestImage, kernelRoot } from './guestImage.ts';

/** The two ends of the only link of the guest. `setup.sh` has the first one too. */
export const guestAddress = '10.0.2.15';
export const hostAddress = '10.0.2.2';

const retryMs = 1_000;
const stepMsMax = 300_000;

/** Repeats a step until it succeeds, and throws its last error after the time. Each try costs the guest's only core. */
export async function retried<T>(step: () => Promise<T>, limitMs = stepMsMax): Promise<T> {
  const endMs = performance.now() + limitMs;

  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }

    await pause(retryMs);
  }
}

/**
 * A Debian server with systemd and cgroup v2. Its kernel is a process of this machine, in a network namespace without
 * an outside route.
 */
export class Guest {
  readonly folder = mkdtempSync(join(tmpdir(), 'selfman-guest-'));
  /** The files that the guest finds in `/mnt`, as they are at its first boot. */
  readonly shared = join(this.folder, 'shared');
  /** Runs commands beside the guest, at `hostAddress`. */
  readonly host: Terminal;
  readonly #ownsNamespace: boolean;
  readonly #memoryMegabytes: number;
  #kernel: ChildProcess | undefined;
  #bootCount = 0;

  /** `namespace`: an existing one for the other end of its link, such as the hub of a test bed. */
  constructor(memoryMegabytes = 2_560, namespace?: string) {
    this.host = new Terminal(namespace ?? basename(this.folder), join(this.folder, 'host'));
    this.#ownsNamespace = namespace === undefined;
    this.#memoryMegabytes = memoryMegabytes;
    mkdirSync(this.shared);
  }

  /** The output of the kernel and of systemd, of all boots. */
  get console(): string {
    return readFileSync(join(this.folder, 'console'), { encoding: 'utf8', flag: 'a+' });
  }

  /** Creates the disks and the network, and boots for the first time. */
  async start(image = guestImage): Promise<void> {
    const inFolder = (program: string, ...words: string[]) => run(program, words, commandMsMax, this.folder);

    await inFolder('cp', '--sparse=always', await image(), 'disk');
    await inFolder('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'key');
    await inFolder('mv', 'key.pub', this.shared);
    await inFolder('mke2fs', '-q', '-t', 'ext4', '-O', '^has_journal', '-d', this.shared, 'shared-disk', '2G');

    if (this.#ownsNamespace) await run('ip', ['netns', 'add', this.host.namespace]);
    configure(this.host.namespace, [
      'ip link set lo up',
      'ip tuntap add tap0 mode tap',
      `ip address add ${hostAddress}/24 dev tap0`,
      // The driver of the guest drops segments that are larger than its MTU.
      'ip link set tap0 gso_max_segs 1 up',
    ]);

    await this.powerOn();
  }

  /** Boots, and waits until the guest runs commands. */
  async powerOn(): Promise<void> {
    const options = [
      ...[`mem=${this.#memoryMegabytes}M`, 'seccomp=on', 'uml_dir=/tmp', 'ubd0=/run/disk', 'ubd1r=/run/shared-disk'],
      ...['root=/dev/ubda', 'rw'],
      // This kernel corrupts its memory when a process with an io_uring forks, as Node 24 does.
      'sysctl.kernel.io_uring_disabled=2',
      ...['vec0:transport=tap,ifname=tap0', 'con=null', 'con0=null,fd:1', 'fstab=no'],
    ];

    // The memory of the guest is a file. In a mount of its own, it ends with the kernel.
    const script = [
      'mount -t tmpfs -o size=100% tmpfs "$0/tmp"',
      'mount --bind . "$0/run"',
      'for name in dev proc; do mount --rbind /$name "$0/$name"; done',
      'TMPDIR=/tmp exec "$@"',
    ].join('\n');
    const root = await kernelRoot();
    const words = ['setpriv', '--pdeathsig', 'KILL', ...onOneCore(), 'chroot', root, '/usr/bin/linux.uml', ...options];
    const output = openSync(join(this.folder, 'console'), 'a');

    this.#bootCount++;
    this.#kernel = spawn('ip', ['netns', 'exec', this.host.namespace, 'sh', '-ec', script, root, ...words], {
      cwd: this.folder,
      detached: true,
      stdio: ['ignore', output, output],
    });

    await retried(() => this.run('true'));
  }

  /** Kills the kernel. Its page cache is lost, so the disk keeps only what the guest has written to it. */
  async powerOff(): Promise<void> {
    const running = this.#kernel;
    this.#kernel = undefined;
    if (running === undefined || running.exitCode !== null || running.signalCode !== null) return;

    process.kill(-running.pid!, 'SIGKILL');
    await once(running, 'exit');

    // Commands in progress would wait for their answers.
    await this.#ssh(['-O', 'exit', guestAddress]);
  }

  /** Runs lines of shell as root in `/root`, and returns their output. Throws if they fail. */
  async run(lines: string, input?: string): Promise<string> {
    const { code, out, errors } = await this.outcomeOf(lines, input);
    if (code !== 0) throw new Error(`In the guest, ${lines} ended with ${code}: ${out}${errors}`);

    return out;
  }

  outcomeOf(lines: string, input?: string): Promise<Outcome> {
    return this.#ssh([`root@${guestAddress}`, `set -e\n${lines}`], input);
  }

  /** Writes files below `/root`, and syncs them. */
  async writeFiles(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
    const writes = Object.entries(files).map(([name, text]) => `printf %s ${shellWord(text)} > ${name}; sync ${name}`);

    await this.run([`mkdir -p ${folder}`, `cd ${folder}`, ...writes, 'sync . ..'].join('\n'));
  }

  async remove(): Promise<void> {
    await this.powerOff();

    if (this.#ownsNamespace && this.#bootCount > 0) {
      await killProcessesIn(this.host.namespace);
      await run('ip', ['netns', 'delete', this.host.namespace]);
    }

    rmSync(this.folder, { recursive: true, force: true });
  }

  /** All commands of one boot share a connection, because a login takes seconds. */
  #ssh(words: readonly string[], input = ''): Promise<Outcome> {
    const settings = {
      IdentityFile: join(this.folder, 'key'),
      IdentitiesOnly: 'yes',
      BatchMode: 'yes',
      StrictHostKeyChecking: 'no',
      UserKnownHostsFile: '/dev/null',
      LogLevel: 'error',
      ConnectTimeout: 5,
      KexAlgorithms: 'curve25519-sha256',
      ControlMaster: 'auto',
      ControlPath: join(this.folder, `ssh-${this.#bootCount}`),
      ControlPersist: 'yes',
    };
    const options = Object.entries(settings).map(([name, value]) => `-o${name}=${value}`);

    return outcomeOf('ip', ['netns', 'exec', this.host.namespace, 'ssh', '-F', '/dev/null', ...options, ...words], {
      input,
      timeout: commandMsMax,
    });
  }
}

/** Each system call of the guest switches between two processes, which is several times faster on one core. */
function onOneCore(): readonly string[] {
  const last = /^Cpus_allowed_list:.*?(\d+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))![1]!;

  return ['taskset', '--cpu-list', last];
}
