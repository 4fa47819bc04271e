import { lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { ownersVariable } from '../../copier/index.ts';
import { containerUserNamespace } from './containerUsers.ts';
import { languageFolders, languageSettingsIn, sessionFolders } from './languageFiles.ts';
import { privateDirectoryMode } from './permissions.ts';
import type { VisibleTree } from './unprivilegedStart.ts';

/** A subfolder of a kept folder, and its place in the release. */
export interface KeptPart {
  readonly source: string;
  readonly target: string;
  /** `DEVICE:INODE` of the source. */
  readonly identity: string;
  /** A folder below `target` that holds other parts. A jail covers it. */
  readonly hidden?: string;
}

/** The path of a built release in a jail, during its build and on every peer. */
export const fixedReleasePath = '/selfman/app';

/** The folders that a command may read and write. */
export interface Places {
  /** The files of the release: read-only, unless it is being built. */
  readonly release: string;
  /** The jail shows the release at `fixedReleasePath`. */
  readonly hasFixedPath?: boolean | undefined;
  /** Its private folder for temporary files. */
  readonly own: string;
  /** The packages that the peer provides to all applications: read-only. */
  readonly provided?: string;
  /** For a build or an installation: the folder with downloaded packages. */
  readonly packages?: string;
  /** Further folders that it reads. */
  readonly readOnly?: readonly string[];
  /** A folder that outlives it, and its place in the release. */
  readonly kept?:
    | { readonly source: string; readonly target: string; readonly parts?: readonly KeptPart[] }
    | undefined;
  /** Further files and folders, with their paths in the jail. None lies in the release. */
  readonly mounts?: readonly { readonly source: string; readonly target: string }[] | undefined;
  /** For `containerJail`: the path of its network namespace; missing: it has no network. */
  readonly network?: string | undefined;
  /** The jail starts in a new process namespace, where `/proc` is still that of the runner. */
  readonly hasOtherProcessIds?: true;
}

/** The parts of `/etc` that programs need to find hosts, users, libraries, fonts and trusted certificates. */
const settings = [
  ...['resolv.conf', 'hosts', 'host.conf', 'gai.conf', 'nsswitch.conf', 'services', 'protocols', 'passwd', 'group'],
  ...['localtime', 'alternatives', 'ld.so.cache', 'os-release', 'mime.types', 'fonts'],
  ...['ssl/certs', 'ssl/cert.pem', 'ssl/ca-bundle.pem', 'ssl/openssl.cnf', 'ca-certificates', 'crypto-policies'],
  ...['pki/ca-trust', 'pki/java', 'pki/tls/certs', 'pki/tls/cert.pem', 'pki/tls/openssl.cnf'],
];
/** The folders of package managers in the cache. The cache itself stays outside, so no build can open it to others. */
const caches = ['_cacache', '_npx', 'pnpm', 'yarn'];

/**
 * Returns the arguments of `bwrap`. In the jail a program sees the system read-only, its release and its own folder, and
 * no other process. `etc`: the settings of the machine.
 */
export function jailArguments(places: Places, etc = '/etc', uid = 1000): readonly string[] {
  const user = ['--unshare-user', '--uid', `${uid}`, '--gid', `${uid}`];
  const view = [...languageArguments(places, etc), ...viewArguments(places, etc), ...kernelArguments()];

  return [...user, ...view, '--', ...partChecks(places)];
}

/** JAIL-2: the kernel admits user 0 to its settings without any capability, and `bwrap` does not cover them. */
function kernelArguments(): readonly string[] {
  if (process.getuid?.() !== 0) return [];

  // systemd mounts it at its first use, and that mount would be writable.
  const formats = '/proc/sys/fs/binfmt_misc';
  const cover = statsOf(formats) ? ['--tmpfs', formats, '--remount-ro', formats] : [];
  return ['--ro-bind', '/proc/sys', '/proc/sys', ...cover];
}

/** Returns the files of the machine that `bwrap` needs for its arguments. */
export function treesOfJail(bwrap: string, words: readonly string[]): readonly VisibleTree[] {
  const bound = words.flatMap((word, i): readonly VisibleTree[] => {
    if (!/^--(ro-)?bind/.test(word)) return [];

    const path = words[i + 1]!;
    if (word === '--bind') return [{ path, mapping: 'required' }];
    return [{ path, mapping: /^\/(usr|etc|proc)(\/|$)/.test(path) && isPublic(path) ? 'none' : 'optional' }];
  });

  // An installation with its own prefix has its own libraries.
  const tools = ['/proc', '/dev', bwrap, join(bwrap, '../../lib')];
  return [...bound, ...tools.map((path) => ({ path, mapping: 'none' as const }))];
}

function languageArguments({ packages }: Places, etc: string): readonly string[] {
  // The mode of a link says nothing about its target.
  const paths = languageSettingsIn(etc, packages !== undefined).filter((path) => !statsOf(path)?.isSymbolicLink());

  return [
    ...paths.flatMap(bindPublic),
    ...languageFolders.filter(isPublic).flatMap(bindReadOnly),
    ...sessionFolders.filter(statsOf).flatMap((path) => ['--tmpfs', path]),
  ];
}

/** A running application can replace a part by a link before `bwrap` mounts it. Then no command may start. */
function partChecks(places: Places): readonly string[] {
  const script = '[ "$(stat -c %d:%i "$0")" = "$1" ] || { echo "$0 was replaced" >&2; exit 1; }; shift; exec "$@"';
  const parts = places.kept?.parts ?? [];

  return parts.flatMap(({ target, identity }) => ['/bin/sh', '-c', script, shownPath(places, target), identity]);
}

/** Returns the path under which a command sees a file of the machine. */
function shownPath({ release, hasFixedPath }: Places, path: string): string {
  return hasFixedPath && `${path}/`.startsWith(`${release}/`) ? fixedReleasePath + path.slice(release.length) : path;
}

function releaseArguments(places: Places): readonly string[] {
  const { release, packages, provided, hasFixedPath } = places;
  const bound = [packages === undefined ? '--ro-bind' : '--bind', release, shownPath(places, release)];
  if (!hasFixedPath) return bound;

  // Node looks for packages in the folders around a program.
  const around = provided === undefined ? [] : ['--symlink', provided, join(fixedReleasePath, '../node_modules')];
  return [...bound, '--symlink', fixedReleasePath, release, ...around];
}

/**
 * Returns the start of a command line that runs in a jail as the root of containers. It can read and give away the files
 * of all their users, and has no rights on the host. `bwrap` maps only one user, so the namespace is entered afterwards.
 */
export function containerJail(bwrap: string, places: Places): readonly string[] {
  const { network, hasOtherProcessIds } = places;
  // `bwrap` looks its child up in `/proc`, which must therefore have the same process ids.
  const start = hasOtherProcessIds ? ['unshare', '--mount-proc', bwrap] : [bwrap];

  return [
    ...['/bin/sh', '-c', 'exec "$@" 9< "$0"', containerUserNamespace()],
    ...(network === undefined ? [...start, '--unshare-net'] : ['nsenter', `--net=${network}`, ...start]),
    ...['--setenv', ownersVariable, '1', ...openToAllUsers(viewArguments(places, '/etc'))],
    ...['--', 'nsenter', '--user=/proc/self/fd/9'],
  ];
}

/** `bwrap` makes `/tmp`, and the folders on the way to a mount, for its own user alone. */
function openToAllUsers(words: readonly string[]): readonly string[] {
  return words.flatMap((word, i) => {
    if (word === '--tmpfs') return ['--perms', '1777', word];

    const target = /^--(ro-)?bind/.test(word) ? words[i + 2]! : undefined;
    return target === undefined || dirname(target) === '/' ? word : ['--dir', dirname(target), word];
  });
}

function viewArguments(places: Places, etc: string): readonly string[] {
  const { release, own, provided, packages, readOnly = [], kept, mounts = [] } = places;
  const keptFolders = kept === undefined ? [] : [kept, ...(kept.parts ?? [])];
  const prefix = dirname(dirname(process.execPath));
  const node = prefix.startsWith('/usr') ? [] : ['bin', 'lib', 'include', 'ssl'].map((name) => join(prefix, name));

  // They may contain the token of a registry.
  const npmSettings = [join(etc, 'npmrc'), join(prefix, 'etc/npmrc')];
  return [
    ...['--unshare-pid', '--unshare-ipc', '--unshare-uts'],
    ...['--die-with-parent', '--proc', '/proc', '--dev', '/dev', '--tmpfs', '/tmp', '--ro-bind', '/usr', '/usr'],
    ...['bin', 'sbin', 'lib', 'lib64'].flatMap((name) => ['--symlink', `usr/${name}`, `/${name}`]),
    ...settings.flatMap((name) => bindPublic(join(etc, name))),
    // A mount such as `/var/tmp` would hide the folders of a peer whose data is below it, so they come later.
    ...mounts.flatMap(({ source, target }) => ['--bind', source, target]),
    ...[process.execPath, ...node, ...readOnly].filter((path) => !path.startsWith('/usr')).flatMap(bindReadOnly),
    ...(provided === undefined ? [] : bindReadOnly(provided)),
    ...(packages === undefined
      ? npmSettings.filter((path) => path.startsWith('/usr') && statsOf(path)?.isFile()).flatMap(hideFile)
      : [
          ...npmSettings.filter((path) => !path.startsWith('/usr') || !isPublic(path)).flatMap(bindReadOnly),
          ...bindCaches(packages),
        ]),
    ...releaseArguments(places),
    ...['--bind', own, own],
    ...keptFolders.flatMap(({ source, target }) => ['--bind', source, shownPath(places, target)]),
    ...(kept?.parts ?? []).flatMap(({ hidden }) =>
      hidden === undefined ? [] : ['--tmpfs', shownPath(places, hidden)],
    ),
    ...['--chdir', shownPath(places, release)],
  ];
}

/** Undefined if the path is missing, or the peer has no access. */
function statsOf(path: string): ReturnType<typeof lstatSync> {
  return attempt(() => lstatSync(path));
}

function bindReadOnly(path: string): readonly string[] {
  return ['--ro-bind-try', path, path];
}

function hideFile(path: string): readonly string[] {
  return ['--dev-bind', '/dev/null', path];
}

/** A jail may get the files of root as its own, so files that other users cannot read are omitted. */
function bindPublic(path: string): readonly string[] {
  return isPublic(path) ? [...bindReadOnly(path), ...hidePrivate(path)] : [];
}

function isPublic(path: string): boolean {
  return (Number(statsOf(path)?.mode ?? 0) & 0o004) !== 0;
}

function hidePrivate(path: string): readonly string[] {
  if (!statsOf(path)?.isDirectory()) return [];
  return readdirSync(path, { withFileTypes: true }).flatMap((entry) => {
    const inner = join(path, entry.name);
    if (entry.isSymbolicLink()) return [];
    if (isPublic(inner)) return hidePrivate(inner);
    return entry.isDirectory() ? ['--tmpfs', inner] : hideFile(inner);
  });
}

function bindCaches(packages: string): readonly string[] {
  return caches.flatMap((name) => {
    const path = join(packages, name);
    mkdirSync(path, { recursive: true, mode: privateDirectoryMode });
    return ['--bind', path, path];
  });
}

/** Returns advice for a jail that does not start. `error` is the output of `bwrap`, or undefined if that is missing. */
export function jailAdvice(error: string | undefined): string {
  if (error === undefined) return 'install bubblewrap';
  const quoted = `bubblewrap fails with "${error}"`;
  if (!/uid map|namespace|RTM_NEWADDR|Permission denied|not permitted/.test(error)) return `${quoted}. Fix that`;
  return (
    `${quoted}. Allow it to create user namespaces (on Ubuntu, selfman service --install loads an AppArmor profile ` +
    'for that) and restart the peer'
  );
}
