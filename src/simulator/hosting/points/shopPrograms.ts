import type { Assignment } from '../../../apps/hosting/index.ts';
import type { SimulatedRunner } from '../../models/index.ts';
import { appName, isMigrating, volumeName } from '../applications.ts';
import { slowStartMs } from '../limits.ts';
import type { MountModel } from './mountModel.ts';
import type { Author } from './writeJournal.ts';
import { Writer, type WriterHost } from './writer.ts';

/** A start of an instance with the volume. */
interface Start {
  readonly mount: MountModel;
  /** When it may become ready, on the monotonic clock. Infinite during its migration. */
  dueMs: number;
}

/** Models the programs of a `shop` with a volume on one machine. Its `admin` only takes long to start. */
export class ShopPrograms {
  readonly #host: WriterHost;
  readonly #runner: SimulatedRunner;
  /** By the ids of the instances. */
  readonly #starts = new Map<string, Start>();
  readonly #writing = new Set<string>();

  constructor(host: WriterHost, runner: SimulatedRunner) {
    this.#host = host;
    this.#runner = runner;
  }

  /** Whether an instance with the volume still waits for that, or starts. */
  mustWait(task: Assignment): boolean {
    const mount = this.#host.data.volumeOf(volumeName)?.mount;
    if (!mount?.isOpen) return true;

    if (this.#starts.get(task.id)?.mount !== mount) void this.#start(task, mount);
    return performance.now() < this.#starts.get(task.id)!.dueMs;
  }

  step(): void {
    for (const task of this.#runner.tasksIn('ready').filter(({ app, kind }) => app === appName && kind !== 'run')) {
      if (this.#starts.get(task.id)?.mount.isOpen === false) this.#runner.restart(task);
      else if (task.service !== 'admin' && !this.#writing.has(task.id)) void this.#keepWriting(task);
    }
  }

  /** Resolves with false if a write of the request has failed. */
  serve(task: Assignment): Promise<boolean> {
    return this.#writerOf(task, 'client').writeInTurn();
  }

  /** Resolves when a job or a session has ended. */
  write(author: Author, isAlive: () => boolean): Promise<void> {
    return new Writer(this.#host, { author, isAlive }).keepWriting();
  }

  async #start(task: Assignment, mount: MountModel): Promise<void> {
    const start = { mount, dueMs: Number.POSITIVE_INFINITY };
    this.#starts.set(task.id, start);
    this.#host.world.onDataUse(task);
    this.#host.world.imageWatch.onStart(task, mount.content.files);

    if (isMigrating(task)) await this.#writerOf(task, 'instance').writeInTurn();
    start.dueMs = performance.now() + (task.service === 'admin' ? Math.random() * slowStartMs : 0);
  }

  async #keepWriting(task: Assignment): Promise<void> {
    this.#writing.add(task.id);
    await this.#writerOf(task, task.keep === undefined ? 'worker' : 'instance').keepWriting();
    this.#writing.delete(task.id);
  }

  /** A program still writes while it stops. The end of its mount kills it. */
  #writerOf(task: Assignment, kind: Author['kind']): Writer {
    const mount = this.#starts.get(task.id)?.mount;
    const isAlive = (): boolean => this.#runner.hasProcess(task) && mount?.isOpen !== false;

    return new Writer(this.#host, { author: { kind, task }, mount, isAlive });
  }
}
