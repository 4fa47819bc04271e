import { processDriver, type WrittenLayers } from '../drivers/index.ts';
import type { Machine } from '../machine/index.ts';
import { type ReleaseFolders, releaseFoldersOn } from '../release/index.ts';
import {
  type ContainerTask,
  type Driver,
  isContainerTask,
  type Storage,
  type StorageClaim,
  type Workload,
  type WorkloadInit,
  type WorkloadTask,
} from '../workload/index.ts';

export interface WorkloadsInit {
  readonly machine: Machine;
  readonly storage: Storage;
  readonly containers: Driver<ContainerTask>;
  readonly layers: WrittenLayers;
  /** Returns the local addresses of the services that a task uses, by their names. */
  servicesFor(task: WorkloadTask): Promise<WorkloadInit['services']>;
}

/** Gives a task all that it needs to start: its release, its services, its storage and its driver. */
export class Workloads {
  readonly machine: Machine;
  readonly releases: ReleaseFolders;
  readonly layers: WrittenLayers;
  readonly #init: WorkloadsInit;
  readonly #processes: Driver<WorkloadTask>;

  constructor(init: WorkloadsInit) {
    this.machine = init.machine;
    this.releases = releaseFoldersOn(init.machine);
    this.layers = init.layers;
    this.#init = init;
    this.#processes = processDriver(init.machine);
  }

  /** Returns undefined for a task that keeps no files. */
  claimStorage(task: WorkloadTask): StorageClaim | undefined {
    return task.storage && this.#init.storage.claim(task, task.storage);
  }

  /** Prepares one start of a task. `folder`: for its temporary files. */
  async prepare(task: WorkloadTask, folder: string): Promise<Workload> {
    const release = await this.releases.folderOf(task);
    const services = await this.#init.servicesFor(task);
    const init = { folder, release, services };

    return isContainerTask(task) ? this.#init.containers.prepare(task, init) : this.#processes.prepare(task, init);
  }
}
