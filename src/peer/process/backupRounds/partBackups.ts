import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { BackupCycle, type BackupSteps } from '../../../management/backup/cycle/index.ts';
import { type BackupPart, isOfRound, singleSnapshot, startSeries } from '../../../management/backup/index.ts';
import type { SnapshotStore } from '../../../management/backup/repository/index.ts';
import type { Scratch, SystemRepository } from '../repository/index.ts';
import { asClause, type PartState } from '../repository/index.ts';

/** A part that this peer backs up. */
export interface LocalPart extends BackupPart {
  /** Another version needs another backup. */
  readonly version: string;
  /** The change log that continues its backups. */
  readonly chain?: number | undefined;
  /** How long a test restore holds; missing: until the next backup. */
  readonly checkMs?: number;
  /** Gets the sequence number of a backup, before its data is read. */
  readonly onBegin?: ((sequence: number) => void) | undefined;
  /** Passes a folder with its files to `save`. */
  provide<T>(save: (directory: string, bytes: number) => Promise<T>): Promise<T>;
  /** Throws unless restored files are usable. */
  check(directory: string): Promise<unknown>;
  /** Returns a first test restore without the files that the verified backups of other parts have too. */
  readonly firstTrial?: (isVerified: (data: string) => boolean) => Trial;
}

/** A test restore. */
export interface Trial extends Pick<LocalPart, 'check'> {
  /** The files that it restores; empty: all. */
  readonly names: readonly string[];
  readonly bytes: number;
  /** The data whose test restores stand for the other files. */
  readonly reliesOn: readonly string[];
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
  #cycles = new Map<string, BackupCycle>();

  constructor(init: PartBackupsInit) {
    this.#init = init;
  }

  follow(parts: readonly LocalPart[], order: RepositoryOrder): void {
    if ([...this.#cycles.values()].some(({ running }) => running !== undefined)) return;
    this.#cycles = new Map(parts.map(({ data }) => [data, this.#cycles.get(data) ?? new BackupCycle()]));

    for (const part of parts) {
      const state = this.#init.repository.record?.parts?.[part.data] ?? {};
      const step = dueStepOf(part, state, order);
      if (step === undefined) continue;

      const cycle = this.#cycles.get(part.data)!;
      const steps = this.#stepsOf(part, order, step === 'verify' ? state : undefined);
      cycle.start(`${order.dueMs} ${part.version}`, steps, this.#init.signal);
      if (cycle.running !== undefined) return;
    }
  }

  /** `current`: the backup that lacks only its test restore. */
  #stepsOf(part: LocalPart, order: RepositoryOrder, current: PartState | undefined): BackupSteps<PartState> {
    const { peer, repository } = this.#init;
    let runMs = order.runMs ?? 0;
    const trialOf = ({ fullMs }: PartState) => ({ atMs: Date.now(), runMs, series: String(fullMs) });

    return {
      save: async () => current ?? this.#save(part, order),
      isDeferred: () => repository.order?.deferred?.includes(part.data) ?? false,
      verify: async (backup) => {
        runMs = await this.#check(part, order, backup);
      },
      accept: (backup) => this.#update(part, order, { check: trialOf(backup) }),
      onFailure: (reason, unverified) => {
        const problem = `on peer ${peer}, ${asClause(reason)}`;
        return this.#update(part, order, unverified ? { check: { ...trialOf(unverified), problem } } : { problem });
      },
    };
  }

  async #save(part: LocalPart, order: RepositoryOrder): Promise<PartState> {
    const repository = this.#open(order);
    const { snapshots } = await repository.list();
    const start = startSeries(snapshots, { ...order, dueMs: order.dueMs! }, Date.now());
    const { atMs, sequence, round } = start;
    const former = this.#init.repository.record?.parts?.[part.data]?.snapshot?.id;
    part.onBegin?.(sequence);

    return part.provide(async (directory, bytes) => {
      const { id } = await repository.save(
        { ...part, ...singleSnapshot(start), system: order.system, bytes },
        directory,
      );

      const saved = { fullMs: atMs, savedMs: atMs, snapshot: { id, bytes, sequence, round, chain: part.chain } };
      await this.#update(part, order, { ...saved, version: part.version, problem: undefined }, former);
      return saved;
    });
  }

  /** Returns the running time from which the result counts: that of the oldest test restore on which it relies. */
  async #check(part: LocalPart, order: RepositoryOrder, { snapshot }: PartState): Promise<number> {
    const states = this.#init.repository.record?.parts ?? {};
    const isFirst = states[part.data]?.check === undefined;
    const partial = isFirst ? part.firstTrial?.((data) => hasPassed(states[data] ?? {})) : undefined;
    const { names, bytes, check } = partial ?? { names: [], bytes: snapshot!.bytes, check: part.check };

    await this.#init.scratch.use(bytes, async (directory) => {
      await this.#open(order).restore(snapshot!.id, directory, names);
      await check(directory);
    });

    return Math.min(order.runMs ?? 0, ...(partial?.reliesOn ?? []).map((data) => states[data]!.check!.runMs ?? 0));
  }

  #open(order: RepositoryOrder): SnapshotStore {
    return this.#init.repository.open(order, this.#init.signal);
  }

  /** `former`: the id of the snapshot that the record had when a backup began. */
  async #update({ data }: LocalPart, order: RepositoryOrder, change: PartState, former?: string): Promise<void> {
    const { repository } = this.#init;
    await repository.update((record) => {
      const { parts } = record;
      // A former manager may finish after its successor.
      const { id, sequence = 0 } = parts?.[data]?.snapshot ?? {};
      const isOvertaken = id !== former && (change.snapshot?.sequence ?? Infinity) < sequence;
      const isStaleTrial = change.check !== undefined && change.check.series !== String(parts?.[data]?.fullMs);

      return !isOvertaken && !isStaleTrial && repository.isAt(record, order.access.address)
        ? { parts: { ...parts, [data]: { ...parts?.[data], ...change } } }
        : {};
    });
  }
}

/** Whether the last backup of a part has passed its last test restore. */
function hasPassed({ check, fullMs }: PartState): boolean {
  return check?.series === String(fullMs) && check.problem === undefined;
}

/** Returns the step with which the next attempt begins; undefined if none is due. */
function dueStepOf(part: LocalPart, state: PartState, order: RepositoryOrder): 'save' | 'verify' | undefined {
  const { check, version, snapshot, fullMs } = state;
  const { runMs = 0, deferred = [] } = order;
  const hasFailed = check?.problem !== undefined;
  const isDeferred = deferred.includes(part.data);

  // Each backup gets its test restore, even if the next one is due.
  const series = String(fullMs);
  const isUnchecked = snapshot !== undefined && check?.series !== series && !isDeferred;
  const isOutdated = version !== part.version || (hasFailed && !isOfRound(snapshot, { dueMs: order.dueMs! }));
  if (isOutdated && !isUnchecked) return 'save';

  const isVerified = hasPassed(state) && runMs - (check?.runMs ?? 0) < (part.checkMs ?? Infinity);
  return isVerified || isDeferred ? undefined : 'verify';
}
