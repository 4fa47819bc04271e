/** The databases and folders in the restore of an application. All are made ready before the first is replaced. */
import { setTimeout as pause } from 'node:timers/promises';
import { type AnySet, idOfRecord, idOfSet, type Volume } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type DataAdmin, newDataId, whenAnswered } from '../data/index.ts';
import { type RunContext, waitPollMs } from '../workflows/index.ts';
import { primaryWaitMsMax } from './limits.ts';
import type { PlannedPart } from './restorePlan.ts';
import { reversalObstacleOf } from './reversalCheck.ts';

export type SetPart = Exclude<PlannedPart, { readonly kind: 'store' }>;

/** A database that is copied into another major version. */
interface UpgradedPart {
  readonly kind: 'database';
  readonly name: string;
  readonly upgradesTo: number;
  readonly point?: undefined;
}

type Run = Pick<RunContext<unknown, unknown>, 'id' | 'by' | 'records' | 'requireLease' | 'signal' | 'say'>;

export interface StagingParts {
  readonly data: Pick<DataAdmin, 'restore' | 'restoreFolder' | 'listBackups'>;
  changed(): void;
}

/** Each method can be repeated, and throws a sentence. */
export class StagedPart {
  readonly #parts: StagingParts;
  readonly #part: SetPart | UpgradedPart;
  readonly #context: Run;

  constructor(parts: StagingParts, part: SetPart | UpgradedPart, context: Run) {
    this.#parts = parts;
    this.#part = part;
    this.#context = context;
  }

  /** Resolves when the restored data waits beside the present data. */
  async prepare(): Promise<void> {
    if (this.isReversal) return this.#whenRevertible();

    await this.#begin(true);
    await this.#until((set) => set.restore!.staging === 'ready' || isRestored(set));
  }

  async replace(): Promise<void> {
    if (this.isReversal) return this.#revert();

    await this.#begin(false);
    await this.#change((set) =>
      set.restore!.staging ? ({ ...set, restore: { ...set.restore, staging: undefined } } as AnySet) : set,
    );

    const set = await this.#until(isRestored);
    if (set.kind === 'database' && set.restore!.undoMs === undefined)
      await this.#context.say(
        `Warning: the backups of ${set.name} lack its last commits, so ${'upgradesTo' in this.#part ? 'its upgrade' : 'its restore'} may have no undo.`,
      );
  }

  get #verb(): string {
    return 'upgradesTo' in this.#part ? 'upgraded' : 'restored';
  }

  /** Whether it is a volume that returns to one of its points. */
  get isReversal(): boolean {
    return this.#part.kind === 'folder' && this.#part.point !== undefined;
  }

  async #begin(isStaged: boolean): Promise<void> {
    const { data } = this.#parts;
    const part = this.#part;
    const requester = { by: this.#context.by, workflow: this.#context.id, isStaged };

    const begin = () => {
      if (part.kind === 'folder') return data.restoreFolder(part.name, { snapshot: part.snapshot }, requester);

      const request = 'upgradesTo' in part ? { upgradesTo: part.upgradesTo } : { atMs: part.atMs, point: part.point };
      return data.restore(part.name, request, requester);
    };
    await whenAnswered<AnySet>(begin, this.#context);
  }

  async #whenRevertible(): Promise<void> {
    const { records, signal } = this.#context;
    const endMs = performance.now() + primaryWaitMsMax;

    for (; ; await pause(waitPollMs, undefined, { signal })) {
      const set = this.#required(await whenAnswered(() => records.get(this.#record), this.#context));
      const peers = await whenAnswered(() => records.list(systemRecords.data.below('peer/')), this.#context);
      const reports = [...peers.values()].filter((one) => one.kind === 'peer');

      const obstacle = reversalObstacleOf(set as Volume, this.#part.point!, reports);
      if (obstacle === undefined) return;
      if (obstacle.kind !== 'passing' || performance.now() > endMs)
        throw new Error(`${set.name} cannot be restored, because ${obstacle.reason}`);
    }
  }

  async #revert(): Promise<void> {
    const workflow = this.#context.id;
    const reversal = { id: newDataId(), point: this.#part.point!, workflow, state: 'pending' } as const;
    const reversalOf = (set: AnySet) => (set as Volume).reversal;

    await this.#change((set) => {
      const isBegun = reversalOf(set)?.workflow === workflow && reversalOf(set)!.state !== 'failed';
      return isBegun ? set : ({ ...set, reversal } as Volume);
    });

    const set = await this.#until((one) => reversalOf(one)!.state !== 'pending');
    if (reversalOf(set)!.state === 'failed') throw new Error(`${set.name} no longer has that restore point`);
  }

  async #change(change: (set: AnySet) => AnySet): Promise<void> {
    const { records } = this.#context;
    const write = () =>
      records.transact(async (tx) => {
        const set = this.#required(await tx.get(this.#record));
        const next = change(set);
        if (next !== set) tx.put(systemRecords.data.at(idOfRecord(next)), next);
      });

    await whenAnswered(write, this.#context);
    this.#parts.changed();
  }

  async #until(holds: (set: AnySet) => boolean): Promise<AnySet> {
    const { records, signal } = this.#context;

    for (; ; await pause(waitPollMs / 2, undefined, { signal })) {
      const set = this.#required(await whenAnswered(() => records.get(this.#record), this.#context));
      const problem = this.isReversal ? undefined : failureOf(set);
      if (problem !== undefined) throw new Error(`${set.name} cannot be ${this.#verb}: ${problem}`);
      if (holds(set)) return set;
    }
  }

  get #record() {
    return systemRecords.data.at(idOfSet(this.#part.kind, this.#part.name));
  }

  #required(record: unknown): AnySet {
    if (record === undefined) throw new Error(`${this.#part.name} was deleted meanwhile`);

    return record as AnySet;
  }
}

function isRestored(set: AnySet): boolean {
  return set.kind === 'database' ? set.restore!.outcome !== undefined : set.restore!.phase === 'done';
}

function failureOf(set: AnySet): string | undefined {
  if (set.kind === 'database') return set.restore!.outcome?.problem || undefined;

  return set.restore!.phase === 'failed' ? set.restore!.problem : undefined;
}
