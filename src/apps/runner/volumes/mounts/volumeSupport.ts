import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { fuseOptions, sectorBytes } from '../../blocks/index.ts';
import { findProgram, probeMsMax } from '../../machine/index.ts';
import { probePauseMs } from '../limits.ts';
import { refusesPointArea } from './largeFiles.ts';
import { environmentWith } from './shell.ts';
import { isKnownArchitecture } from './systemCalls.ts';

/** The programs that volumes use, by their Debian packages. */
const programs = {
  e2fsprogs: ['mke2fs', 'e2fsck', 'e2label', 'resize2fs'],
  mount: ['mount', 'losetup'],
  'util-linux': ['unshare', 'nsenter', 'setsid', 'flock', 'fallocate', 'fstrim'],
  'perl-base': ['perl'],
  tar: ['tar'],
};

/** Runs in a mount namespace of its own. Before each step it prints what a failure would mean. */
const probeScript = `
echo 'has its data on a file system without direct I/O or holes, or on a full one'
exec 5<> "$folder/.probe-$$"
rm "$folder/.probe-$$"
dd if=/dev/zero of=/proc/self/fd/5 bs=${sectorBytes} count=1 oflag=direct
fallocate --punch-hole --length ${sectorBytes} /proc/self/fd/5

echo 'cannot use /dev/fuse'
mount --no-mtab -t tmpfs probe /run
cd /run
: > file
[ -c /dev/fuse ]
mount --internal-only --no-mtab --no-canonicalize -t fuse -o ${fuseOptions} probe /run/file 3<> /dev/fuse

echo 'cannot mount ext4 on a loop device'
mkdir point
mke2fs -qF -t ext4 -O ^has_journal image 1M >&2
mount --no-mtab -o loop image point

echo 'cannot write to /sys'
[ -w /sys/fs/ext4 ]`;

/** Finds out whether this machine can mount volumes, by mounting. */
export class VolumeSupport {
  readonly #folder: string;
  #first: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Why it cannot, as a predicate; undefined if it can. */
  obstacle: string | undefined;
  refusesPoints = false;

  /** `folder`: one of the peer, on the disk for the copies. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Resolves when `obstacle` is known. A machine with one is probed again from time to time. */
  probe(): Promise<void> {
    this.#first ??= this.update();
    return this.#first;
  }

  async update(): Promise<void> {
    this.obstacle = await findObstacle(this.#folder);
    this.refusesPoints = this.obstacle === undefined && refusesPointArea(this.#folder);

    clearTimeout(this.#timer);
    if (this.obstacle !== undefined) this.#timer = setTimeout(() => void this.update(), probePauseMs).unref();
  }
}

async function findObstacle(folder: string): Promise<string | undefined> {
  if (process.env['SELFMAN_VOLUMES'] === 'off') return 'runs with SELFMAN_VOLUMES=off';
  if (process.platform !== 'linux' || !isKnownArchitecture) return 'is no Linux on x64, arm64 or riscv64';
  if (process.getuid?.() !== 0) return 'does not run as root';

  const env = environmentWith({ folder });
  const missing = Object.entries(programs).flatMap(([name, all]) =>
    all.every((program) => findProgram(program, [], env['PATH'])) ? [] : name,
  );
  if (missing.length > 0) return `lacks programs (apt install ${missing.join(' ')})`;

  return promisify(execFile)('unshare', ['--mount', '/bin/sh', '-euc', probeScript], { env, timeout: probeMsMax }).then(
    () => undefined,
    ({ stdout = '' }: { stdout?: string }) => stdout.trim().split('\n').at(-1) || 'may not mount file systems',
  );
}
