import type { BackupPart } from '../../../backup/index.ts';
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
    const { check, version, fullMs = 0 } = state;
    const goal = `${order.dueMs} ${part.version}`;
    const hasFailed = check?.problem !== undefined;

    // Each backup gets its trial restore, even if the next one is due.
    const series = String(fullMs);
    const isUnchecked = state.snapshot !== undefined && check?.series !== series;
    const isOutdated = version !== part.version || (hasFailed && fullMs < order.dueMs!);
    if (isOutdated && !isUnchecked) {
      const onFailure = (reason: string) => this.#update(part, order, { problem: `on peer ${peer}, ${reason}` });
      return task.start(goal, () => this.#save(part, order), onFailure);
    }

    if (check?.series === series && !hasFailed && Date.now() - check.atMs < (part.checkMs ?? Infinity)) return;

    const onEnd = (reason?: string) => {
      const problem = reason === undefined ? {} : { problem: `on peer ${peer}, ${reason}` };
      return this.#update(part, order, { check: { atMs: Date.now(), series, ...problem } });
    };
    task.start(goal, () => this.#check(part, order, state).then(() => onEnd()), onEnd);
  }

  async #save(part: LocalPart, order: RepositoryOrder): Promise<void> {
    // The clock of the peer that has begun the round may be ahead.
    const atMs = Math.max(Date.now(), order.dueMs!);

    await part.provide(async (directory, bytes) => {
      const label = { ...part, system: order.system, series: String(atMs), fromMs: atMs, toMs: atMs, bytes };
      const { id } = await this.#open(order).save(label, directory);

      const times = { fullMs: atMs, savedMs: atMs };
      await this.#update(part, order, { ...times, snapshot: { id, bytes }, version: part.version, problem: undefined });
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

  async #update({ data }: LocalPart, order: RepositoryOrder, change: PartState): Promise<void> {
    const { repository } = this.#init;
    await repository.update((record) => {
      const { parts } = record;
      // A former manager may finish after its successor.
      const { fullMs = 0 } = parts?.[data] ?? {};
      const isOvertaken = change.fullMs !== undefined && change.fullMs < fullMs && fullMs <= Date.now();

      return !isOvertaken && repository.isAt(record, order.access.address)
        ? { parts: { ...parts, [data]: { ...parts?.[data], ...change } } }
        : {};
    });
  }
}
