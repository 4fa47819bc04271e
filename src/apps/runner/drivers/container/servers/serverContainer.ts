import { chmodSync, closeSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { constants } from 'node:os';
import { join } from 'node:path';
import { type Container, isInitMount, type Mount } from '../../../../hosting/index.ts';
import type { DataContext } from '../../../data/index.ts';
import { containerRoot, type Print, type ProcessGroup } from '../../../machine/index.ts';
import { type ImageRun, type ServerImage, withScratchFolder } from '../../../postgres/index.ts';
import type { Variables } from '../../../workload/index.ts';
import { Bundle, stagedRoot } from '../bundle.ts';
import { imageVariables } from '../containerProcess.ts';
import { type ContainerUser, userIn } from '../imageFiles.ts';
import type { UnpackedImage } from '../images/unpackedImage.ts';
import { PrivateNetwork, resolverSettings } from '../network/privateNetwork.ts';
import { newContainerId, type Runc } from '../runc.ts';
import { runtimeSpecOf } from '../runtimeSpec.ts';

export interface ServerHost extends Pick<DataContext, 'machine' | 'stores'> {
  readonly runc: Runc;
  /** The digests of the containers that run, by their ids. */
  readonly running: Map<string, string>;
}

/** The service of a database. */
export interface ServerDefinition {
  readonly key: string;
  readonly app: string;
  readonly service: string;
  readonly settings: Container;
  readonly variables: Variables;
  readonly secretValues: ServerImage['secretValues'];
  readonly memoryLimitBytes?: number | undefined;
  /** Returns the folder of its release; missing if it has no mounts. */
  readonly openRelease?: () => Promise<string>;
}

/** The entry point changes to this user if it starts as root. */
const defaultOwner = 'postgres';

/** Runs each program of a database in a new container. It is on no switch, so only its gate reaches it. */
export class ServerContainer implements ServerImage {
  readonly key: string;
  readonly build: ServerImage['build'];
  readonly uid: number;
  readonly variables: ServerImage['variables'];
  readonly secretValues: ServerImage['secretValues'];
  readonly command: readonly string[];
  readonly #host: ServerHost;
  readonly #definition: ServerDefinition;
  readonly #image: UnpackedImage;
  readonly #firstUser: ContainerUser;
  readonly #owner: ContainerUser;

  /** Throws if the image lacks its user. */
  constructor(host: ServerHost, definition: ServerDefinition, image: UnpackedImage) {
    const { key, settings, variables } = definition;
    const { rootfs, config } = image;
    this.#host = host;
    this.#definition = definition;
    this.#image = image;

    this.#firstUser = userIn(rootfs, settings.user ?? config.User ?? '', settings.extraGroups);
    this.#owner = this.#firstUser.uid === 0 ? userIn(rootfs, defaultOwner) : this.#firstUser;

    this.key = key;
    this.build = settings.image!.postgres;
    this.uid = containerRoot + this.#owner.uid;
    this.variables = { ...imageVariables(config), ...variables.environment };
    this.secretValues = definition.secretValues;
    this.command = settings.command?.length ? settings.command.map(variables.expand) : (config.Cmd ?? []);
  }

  start(run: ImageRun, print: Print): Promise<ProcessGroup> {
    return new Promise((resolve, reject) => {
      withScratchFolder(this.#host, ({ base }) => this.#runIn(base, run, print, resolve)).catch(reject);
    });
  }

  /** Resolves when nothing is left of the container. */
  async #runIn(folder: string, run: ImageRun, print: Print, onStart: (group: ProcessGroup) => void): Promise<void> {
    const { machine, runc, running } = this.#host;
    const id = newContainerId();
    const bundle = new Bundle(join(folder, 'container'), this.#image);
    const network = new PrivateNetwork();
    const ended = new AbortController();
    running.set(id, this.#definition.settings.image!.digest);

    try {
      await network.open(run.reachesOutside === true && !this.#definition.settings.isInternal);
      if (run.socket !== undefined) addSocket(bundle, run.socket, ended.signal);

      const commands = await this.#addMounts(bundle, folder, run);
      bundle.writeSpec(this.#specOf(id, bundle, run));

      const words = runc.wordsToRun(id, network.path, commands);
      const launch = { words, uid: undefined, isJailed: true, stopSignal: constants.signals.SIGINT };
      const group = machine.spawn(launch, { cwd: bundle.folder, env: runc.environment, input: run.input }, print, true);

      onStart(group);
      await group.isGone;
    } finally {
      ended.abort();
      network.close();
      running.delete(id);
      await runc.remove(id);
    }
  }

  /** Returns the commands that make the mounts. */
  async #addMounts(bundle: Bundle, folder: string, { kind, folders }: ImageRun): Promise<readonly string[]> {
    const { machine } = this.#host;
    const { app, service, settings, variables, openRelease } = this.#definition;

    const hosts = Object.entries({ localhost: '127.0.0.1', [service]: '127.0.0.1', ...settings.extraHosts });
    bundle.addText('/etc/hosts', hosts.map(([name, address]) => `${address}\t${name}\n`).join(''));
    bundle.addText('/etc/resolv.conf', resolverSettings());
    for (const { source, target, isReadOnly = false } of folders) bundle.addFixedFolder(source, target, isReadOnly);

    // Some programs look their user up, and the file may have given only a number.
    const { uid, gid } = this.#owner;
    const hasOwnUsers = settings.mounts.some(({ target }) => target === '/etc/passwd');
    if (kind === 'tool' && !hasOwnUsers) bundle.addText('/etc/passwd', `${defaultOwner}:x:${uid}:${gid}::/:/bin/sh\n`);

    const mounts = settings.mounts.filter((mount) => isNeededBy(kind, mount));
    const home = machine.makeHome({ app, isolation: 'container' }, folder);
    const release = mounts.some((mount) => mount.kind === 'deployed') ? await openRelease!() : home;

    const { capabilities } = settings;
    const sources = { release, home, volumes: undefined, user: this.#owner, capabilities, expand: variables.expand };
    for (const mount of mounts) bundle.add(mount, sources);

    return bundle.commandsFor(machine, app, { release, own: home });
  }

  #specOf(id: string, { mounts }: Bundle, { kind, words, env }: ImageRun): object {
    const { service, settings, memoryLimitBytes } = this.#definition;
    const { config } = this.#image;
    const isServer = kind === 'creation' || kind === 'server';
    const user = isServer ? this.#firstUser : this.#owner;

    return runtimeSpecOf({
      id,
      settings,
      user,
      mounts,
      memoryLimitBytes,
      rootfs: stagedRoot,
      hostname: service,
      words: isServer ? [...(config.Entrypoint ?? []), ...words] : words,
      environment: { HOME: user.home, ...(isServer ? this.variables : imageVariables(config)), ...env },
      workingFolder: (isServer && (settings.workingFolder ?? config.WorkingDir)) || '/',
      isForData: true,
      hasOnlyPlainFiles: kind === 'backup',
    });
  }
}

function isNeededBy(kind: ImageRun['kind'], mount: Mount): boolean {
  return kind === 'creation' || (kind !== 'backup' && !isInitMount(mount));
}

/** The path of a socket has at most 107 bytes, so it goes through a descriptor. */
function addSocket(bundle: Bundle, { target, accept }: NonNullable<ImageRun['socket']>, signal: AbortSignal): void {
  const folder = openSync(bundle.folder, 'r');
  const server = createServer(accept).on('error', () => undefined);
  signal.addEventListener('abort', () => server.close(() => closeSync(folder)));

  server.listen(`/proc/self/fd/${folder}/socket`);
  chmodSync(join(bundle.folder, 'socket'), 0o666);
  bundle.addFile(join(bundle.folder, 'socket'), target, false);
}
