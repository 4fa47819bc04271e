import { type BackupPart, isOfRound, singleSnapshot, startSeries } from '../../../backup/index.ts';
import { Repository } from '../../../backup/repository/index.ts';
import type { RepositoryOrder } from '../../../hosting/index.ts';
import type { PartState } from './repositoryRecord.ts';
import { RetriedTask } from './retriedTask.ts';
import type { Scratch } from './scratch.ts';
import type { SystemRepository } from './systemRepository.ts';

/** A part that this peer backs up. */
export interface LocalPart extends BackupPart {
  /** Another version needs another backup. */
  readonly version: string;
  /** How long a trial restore holds; missing: until the next backup. */
  readonly checkMs?: number;
  /** Passes a folder with its files to `save`. */
  provide(save: (directory: string, bytes: number) => Promise<void>): Promise<void>;
  /** Throws unless restored files are usable. */
  check(directory: string): Promise<unknown>;
}

interface PartBackupsInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
  readonly signal: AbortSignal;
}

/** Saves parts one at a time, and restores each new snapshot as a trial. */
export class PartBackups {
  readonly #init: PartBackupsInit;
  /** By the id of the data. */
  #tasks = new Map<string, RetriedTask>();

  constructor(init: PartBackupsInit) {
    this.#init = init;
  }

  follow(parts: readonly LocalPart[], order: RepositoryOrder): void {
    if ([...this.#tasks.values()].some(({ isRunning }) => isRunning)) return;
    this.#tasks = new Map(parts.map(({ data }) => [data, this.#tasks.get(data) ?? new RetriedTask()]));

    for (const part of parts) {
      const task = this.#tasks.get(part.data)!;
      this.#startIfDue(task, part, order);
      if (task.isRunning) return;
    }
  }

  #startIfDue(task: RetriedTask, part: LocalPart, order: RepositoryOrder): void {
    const { peer, repository } = this.#init;
    const state = repository.record?.parts?.[part.data] ?? {};
    const { check, version, snapshot, fullMs = 0 } = state;
    const { runMs = 0, deferred = [] } = order;
    const goal = `${order.dueMs} ${part.version}`;
    const hasFailed = check?.problem !== undefined;
    const isDeferred = deferred.includes(part.data);

    // Each backup gets its trial restore, even if the next one is due.
    const series = String(fullMs);
    const isUnchecked = snapshot !== undefined && check?.series !== series && !isDeferred;
    const isOutdated = version !== part.version || (hasFailed && !isOfRound(snapshot, { dueMs: order.dueMs! }));
    if (isOutdated && !isUnchecked) {
      const onFailure = (reason: string) => this.#update(part, order, { problem: `on peer ${peer}, ${reason}` });
      return task.start(goal, () => this.#save(part, order), onFailure);
    }

    const isVerified =
      check?.series === series && !hasFailed && runMs - (check.runMs ?? 0) < (part.checkMs ?? Infinity);
    if (isVerified || isDeferred) return;

    const onEnd = (reason?: string) => {
      const problem = reason === undefined ? {} : { problem: `on peer ${peer}, ${reason}` };
      return this.#update(part, order, { check: { atMs: Date.now(), runMs, series, ...problem } });
    };
    task.start(goal, () => this.#check(part, order, state).then(() => onEnd()), onEnd);
  }

  async #save(part: LocalPart, order: RepositoryOrder): Promise<void> {
    const repository = this.#open(order);
    const { snapshots } = await repository.list();
    const start = startSeries(snapshots, { ...order, dueMs: order.dueMs! }, Date.now());
    const { atMs, sequence, round } = start;
    const former = this.#init.repository.record?.parts?.[part.data]?.snapshot?.id;

    await part.provide(async (directory, bytes) => {
      const { id } = await repository.save(
        { ...part, ...singleSnapshot(start), system: order.system, bytes },
        directory,
      );

      const saved = { fullMs: atMs, savedMs: atMs, snapshot: { id, bytes, sequence, round } };
      await this.#update(part, order, { ...saved, version: part.version, problem: undefined }, former);
    });
  }

  #check(part: LocalPart, order: RepositoryOrder, { snapshot }: PartState): Promise<void> {
    return this.#init.scratch.use(snapshot!.bytes, async (directory) => {
      await this.#open(order).restore(snapshot!.id, directory);
      await part.check(directory);
    });
  }

  #open({ access, cache }: RepositoryOrder): Repository {
    return new Repository(access, { cache, signal: this.#init.signal });
  }

  /** `former`: the id of the snapshot that the record had when a backup began. */
  async #update({ data }: LocalPart, order: RepositoryOrder, change: PartState, former?: string): Promise<void> {
    const { repository } = this.#init;
    await repository.update((record) => {
      const { parts } = record;
      // A former manager may finish after its successor.
      const { id, sequence = 0 } = parts?.[data]?.snapshot ?? {};
      const isOvertaken = id !== former && (change.snapshot?.sequence ?? Infinity) < sequence;

      return !isOvertaken && repository.isAt(record, order.access.address)
        ? { parts: { ...parts, [data]: { ...parts?.[data], ...change } } }
        : {};
    });
  }
}
