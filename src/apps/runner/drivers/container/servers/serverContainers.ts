import { hash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { assert, attempt } from '../../../../../foundation/base/index.ts';
import { dataNameOf, type ImageSource, isInitMount, type PinnedImage } from '../../../../hosting/index.ts';
import { dataRetryMsMax, serverPollMs } from '../../../data/index.ts';
import {
  type ImageTrial,
  type ServedDatabase,
  type ServerImage,
  type ServerImages,
  tryImage,
  unfitImage,
} from '../../../postgres/index.ts';
import {
  type ContainerTask,
  type InstanceTask,
  isContainerTask,
  type PlacedTask,
  secretValuesOf,
} from '../../../workload/index.ts';
import { containerVariables } from '../containerProcess.ts';
import type { UnpackedImage } from '../images/unpackedImage.ts';
import { serverTaskMsMax } from '../limits.ts';
import { ServerContainer, type ServerHost } from './serverContainer.ts';

export interface ServerContainersInit extends Omit<ServerHost, 'running'> {
  openImage(digest: string): Promise<UnpackedImage>;
  openRelease(task: ContainerTask): Promise<string>;
}

/** The request to find out whether an image can run a managed database. */
export interface TrialJob {
  readonly kind: 'trial';
  readonly id: string;
  readonly app: string;
  readonly source: ImageSource;
  readonly pinned: PinnedImage;
  /** Empty: the command of the image. */
  readonly serverCommand: readonly string[];
}

type ServerTask = InstanceTask & ContainerTask;

interface Server {
  readonly key: string;
  task: ServerTask;
  /** `unused`: this machine has not needed its image so far. */
  image: 'unused' | 'opening' | 'open';
}

/** The containers that applications define for their databases. */
export class ServerContainers implements ServerImages {
  readonly #host: ServerHost & ServerContainersInit;
  /** By `placeOf`. */
  #servers = new Map<string, Server>();

  constructor(init: ServerContainersInit) {
    this.#host = { ...init, running: new Map() };
  }

  /** The images that this machine must keep. */
  get digests(): readonly string[] {
    const used = [...this.#servers.values()].filter(({ image }) => image !== 'unused');

    return [...used.map(({ task }) => task.container.image!.digest), ...this.#host.running.values()];
  }

  follow(tasks: readonly PlacedTask[]): void {
    const before = this.#servers;
    this.#servers = new Map();

    for (const task of tasks) {
      if (task.kind !== 'instance' || !isContainerTask(task)) continue;

      const name = placeOf({ name: dataNameOf(task.app, task.service), major: task.container.image!.postgres!.major });
      const key = keyOf(task);
      const known = before.get(name);
      this.#servers.set(name, known?.key === key ? Object.assign(known, { task }) : { key, task, image: 'unused' });
    }
  }

  async open(database: ServedDatabase, signal: AbortSignal): Promise<ServerImage> {
    const name = placeOf(database);
    const endMs = performance.now() + serverTaskMsMax;
    while (!this.#servers.has(name)) {
      if (performance.now() > endMs)
        throw new Error(
          `no kept release has an image of PostgreSQL ${database.major}, or this peer lacks its files or secrets`,
        );
      await pause(serverPollMs, undefined, { signal });
    }

    return this.#open(this.#servers.get(name)!);
  }

  hasSuccessor(database: ServedDatabase, { key }: ServerImage): boolean {
    const server = this.#servers.get(placeOf(database));
    if (server === undefined || server.key === key) return false;

    if (server.image === 'unused') void this.#openInAdvance(server);
    return server.image === 'open';
  }

  /** Opens the container of a database that no release has yet. */
  openTask(task: PlacedTask): Promise<ServerImage> {
    assert(task.kind === 'instance' && isContainerTask(task), 'a server is an instance with a container');

    return this.#open({ key: keyOf(task), task, image: 'unused' });
  }

  async tryImage({ app, source, pinned, serverCommand }: TrialJob, signal: AbortSignal): Promise<ImageTrial> {
    const image = await this.#host.openImage(pinned.digest);
    const settings = { source, image: pinned, mounts: [] };
    const variables = { environment: {}, expand: (text: string) => text };

    const definition = { key: pinned.digest, app, service: 'trial', settings, variables, secretValues: [] };
    const server = attempt(() => new ServerContainer(this.#host, definition, image));

    return server ? tryImage(this.#host, server, serverCommand, signal) : unfitImage('its image has no user postgres');
  }

  async #open(server: Server): Promise<ServerImage> {
    const image = await this.#host.openImage(server.task.container.image!.digest);

    const { key, task } = server;
    const { app, service, container: settings, memoryLimitBytes } = task;
    const variables = containerVariables(task, new Map());
    const secretValues = secretValuesOf(task, new Map());
    const openRelease = () => this.#host.openRelease(server.task);

    const opened = new ServerContainer(
      this.#host,
      { key, app, service, settings, variables, secretValues, memoryLimitBytes, openRelease },
      image,
    );
    server.image = 'open';
    return opened;
  }

  /** The former server goes on meanwhile, and also after a failure. */
  async #openInAdvance(server: Server): Promise<void> {
    server.image = 'opening';

    await this.#open(server).catch(async () => {
      await pause(dataRetryMsMax, undefined, { ref: false });
      server.image = 'unused';
    });
  }
}

function placeOf({ name, major }: ServedDatabase): string {
  return `${name} ${major}`;
}

/** It covers all that a running server depends on. */
function keyOf({ id, container, environment, secrets, memoryLimitBytes }: ServerTask): string {
  const mounts = container.mounts.filter((mount) => !isInitMount(mount));
  const settings = { ...container, mounts, source: undefined, image: container.image!.digest };

  return hash('sha256', JSON.stringify([id, settings, environment, secrets, memoryLimitBytes]));
}
