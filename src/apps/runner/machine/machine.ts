import { existsSync, lchownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellWord } from '../../../foundation/base/index.ts';
import type { Assignment, Isolation } from '../../hosting/index.ts';
import { installClientPackage } from './clientPackage.ts';
import { Confinement } from './confinement.ts';
import { Guard } from './guard.ts';
import { InstanceLog } from './instanceLog.ts';
import type { Places } from './isolation/jail.ts';
import { type Launch, Launcher } from './isolation/launcher.ts';
import { memoryShare } from './isolation/machineShares.ts';
import { type MemoryGroup, MemoryGroups } from './isolation/memoryGroups.ts';
import {
  handOver,
  makePrivate,
  privateDirectoryMode,
  privateFileMode,
  restrictAppsFolder,
  takeBack,
} from './isolation/permissions.ts';
import { logName } from './keptLogs.ts';
import { oomScoreOf } from './oomScore.ts';
import { PackageCaches } from './packageCaches.ts';
import { type Print, ProcessGroup, type StartOptions } from './processGroup.ts';
import { npmSettingsPath } from './registryPorts.ts';

/** The owner of a process or a folder: an application or a database, with the isolation that it permits. */
export type Owner = Pick<Assignment, 'app' | 'isolation' | 'localPorts'>;

export interface StartRequest
  extends Pick<StartOptions, 'env' | 'input' | 'terminal'>,
    Pick<Places, 'readOnly' | 'hasFixedPath' | 'kept' | 'mounts' | 'network'> {
  readonly release: string;
  /** From `makeHome`. */
  readonly home: string;
  /** It may change the release, gets the cache and the settings of npm, and runs at low priority. */
  readonly isBuilding?: boolean;
  /** Without one, all but the processes for data get a cgroup with the largest share of the machine. */
  readonly memoryGroup?: MemoryGroup | undefined;
  /** Root runs them first, in `release` and in a mount namespace that ends with the processes. */
  readonly mountCommands?: readonly string[];
  readonly oomScore?: number;
  readonly isNobody?: boolean;
  readonly ignoresModes?: boolean;
  /** It has a pass from `Confinement.takeOffline`. */
  readonly isOffline?: true | undefined;
  /** It serves a database or a folder, and ends after the instances. */
  readonly isForData?: boolean;
}

/**
 * A build needs these files to reach another registry: the peer's npm settings, and the certificate authorities that it
 * trusts.
 */
const authoritiesName = '.extra-ca.pem';
const registryFiles = [
  ['.npmrc', npmSettingsPath],
  [authoritiesName, process.env['NODE_EXTRA_CA_CERTS'] ?? ''],
] as const;

/** The services of this machine that instances use: folders, isolation and processes. */
export class Machine {
  /** Called when the state of an instance has changed. */
  readonly changed: () => void;
  readonly packageCaches: PackageCaches;
  /** Undefined if the peer has no delegated cgroup. */
  readonly memoryGroups = MemoryGroups.open();
  readonly confinement: Confinement;
  readonly #launcher: Launcher;
  readonly #guard: Guard;
  /** The value is true for the processes of databases and folders. */
  readonly #groups = new Map<ProcessGroup, boolean>();
  readonly #isSecured: boolean;
  /** The packages that all applications can read. */
  readonly provided: string;

  /** `data` is the peer's folder. `folder` is the one for instances, inside the folder for applications. */
  constructor(
    { data, folder, isSecured }: { readonly data: string; readonly folder: string; readonly isSecured: boolean },
    changed: () => void,
  ) {
    const apps = dirname(folder);
    restrictAppsFolder(apps);
    this.provided = installClientPackage(apps);
    this.packageCaches = new PackageCaches(apps);
    this.#launcher = new Launcher(data, apps);
    this.confinement = new Confinement(this.#launcher, isSecured, changed);
    this.#guard = new Guard(folder);
    this.changed = changed;
    this.#isSecured = isSecured;
  }

  /** Resolves when no process of a previous runner is left. */
  get isAlone(): Promise<void> {
    return this.#guard.isAlone;
  }

  logIn(folder: string): InstanceLog {
    return new InstanceLog(join(folder, logName));
  }

  /** Tells the operator how to enable jails on this machine. */
  get advice(): string {
    return this.#launcher.advice;
  }

  /** Returns the isolation of a task, for reports. */
  shownIsolation({ isolation }: Pick<Owner, 'isolation'>): Isolation {
    return isolation === 'any' ? this.#launcher.isolation : isolation;
  }

  uidOf(task: Owner): number | undefined {
    return this.#launcher.uidOf(task.app, this.shownIsolation(task));
  }

  /** Creates the folder `home` in `folder`, which only this task can reach. Returns its path. */
  makeHome(task: Owner, folder: string, isBuilding = false): string {
    const home = join(folder, 'home');
    const uid = this.uidOf(task);
    if (!existsSync(home)) {
      mkdirSync(home, { recursive: true, mode: privateDirectoryMode });
      const files = registryFiles.filter(([, source]) => isBuilding && existsSync(source));
      for (const [name, source] of files)
        writeFileSync(join(home, name), readFileSync(source), { mode: privateFileMode });
      if (uid !== undefined)
        for (const path of [...files.map(([name]) => join(home, name)), home]) lchownSync(path, uid, uid);
    }

    makePrivate(folder, uid);
    return home;
  }

  /** Lets a task write to a new folder while `change` runs. The parent folder must belong to the peer. */
  async lend<T>(task: Owner, folder: string, change: () => Promise<T>): Promise<T> {
    const uid = this.uidOf(task);
    if (uid !== undefined) await handOver(folder, uid);
    makePrivate(dirname(folder), uid);
    const result = await change();
    await takeBack(folder, uid);
    return result;
  }

  /** Returns a line for a shell that runs a command in a jail, as the root of containers. */
  jailLine(app: string, command: string, places: Places): string {
    const request = { app, command, isolation: 'container', env: {} } as const;
    const { words } = this.#launcher.launch({ ...request, places: { ...places, provided: this.provided } });

    return words.map(shellWord).join(' ');
  }

  /** Throws if a system with TLS cannot isolate the task, unless its application file allows that. */
  start(
    task: Owner & Pick<Assignment, 'command' | 'shell' | 'priority'>,
    request: StartRequest,
    print: Print,
  ): ProcessGroup {
    const { release, home, env, input, terminal, isBuilding, isNobody, readOnly = [], kept, mounts, network } = request;
    const { app, command, shell, priority } = task;
    const isolation = this.shownIsolation(task);
    if (isolation === 'none' && task.isolation !== 'none' && this.#isSecured)
      throw new Error(
        `this machine cannot keep it apart from its peer: ${this.#launcher.advice}, or write isolation: none in selfman.yaml`,
      );

    const packages = isBuilding ? this.packageCaches.folderOf(this.#cacheUidOf(task)) : undefined;
    const authorities = join(home, authoritiesName);

    // Builds on small servers count on their swap space.
    const share = request.memoryGroup || request.isForData ? undefined : this.memoryGroups?.create(memoryShare(), true);
    const { env: launchEnv, ...launch } = this.#launcher.launch({
      app,
      localPorts: task.localPorts,
      isolation,
      command,
      shell,
      terminal,
      memoryGroup: request.memoryGroup ?? share,
      oomScore: request.oomScore ?? oomScoreOf({ ...request, priority }),
      isNobody,
      ignoresModes: request.ignoresModes,
      isOffline: request.isOffline,
      places: {
        release,
        hasFixedPath: request.hasFixedPath,
        own: home,
        provided: this.provided,
        readOnly,
        kept,
        mounts,
        network,
        ...(packages && { packages }),
      },
      env: {
        ...(isolation === 'user' && { USER: app }),
        ...env,
        ...(terminal && { TERM: terminal.type }),
        ...(packages && { npm_config_cache: packages, npm_config_update_notifier: 'false' }),
        ...(isBuilding && existsSync(authorities) && { NODE_EXTRA_CA_CERTS: authorities }),
      },
    });

    const options = { cwd: release, env: launchEnv, input, terminal, canReopenOutput: !request.isForData };
    const group = this.spawn(afterMounts(launch, request), options, print, request.isForData);
    void group.isGone.then(() => share?.remove());
    if (isBuilding || request.isOffline) group.lowerPriority();
    if (packages !== undefined) void this.packageCaches.keepUntil(packages, group.isGone);
    return group;
  }

  /** JAIL-1: an installation as root must run no program that a jail has left in the shared cache. */
  #cacheUidOf(task: Owner): number | undefined {
    return task.isolation === 'none' && process.getuid?.() === 0 ? 0 : this.uidOf(task);
  }

  /** Starts processes that end with the runner. They are isolated only as far as `launch` does that. */
  spawn(launch: Launch, options: StartOptions, print: Print, isForData = false): ProcessGroup {
    const group = new ProcessGroup(launch, options, this.#guard, print);
    this.#groups.set(group, isForData);
    void group.isGone.then(() => this.#groups.delete(group));
    return group;
  }

  /** Stops the processes of instances and commands. Each has `graceMs` after SIGTERM. */
  async endInstances(graceMs: number): Promise<void> {
    await Promise.all([...this.#groups].map(([group, isForData]) => isForData || group.end(graceMs)));
  }

  /** Kills all processes that are left. */
  async endAll(): Promise<void> {
    await Promise.all([...this.#groups.keys()].map((group) => group.kill()));
  }
}

function afterMounts(launch: Launch, { mountCommands }: StartRequest): Launch {
  if (mountCommands === undefined) return launch;

  const script = [...mountCommands, 'exec "$@"'].join('\n');
  const shell = ['unshare', '--mount', '--propagation', 'slave', '/bin/sh', '-ec', script, 'sh'];
  return { ...launch, words: [...shell, ...launch.words] };
}
