import { chmodSync, lchownSync, lstatSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { attempt, shellWord } from '../../../../foundation/base/index.ts';
import type { Container, DeployedPath, Mount } from '../../../hosting/index.ts';
import type { Filling } from '../../copier/index.ts';
import { installCopier } from '../../folders/index.ts';
import { containerRoot, type Machine, makePrivate, type Places, privateFileMode } from '../../machine/index.ts';
import { type ContainerUser, resolveIn } from './imageFiles.ts';
import type { UnpackedImage } from './images/unpackedImage.ts';
import { LayerMounts } from './layerMounts.ts';
import { withInfiniteLimits } from './processLimits.ts';
import type { RuntimeMount } from './runtimeSpec.ts';

/**
 * Root in a container cannot pass through the folder of the peer, so `runc` finds everything here. On the host it stays
 * empty: each container has its own mount namespace, whose mounts end with its processes (CONT-7).
 */
const stage = '/run/selfman-container';
/** The folder of a bundle within that of its instance. */
export const bundleName = 'container';
export const stagedRoot = `${stage}/rootfs`;
/** The files of the image alone, from which volumes are filled. */
const stagedImage = `${stage}/image`;
const stageCommands = [`mkdir -p ${stage}`, `mount -n -t tmpfs -o mode=755 stage ${stage}`];
/** Docker adds this link too. One that exists stays. A link in the place of `/etc` could lead to the host. */
const linkMountTable = `[ -L ${stagedRoot}/etc ] || {
  ln -sT /proc/mounts ${stagedRoot}/etc/mtab && chown -h ${containerRoot}:${containerRoot} ${stagedRoot}/etc/mtab
} 2> /dev/null || true`;

/** The ID of the first user on most machines. Many images expect it to own mounted folders. */
const usualUid = 1_000;

export interface MountSources {
  readonly release: string;
  /** For the copies of deployed files. */
  readonly home: string;
  /** The kept folder. Without it, volumes are left out. */
  readonly volumes: string | undefined;
  readonly user: ContainerUser;
  readonly capabilities: Container['capabilities'];
  expand(template: string): string;
}

/** The files of one container in a folder of the peer, and the commands that mount them. */
export class Bundle {
  readonly folder: string;
  readonly mounts: RuntimeMount[] = [];
  /** The work that must be done before the commands run. */
  readonly #fillings: Filling[] = [];
  readonly #commands: string[];
  /** Its volumes and deployed paths, with their places on the host. */
  readonly #places: { target: string; source: string; isFile: boolean; isReadOnly: boolean }[] = [];
  readonly #image: UnpackedImage;
  readonly #layers: LayerMounts;

  /** As with Docker, the writable layer outlasts a restart. */
  constructor(folder: string, image: UnpackedImage) {
    this.folder = folder;
    this.#image = image;

    makePrivate(folder);
    this.#layers = new LayerMounts(folder, image.layers);
    this.#commands = [
      `mkdir ${stagedRoot} ${stage}/sys`,
      this.#layers.writableAt(stagedRoot),
      linkMountTable,
      `mount -n -t sysfs -o nosuid,nodev,noexec sysfs ${stage}/sys`,
    ];

    // Programs such as `fastify start` listen on all addresses only if they find this file.
    const mark = join(this.#layers.upper, '.dockerenv');
    attempt(() => {
      writeFileSync(mark, '', { flag: 'wx' });
      lchownSync(mark, containerRoot, containerRoot);
      chmodSync(mark, 0o755);
    });

    const options = ['bind', 'ro', 'nosuid', 'nodev', 'noexec'];
    this.mounts.push({ destination: '/sys', type: 'bind', source: `${stage}/sys`, options });
  }

  /** Returns the commands that fill and make its mounts. Containers that share a folder fill it one at a time. */
  commandsFor(machine: Machine, app: string, places: Pick<Places, 'release' | 'own' | 'kept'>): readonly string[] {
    if (this.#fillings.length === 0) return [...stageCommands, ...this.#commands];

    const program = [
      process.execPath,
      join(installCopier(machine.provided), 'volumes/main.js'),
      JSON.stringify([...this.#fillings, ...this.#mountPoints]),
    ];
    const command = ['flock', places.kept?.target ?? places.own, ...program].map(shellWord).join(' ');

    const line = machine.jailLine(app, command, { ...places, readOnly: [stagedImage], hasOtherProcessIds: true });
    const filling = [`mkdir ${stagedImage}`, this.#layers.readOnlyAt(stagedImage), `${line} < /dev/null`];

    return [...stageCommands, ...filling, ...this.#commands];
  }

  /** The runtime cannot create a mount point within a read-only mount. */
  get #mountPoints(): readonly Filling[] {
    return this.mounts.flatMap(({ destination, type }): Filling[] => {
      const outers = this.#places.filter(({ target }) => destination.startsWith(`${target}/`));
      const [outer] = outers.sort((a, b) => b.target.length - a.target.length);
      const inner = this.#places.find(({ target }) => target === destination);
      if (!outer?.isReadOnly || (inner === undefined && type !== 'tmpfs')) return [];

      const target = join(outer.source, relative(outer.target, destination));
      return [{ kind: inner?.isFile ? 'file' : 'folder', target, owner: [0, 0] }];
    });
  }

  /** It holds secrets. */
  writeSpec(spec: object): void {
    writeFileSync(join(this.folder, 'config.json'), withInfiniteLimits(JSON.stringify(spec)), {
      mode: privateFileMode,
    });
  }

  /** Returns the path of the file on the host. */
  addText(target: string, text: string, mode = 0o644, { uid, gid } = { uid: 0, gid: 0 }): string {
    const path = join(this.folder, `text${this.mounts.length}`);
    writeFileSync(path, text);
    lchownSync(path, containerRoot + uid, containerRoot + gid);
    chmodSync(path, mode & 0o777);

    this.addFile(path, target, false);
    return path;
  }

  /** No application may be able to replace the file. */
  addFile(source: string, target: string, isReadOnly: boolean): void {
    const staged = this.#stage(target);
    this.#commands.push(`: > ${staged}`, `mount -n ${bindOption(isReadOnly)} ${shellWord(source)} ${staged}`);
  }

  /** No application may be able to replace the folder. Only the commands touch it, so its disk may hang. */
  addFixedFolder(source: string, target: string, isReadOnly: boolean): void {
    const staged = this.#stage(target);
    this.#commands.push(`mkdir ${staged}`, `mount -n ${bindOption(isReadOnly)} ${shellWord(source)} ${staged}`);
  }

  add(mount: Mount, sources: MountSources): void {
    const { target } = mount;

    switch (mount.kind) {
      case 'text':
        this.addText(target, sources.expand(mount.text), mount.mode, sources.user);
        return;
      case 'tmpfs': {
        const options = ['nosuid', 'noexec', ...mount.options, 'nodev'];
        this.mounts.push({ destination: target, type: 'tmpfs', source: 'tmpfs', options });
        return;
      }
      case 'deployed':
        return this.#addDeployed(mount, sources);
      case 'volume':
        return this.#addVolume(mount, sources);
    }
  }

  #addDeployed({ target, deployed, isReadOnly }: Mount & { kind: 'deployed' }, sources: MountSources): void {
    const source = findDeployed(sources.release, deployed);
    const name = `mount${this.mounts.length}`;
    const copy = join(sources.home, name);
    this.#fillings.push({ kind: 'copy', source, target: copy, owner: ownerFor(sources) });

    const isFile = !lstatSync(source).isDirectory();
    this.#places.push({ target, source: copy, isFile, isReadOnly });

    if (isFile) this.addFile(copy, target, isReadOnly);
    else this.#addFolder(sources.home, name, target, isReadOnly);
  }

  #addVolume(mount: Mount & { kind: 'volume' }, sources: MountSources): void {
    const { volumes, release, user } = sources;
    if (volumes === undefined) return;

    const { name, deployed, skipsImage } = mount;
    const target = join(volumes, name);
    if (deployed !== undefined) {
      this.#fillings.push({
        kind: 'follow',
        source: findDeployed(release, deployed),
        target,
        owner: ownerFor(sources),
      });
    } else {
      const source = skipsImage ? undefined : this.#findInImage(mount.target);
      this.#fillings.push({
        kind: 'begin',
        source,
        target,
        owner: skipsImage ? ownerFor(sources) : [user.uid, user.gid],
      });
    }

    const { part, isReadOnly } = mount;
    const path = join(name, part?.path ?? '');
    const isFile = part?.isFile ?? false;
    if (part !== undefined)
      this.#fillings.push({ kind: isFile ? 'file' : 'folder', target: join(volumes, path), owner: ownerFor(sources) });
    this.#places.push({ target: mount.target, source: join(volumes, path), isFile, isReadOnly });

    if (isFile) this.#addKeptFile(volumes, path, mount.target, isReadOnly);
    else this.#addFolder(volumes, path, mount.target, isReadOnly);
  }

  /** Returns the path at which a filling sees a file of the image. */
  #findInImage(path: string): string | undefined {
    const { rootfs } = this.#image;
    const found = resolveIn(rootfs, path);

    return found && join(stagedImage, relative(rootfs, found));
  }

  /** A link in the place of the folder could lead to the host. So the shell enters it, checks it, and mounts what it holds. */
  #addFolder(parent: string, name: string, target: string, isReadOnly: boolean): void {
    const staged = this.#stage(target);
    const source = shellWord(join(realpathSync(parent), name));
    const mount = `cd -P ${source} && [ "$(pwd -P)" = ${source} ] && mount -n --no-canonicalize ${bindOption(isReadOnly)} . ${staged}`;

    this.#commands.push(`mkdir ${staged}`, `(${mount}) || exit 1`);
  }

  /** The same for a file. The mount follows a link, so its result must be the very entry of the checked folder. */
  #addKeptFile(parent: string, path: string, target: string, isReadOnly: boolean): void {
    const staged = this.#stage(target);
    const folder = shellWord(join(realpathSync(parent), dirname(path)));
    const file = shellWord(`./${basename(path)}`);
    const steps = [
      `cd -P ${folder}`,
      `[ "$(pwd -P)" = ${folder} ]`,
      `mount -n --no-canonicalize ${bindOption(isReadOnly)} ${file} ${staged}`,
      `[ -f ${staged} ]`,
      `[ "$(stat -c %d:%i ${staged})" = "$(stat -c %d:%i ${file})" ]`,
    ];
    const problem = shellWord(`Error: ${path} is no plain file any more. Replace it with selfman files put`);

    this.#commands.push(`: > ${staged}`, `(${steps.join(' && ')}) || { echo ${problem} >&2; exit 1; }`);
  }

  #stage(destination: string): string {
    const source = `${stage}/${this.mounts.length}`;
    this.mounts.push({ destination, type: 'bind', source, options: ['bind'] });

    return source;
  }
}

/** Within a user namespace the flags of a mount are locked, so they are set before `runc` starts. */
function bindOption(isReadOnly: boolean): string {
  return isReadOnly ? '-o bind,ro' : '--bind';
}

function findDeployed(release: string, { path }: DeployedPath): string {
  const found = resolveIn(release, path);
  if (found === undefined) throw new Error(`its release has no ${path}`);

  return found;
}

/** An image that starts as root often drops to the usual user. Root writes that user's files only with a capability. */
function ownerFor({ user: { uid, gid }, capabilities }: MountSources): Filling['owner'] {
  const ignoresModes = uid === 0 && (capabilities?.includes('DAC_OVERRIDE') ?? true);

  return ignoresModes ? [usualUid, usualUid] : [uid, gid];
}
