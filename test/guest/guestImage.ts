import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { outcomeOf, run } from '../e2e/processes.ts';
import { barePackages, sharedCache } from '../testBed/bareDebian.ts';
import { aptOptions, cached, debianWith } from '../testBed/debianArchive.ts';

/** The kernel of Debian 12 panics on processors with AMX. This one is also faster, because it needs no `ptrace`. */
const kernelSuite = 'forky';
const buildMsMax = 1_800_000;
const diskSize = '12G';

const hostPackages = ['mmdebstrap', 'e2fsprogs', 'iproute2', 'openssh-client', 'gcc'];

/** A server, and the packages that the manual names for isolation, backups, containers, databases and volumes. */
const guestPackages = [
  ...['systemd', 'systemd-sysv', 'kmod', 'procps', 'openssh-server', 'ca-certificates', 'busybox-static'],
  ...['bubblewrap', 'restic', 'skopeo', 'umoci', 'buildah', 'runc', 'slirp4netns', 'catatonit', 'iproute2'],
  ...['postgresql', 'e2fsprogs', 'nftables'],
];

const preparation = `
ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/bin/npm
ln -s ../lib/node_modules/npm/bin/npx-cli.js /usr/bin/npx
echo SELFMAN_DATA=/var/lib/selfman >> /etc/environment
systemctl disable postgresql.service`;

/** Unpacks Debian's `user-mode-linux` with its libraries once, and returns the root folder in which it runs. */
export async function kernelRoot(): Promise<string> {
  await installHostPackages();

  return cached(sharedCache, 'kernel', [kernelSuite], async (_scratch, result) => {
    const options = ['--variant=extract', '--include=user-mode-linux,base-files', ...aptOptions()];
    const source = `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian ${kernelSuite} main`;

    await run('mmdebstrap', [...options, kernelSuite, result, source], buildMsMax);
  });
}

/** Builds the disk of a prepared server once, and returns its path. It has Debian, systemd and this Node, but no Selfman. */
export function guestImage(): Promise<string> {
  return diskWith(guestPackages, [process.version, preparation], async (root) => {
    await copyNode(root);
    await runIn(root, preparation);
  });
}

/** The same for a new server, which has only Debian and sshd. */
export function bareImage(): Promise<string> {
  return diskWith(barePackages);
}

/** `inputs`: all on which the result of `prepare` depends. */
async function diskWith(
  packages: readonly string[],
  inputs: readonly string[] = [],
  prepare?: (root: string) => Promise<void>,
): Promise<string> {
  const kernelModules = join(await kernelRoot(), 'usr/lib/uml/modules');
  const setup = readFileSync(join(import.meta.dirname, 'setup.sh'), 'utf8');
  const allInputs = [...packages, ...inputs, ...readdirSync(kernelModules), setup];

  return cached(sharedCache, 'disk', allInputs, async (scratch, result) => {
    const root = join(scratch, 'root');
    mkdirSync(root);

    await run('tar', ['xf', await debianWith(sharedCache, packages), '--numeric-owner', '-C', root], buildMsMax);
    await run('cp', ['-a', `${kernelModules}/.`, join(root, 'usr/lib/modules')], buildMsMax);
    await runIn(root, setup);
    await prepare?.(root);

    await run('mke2fs', ['-q', '-t', 'ext4', '-E', 'lazy_itable_init=0', '-d', root, result, diskSize], buildMsMax);
  });
}

async function runIn(root: string, script: string): Promise<void> {
  await run('unshare', ['--net', '--mount', 'chroot', root, 'sh', '-ec', script], buildMsMax);
}

async function installHostPackages(): Promise<void> {
  const missing = hostPackages.filter((name) => !readdirSync('/var/lib/dpkg/info').includes(`${name}.list`));
  if (missing.length === 0) return;

  const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600';
  const line = `${apt} update && ${apt} install -y --no-install-recommends ${missing.join(' ')}`;

  const { code, errors } = await outcomeOf('sh', ['-c', line], { timeout: buildMsMax });
  if (code !== 0) throw new Error(`The guest needs ${missing.join(', ')}. Run this as root:\n  ${line}\n${errors}`);
}

/** Copies Node and npm. */
async function copyNode(root: string): Promise<void> {
  const node = realpathSync(process.execPath);
  const npm = join(dirname(node), '../lib/node_modules/npm');
  if (!existsSync(npm)) throw new Error(`The guest gets npm from ${npm}, which is missing.`);

  mkdirSync(join(root, 'usr/lib/node_modules'), { recursive: true });

  await run('cp', [node, join(root, 'usr/bin/node')], buildMsMax);
  await run('cp', ['-a', npm, join(root, 'usr/lib/node_modules')], buildMsMax);
}
