import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { outcomeOf, run } from '../e2e/processes.ts';
import { aptOptions, cached, debianWith } from '../testBed/debianArchive.ts';

/** All checkouts share the image, because it takes minutes to build. */
const guestCache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'selfman/guest');

/** The kernel of Debian 12 panics on processors with AMX. This one is also faster, because it needs no `ptrace`. */
const kernelSuite = 'forky';
const buildMsMax = 1_800_000;
const diskSize = '12G';

const hostPackages = ['mmdebstrap', 'e2fsprogs', 'iproute2', 'openssh-client', 'gcc'];

/** A server, and the packages that the manual names for isolation, backups, containers, databases and volumes. */
const guestPackages = [
  ...['systemd', 'systemd-sysv', 'kmod', 'procps', 'openssh-server', 'ca-certificates', 'busybox-static'],
  ...['bubblewrap', 'restic', 'skopeo', 'umoci', 'buildah', 'runc', 'slirp4netns', 'catatonit', 'iproute2'],
  ...['postgresql', 'e2fsprogs'],
];

/** Unpacks Debian's `user-mode-linux` with its libraries once, and returns the root folder in which it runs. */
export async function kernelRoot(): Promise<string> {
  await installHostPackages();

  return cached(guestCache, 'kernel', [kernelSuite], async (_scratch, result) => {
    const options = ['--variant=extract', '--include=user-mode-linux,base-files', ...aptOptions()];
    const source = `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian ${kernelSuite} main`;

    await run('mmdebstrap', [...options, kernelSuite, result, source], buildMsMax);
  });
}

/** Builds the disk of a new server once, and returns its path. It has Debian, systemd and this Node, but no Selfman. */
export async function guestImage(): Promise<string> {
  const kernelModules = join(await kernelRoot(), 'usr/lib/uml/modules');
  const setup = join(import.meta.dirname, 'setup.sh');
  const inputs = [...guestPackages, process.version, ...readdirSync(kernelModules), readFileSync(setup, 'utf8')];

  return cached(guestCache, 'disk', inputs, async (scratch, result) => {
    const root = join(scratch, 'root');
    mkdirSync(root);

    await run('tar', ['xf', await debianWith(guestCache, guestPackages), '--numeric-owner', '-C', root], buildMsMax);
    await copyPrograms(root, kernelModules);

    cpSync(setup, join(root, 'tmp/setup.sh'));
    await run('unshare', ['--net', '--mount', 'chroot', root, 'sh', '-e', '/tmp/setup.sh'], buildMsMax);

    await run('mke2fs', ['-q', '-t', 'ext4', '-E', 'lazy_itable_init=0', '-d', root, result, diskSize], buildMsMax);
  });
}

async function installHostPackages(): Promise<void> {
  const missing = hostPackages.filter((name) => !readdirSync('/var/lib/dpkg/info').includes(`${name}.list`));
  if (missing.length === 0) return;

  const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600';
  const line = `${apt} update && ${apt} install -y --no-install-recommends ${missing.join(' ')}`;

  const { code, errors } = await outcomeOf('sh', ['-c', line], { timeout: buildMsMax });
  if (code !== 0) throw new Error(`The guest needs ${missing.join(', ')}. Run this as root:\n  ${line}\n${errors}`);
}

/** Copies Node, npm and the modules of the kernel. */
async function copyPrograms(root: string, kernelModules: string): Promise<void> {
  const node = realpathSync(process.execPath);
  const npm = join(dirname(node), '../lib/node_modules/npm');
  if (!existsSync(npm)) throw new Error(`The guest gets npm from ${npm}, which is missing.`);

  for (const folder of ['usr/lib/node_modules', 'usr/lib/modules']) mkdirSync(join(root, folder), { recursive: true });

  await run('cp', [node, join(root, 'usr/bin/node')], buildMsMax);
  await run('cp', ['-a', npm, join(root, 'usr/lib/node_modules')], buildMsMax);
  await run('cp', ['-a', `${kernelModules}/.`, join(root, 'usr/lib/modules')], buildMsMax);
}
