import type { Assignment, Container } from '../../hosting/index.ts';
import type { Owner } from '../machine/index.ts';

/** The packed files of a release on this machine, and the owner for which they are installed. */
export interface PackedRelease extends Owner, Pick<Assignment, 'files' | 'filesMs'> {
  /** The path of the packed files. */
  readonly archive: string;
  /** The opened values that the installation of its packages gets as variables. */
  readonly buildSecrets?: Readonly<Record<string, string>> | undefined;
}

interface ReleaseTask extends PackedRelease, Pick<Assignment, 'id' | 'release' | 'memoryBytes' | 'privilege'> {}

/** A task that starts a process or a container. */
interface RunnableTask
  extends ReleaseTask,
    Pick<Assignment, 'command' | 'shell' | 'stopMs' | 'container' | 'memoryLimitBytes' | 'priority'>,
    Pick<Assignment, 'environment' | 'references' | 'uses' | 'hasCopiedData' | 'isOffline'> {
  /** The opened values. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Addresses of stores, by the names of their services. */
  readonly stores: Readonly<Record<string, string>>;
  /** Missing if it keeps no files. */
  readonly storage?: StorageRequest | undefined;
}

/** The files of a task that outlive it. */
export interface StorageRequest extends Pick<Assignment, 'keepList'> {
  /** The name of the data, `APP.SERVICE`. Several services may share it. */
  readonly name: string;
  /** The place of the files in the release. */
  readonly keep: string;
}

/** An instance of a service. It has health checks, and is restarted. */
export interface InstanceTask
  extends RunnableTask,
    Pick<Assignment, 'service' | 'path' | 'protocol' | 'isOnce' | 'isStep' | 'reasonToWait' | 'mayFail'>,
    Pick<Assignment, 'check' | 'checkRules' | 'startMs' | 'firstStartMs' | 'awaitedPorts' | 'hasData' | 'standing'>,
    Pick<Assignment, 'migrationMsMax' | 'layer'> {
  readonly kind: 'instance';
}

/** An instance of a static site. The runner serves its files itself. */
export interface SiteTask extends ReleaseTask, Pick<Assignment, 'service' | 'path' | 'folder' | 'fallback'> {
  readonly kind: 'site';
}

/** A job, the preparation of a release, or a command of an operator. It runs once. */
export interface CommandTask extends RunnableTask, Pick<Assignment, 'entryWords'> {
  readonly kind: 'command';
}

/** A command that turns a project into the files of a release. */
export interface BuildTask extends Pick<Assignment, 'app' | 'id' | 'command' | 'localPorts'> {
  readonly kind: 'build';
  /** The unpacked project, which the command may change. */
  readonly folder: string;
  /** The opened values that it gets as variables. */
  readonly secrets: Readonly<Record<string, string>>;
  /** It runs `ssh`, which refuses a user without an entry in `/etc/passwd`. */
  readonly needsKnownUser?: true;
}

/** A command of an operator in a running instance. */
export interface ExecTask extends Pick<Assignment, 'app' | 'id'> {
  readonly kind: 'exec';
  /** The id of the instance. */
  readonly instance: string;
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** `USER[:GROUP]` in a container; missing: the user of the instance. */
  readonly user?: string | undefined;
}

/** The work that a peer gives to its own runner. No other peer sees it, so a change needs no feature level. */
export type Task = InstanceTask | SiteTask | CommandTask | BuildTask | ExecTask;

/** A task that the manager places on this peer. */
export type PlacedTask = Exclude<Task, BuildTask | ExecTask>;
/** A task whose output goes to a waiting client. */
export type ClientTask = CommandTask | BuildTask | ExecTask;
/** A task that a driver starts. */
export type WorkloadTask = InstanceTask | CommandTask;
export type ContainerTask = WorkloadTask & { readonly container: Container };

export function isContainerTask(task: Task): task is ContainerTask {
  return (task.kind === 'instance' || task.kind === 'command') && task.container !== undefined;
}

/** Returns the service of an instance; undefined for a command. */
export function serviceOf(task: PlacedTask): string | undefined {
  return task.kind === 'command' ? undefined : task.service;
}

/** A worker has no health check, and serves no requests. */
export function servesRequests(task: PlacedTask): boolean {
  return task.kind === 'site' || (task.kind === 'instance' && task.check !== '');
}
