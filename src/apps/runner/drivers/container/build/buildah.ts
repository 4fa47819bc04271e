import { chmodSync, lchownSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellWord } from '../../../../../foundation/base/index.ts';
import { containerRoot, SecretMask } from '../../../machine/index.ts';
import { type ImageWork, jailHomeOf, startInJail, supervise } from '../images/imageWork.ts';
import { PrivateNetwork, resolverSettings } from '../network/privateNetwork.ts';
import { systemCallFilter } from '../systemCalls.ts';
import { filesOf } from '../tools.ts';
import type { BaseImages } from './baseImages.ts';
import { canPassAsVariable, proxyVariables } from './buildArguments.ts';
import { BuildOutput } from './buildOutput.ts';
import type { Variables } from './expansion.ts';
import { documentsContext } from './hereDocuments.ts';
import type { Translated } from './translation.ts';

export interface BuildahRequest {
  readonly dockerfile: Translated;
  readonly context: string;
  readonly given: Variables;
  readonly platform: string | undefined;
  readonly bases: BaseImages;
  /** From `BuildCache`. */
  readonly storage: string;
}

/** The place of `storage` in the jail. After a mount whose target begins like it, `buildah` deletes the wrong files. */
const cache = '/selfman-build-cache';
/** `buildah` changes the flags of these mounts, and the kernel locks those that the jail has made. */
const ownMounts = [
  'mount -t tmpfs tmpfs /sys',
  'mkdir /tmp/dev && mount -t tmpfs -o mode=755 tmpfs /tmp/dev',
  'mkdir /tmp/dev/pts /tmp/dev/shm && mount --bind /dev/pts /tmp/dev/pts && mount -t tmpfs tmpfs /tmp/dev/shm',
  'cp -P /dev/fd /dev/ptmx /dev/std* /tmp/dev',
  ...['full', 'null', 'random', 'tty', 'urandom', 'zero'].map(
    (name) => `: > /tmp/dev/${name} && mount --bind /dev/${name} /tmp/dev/${name}`,
  ),
  'mount --rbind /tmp/dev /dev',
];
const policyOption = '--signature-policy=policy.json';

/**
 * CONT-11: `buildah` itself runs in a jail with a private network, as the root of containers. So no instruction reaches
 * more than `RUN` does. Returns the folder of the image, in the format `dir:`.
 */
export async function runBuildah(work: ImageWork, request: BuildahRequest): Promise<string> {
  const passed = Object.fromEntries([...request.given].filter(([name]) => canPassAsVariable(name)));
  writeInputs(work.scratch, request.dockerfile, scriptOf(work, request, Object.keys(passed)));

  const { secrets } = request.dockerfile;
  const mask = new SecretMask(secrets.values);
  const secretVariables = Object.fromEntries(secrets.files.map((content, id) => [secretVariableOf(id), content]));

  const network = new PrivateNetwork();
  const output = new BuildOutput(work.say);
  const places = {
    network: network.path,
    readOnly: [...filesOf('buildah'), ...request.bases.blobFolders],
    mounts: [
      { source: request.storage, target: cache },
      { source: jailHomeOf(work), target: '/var/tmp' },
      { source: join(work.scratch, 'empty'), target: '/sys' },
      ...['resolv.conf', 'hosts', 'passwd'].map((name) => ({
        source: join(work.scratch, name),
        target: `/etc/${name}`,
      })),
    ],
    env: { ...proxyVariables(), ...passed, ...secretVariables },
  };

  try {
    await network.open();
    await supervise(work, (print) =>
      startInJail(work, 'exec unshare --mount /bin/sh -e build.sh 2>&1 9<&-', places, (chunk, isError) => {
        const masked = mask.add(chunk);
        output.add(masked);
        return print(masked, isError);
      }),
    );
  } finally {
    network.close();
    if (secrets.files.length > 0) await removeSecretCopies(work, request.storage);
  }

  return join(jailHomeOf(work), 'image');
}

function secretVariableOf(id: number): string {
  return `SELFMAN_SECRET_${id}`;
}

/**
 * BUILD-1: newer versions of `buildah` copy a secret to their temporary folder during a step, and leave it there if they
 * are killed. The build can write that folder, so it is cleaned in a jail too, also after a cancellation.
 */
function removeSecretCopies(work: ImageWork, storage: string): Promise<void> {
  const command = `for file in ${cache}/tmp/buildah*; do [ ! -f "$file" ] || rm -f "$file"; done`;
  const mounts = [{ source: storage, target: cache }];
  const { signal } = new AbortController();

  return supervise({ scratch: work.scratch, signal }, (print) => startInJail(work, command, { mounts }, print));
}

function scriptOf({ scratch }: ImageWork, request: BuildahRequest, argumentNames: readonly string[]): string {
  const storage = `--root=${cache}/layers --runroot=/tmp/run --storage-driver="$1"`;
  // A file of a base image may have an ID beyond those of containers. It then belongs to root.
  const owners = '--storage-opt="$1.ignore_chown_errors=true"';
  const buildah = `${shellWord(filesOf('buildah')[0])} --log-level=error ${storage} ${owners}`;
  const options = [
    ...[
      '--layers',
      '--force-rm',
      '--pull-never',
      '--format=docker',
      '--isolation=chroot',
      '--network=host',
      policyOption,
    ],
    `--security-opt=seccomp=${scratch}/seccomp.json`,
    ...(request.dockerfile.files.size === 0 ? [] : [`--build-context=${documentsContext}=${scratch}/documents`]),
    ...[`--file=${scratch}/Dockerfile`, '--iidfile=/tmp/id'],
    ...(request.platform === undefined ? [] : [`--platform=${request.platform}`]),
    // The values come from variables, because every user can read a command line.
    ...argumentNames.map((name) => `--build-arg=${name}`),
    ...request.dockerfile.secrets.files.map((_, id) => `--secret=id=${id},env=${secretVariableOf(id)}`),
  ];

  return [
    `export TMPDIR=${cache}/tmp XDG_RUNTIME_DIR=/tmp/run CONTAINERS_CONF="$PWD/containers.conf"`,
    // It must choose the folders and mount options of a user without rights on the host.
    'export _CONTAINERS_USERNS_CONFIGURED=done _CONTAINERS_ROOTLESS_UID=1',
    // Versions 1.39.1 to 1.39.3 lose their root folder after a pivot within the jail.
    'export BUILDAH_NOPIVOT=1',
    'mkdir -p -m 700 /tmp/run "$TMPDIR" home/lower home/upper home/work',
    ...ownMounts,
    // Kernels before 5.11, and some file systems, allow no overlay in a user namespace.
    'set -- overlay',
    'mount -t overlay -o userxattr,lowerdir=home/lower,upperdir=home/upper,workdir=home/work overlay home/lower 2> /dev/null || set -- vfs',
    ...request.bases.prepareImports(buildah),
    `${buildah} build --ulimit="nofile=$(ulimit -Hn):$(ulimit -Hn)" ${[...options, request.context].map(shellWord).join(' ')}`,
    `${buildah} push --quiet ${policyOption} --disable-compression=false "$(cat /tmp/id)" dir:home/image`,
  ].join('\n');
}

function writeInputs(scratch: string, { text, files }: Translated, script: string): void {
  const inputs = {
    Dockerfile: text,
    'build.sh': script,
    'resolv.conf': resolverSettings(),
    hosts: '127.0.0.1 localhost\n',
    // For each `RUN`, newer versions create a folder in the home of `_CONTAINERS_ROOTLESS_UID`.
    passwd: 'root:x:0:0::/tmp:/bin/sh\nbuilder:x:1:1::/tmp:/bin/sh\n',
    'containers.conf': settingsIn(scratch),
    'policy.json': JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }] }),
    'seccomp.json': JSON.stringify(systemCallFilter),
  };

  for (const name of ['empty', 'documents']) makeReadableFolder(join(scratch, name));
  symlinkSync('/bin/false', join(scratch, 'netavark'));
  for (const [name, content] of Object.entries(inputs)) writeReadable(join(scratch, name), content);
  for (const [path, content] of files) writeReadable(join(scratch, 'documents', path), content);
}

/** Newer versions refuse to start without the program of a network backend, although these builds never run it. */
function settingsIn(scratch: string): string {
  return `[containers]
default_ulimits = []
[network]
network_backend = "netavark"
[engine]
helper_binaries_dir = [${JSON.stringify(scratch)}]
`;
}

function writeReadable(path: string, text: string): void {
  makeReadableFolder(dirname(path));
  writeFileSync(path, text);
  chmodSync(path, 0o644);
  lchownSync(path, containerRoot, containerRoot);
}

function makeReadableFolder(path: string): void {
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o755);
}
