import { setTimeout as pause } from 'node:timers/promises';
import {
  type AnySet,
  type App,
  type Data,
  type Hold,
  type HoldState,
  holdMsMax,
  idOfRecord,
  type PointData,
  type PointPart,
  type Replicated,
  servedKindOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { newDataId, whenAnswered } from '../data/index.ts';
import { existing } from '../hosting/index.ts';
import type { StoreBackups } from '../storeRestore/index.ts';
import { type RunContext, readAppState } from '../workflows/index.ts';
import {
  dataOf,
  delayOf,
  holdStateOf,
  isAmong,
  type Obstacle,
  obstacleOf,
  presentReleaseOf,
  type Reports,
  setOf,
  storeObstacleOf,
} from './coverage.ts';
import { holdPollMs, readyMsMax, spoiledAttemptsMax, surveyMsMax, undoPatience } from './limits.ts';

export interface PointTakerParts {
  readonly backups: Pick<StoreBackups, 'mark'>;
  /** Makes this peer read the records of applications and data at once. */
  changed(): void;
}

export interface PointRequest {
  readonly app: string;
  /** The release whose data it has; missing: the present one. */
  readonly release?: number | undefined;
  /** Further data, which that release need not use. */
  readonly others?: readonly Data[];
  /** See `Hold`. */
  readonly comparesWith?: string | undefined;
  /** Data that it leaves out is about to be replaced for good. */
  readonly isPatient?: boolean;
}

export interface TakenPoint extends PointData {
  /** The volumes whose files are those of `comparesWith`. */
  readonly unchanged: readonly string[];
}

type Run = Pick<RunContext<unknown, unknown>, 'records' | 'requireLease' | 'signal'>;

/** The data that takes part in one attempt. */
interface Members {
  readonly sets: readonly Replicated[];
  readonly stores: readonly string[];
  readonly uncovered: readonly Uncovered[];
}

const { data, dataStates, repository } = systemRecords;

/**
 * POINT-1: all volumes and databases are held and marked, then the stores are marked, and only then any is released. So no
 * part has a write that depends on one which another part lacks. The holds stay in the records until `endHolds`.
 */
export class PointTaker {
  readonly #parts: PointTakerParts;
  readonly #request: PointRequest;
  readonly #context: Run;
  /** By name: why some data has spoiled each of its attempts. */
  readonly #spoiled = new Map<string, readonly string[]>();

  constructor(parts: PointTakerParts, request: PointRequest, context: Run) {
    this.#parts = parts;
    this.#request = request;
    this.#context = context;
  }

  async take(): Promise<TakenPoint> {
    for (;;) {
      const taken = await this.#attempt(newDataId());
      if (taken !== undefined) return taken;
    }
  }

  get #patience(): number {
    return this.#request.isPatient ? undoPatience : 1;
  }

  async #attempt(id: string): Promise<TakenPoint | undefined> {
    const ready = await this.#prepare(id);
    const sets = await this.#enter({ id, phase: 'holding' }, ready.sets);
    if (sets === undefined || (await this.#whenAll(sets, 'held')) === undefined) return undefined;

    const atMs = Date.now();
    const stores = await this.#markStores(ready.stores);
    if (stores === undefined || (await this.#enter({ id, phase: 'releasing' }, sets)) === undefined) return undefined;

    const states = await this.#whenAll(sets, 'released');
    if (states === undefined) return undefined;

    const parts = [...sets.map((set, i) => partOf(set, states[i]!)), ...stores];
    const unchanged = sets.filter((_, i) => states[i]!.isUnchanged).map(({ name }) => name);
    return { id, atMs, parts, uncovered: ready.uncovered, unchanged };
  }

  /** Nothing is held before all are ready, so that one late primary does not stall the others. */
  async #prepare(id: string): Promise<Members> {
    const { app: name, comparesWith } = this.#request;
    const hold: Hold = { id, phase: 'preparing', comparesWith };

    for (let leftMs = this.#patience * readyMsMax; ;) {
      const beganMs = performance.now();
      const reports = await this.#readReports();
      const { isDelayed, ...members } = await this.#transact((tx) => this.#survey(tx, name, hold, reports));
      if (!isDelayed || leftMs <= 0) return members;

      await this.#pause();
      leftMs -= Math.min(performance.now() - beganMs, surveyMsMax);
    }
  }

  async #survey(
    tx: RecordTransaction,
    name: string,
    hold: Hold,
    reports: Reports,
  ): Promise<Members & { isDelayed: boolean }> {
    const [state, backups] = await Promise.all([readAppState(tx, name), tx.get(repository)]);
    const app = existing(name, state.app);
    if (app.sleep !== undefined && app.sleep.phase !== 'waking')
      tx.put(systemRecords.apps.at(name), { ...app, sleep: { phase: 'waking', sinceMs: Date.now() } });

    const sets: Replicated[] = [];
    const findObstacle = (part: Data): Obstacle | undefined => {
      if (part.kind === 'store') return this.#spoilerOf(part) ?? storeObstacleOf(backups);

      const found = setOf(part, state.sets);
      const obstacle = this.#spoilerOf(part) ?? obstacleOf(found, app, backups, reports);
      if (obstacle !== undefined) return obstacle;

      const set = { ...(found as Replicated), hold };
      if ((found as Replicated).hold?.id !== hold.id) tx.put(data.at(idOfRecord(set)), set);

      const delay = delayOf(set, reports);
      if (delay === undefined) sets.push(set);
      return delay;
    };

    const all = this.#dataIn(app).map((part) => ({ part, obstacle: findObstacle(part) }));
    return {
      sets,
      stores: all.flatMap(({ part, obstacle }) => (part.kind === 'store' && obstacle === undefined ? part.name : [])),
      uncovered: all.flatMap(({ part, obstacle }) => (obstacle ? { ...part, reason: obstacle.reason } : [])),
      isDelayed: all.some(({ obstacle }) => obstacle?.isPassing),
    };
  }

  #dataIn(app: App): readonly Data[] {
    const { release = presentReleaseOf(app), others = [] } = this.#request;
    const own = dataOf(app, release);

    return [...own, ...others.filter((part) => !isAmong(own, part))];
  }

  #spoilerOf({ name }: Data): Obstacle | undefined {
    const reasons = this.#spoiled.get(name) ?? [];

    return reasons.length < this.#patience * spoiledAttemptsMax ? undefined : { reason: reasons.at(-1)! };
  }

  #spoil(name: string, reason: string): void {
    this.#spoiled.set(name, [...(this.#spoiled.get(name) ?? []), reason]);
  }

  /** Writes the next phase. Returns undefined if one has another primary, which has not held its writes. */
  async #enter(hold: Hold, sets: readonly Replicated[]): Promise<readonly Replicated[] | undefined> {
    const moved = await this.#transact(async (tx) => {
      const stored = (await Promise.all(sets.map((set) => tx.get(data.at(idOfRecord(set)))))) as (AnySet | undefined)[];
      const changed = sets.filter(({ id, term }, i) => stored[i]?.id !== id || stored[i].term !== term);

      if (changed.length === 0)
        for (const set of stored as Replicated[]) tx.put(data.at(idOfRecord(set)), { ...set, hold });
      return changed;
    });

    for (const { name } of moved) this.#spoil(name, 'its primary has changed');
    return moved.length === 0 ? sets.map((set) => ({ ...set, hold })) : undefined;
  }

  /** Returns undefined if one fails to reach the stage in time. */
  async #whenAll(sets: readonly Replicated[], stage: HoldState['stage']): Promise<readonly HoldState[] | undefined> {
    for (const endMs = performance.now() + holdMsMax; ; await this.#pause()) {
      const reports = await this.#readReports();
      const states = sets.map((set) => holdStateOf(set, reports));
      if (states.every((state) => state?.stage === stage)) return states as HoldState[];

      // A primary that is late makes the others give up.
      const late = sets.filter((_, i) => ![stage, 'broken'].includes(states[i]?.stage ?? 'ready'));
      const failed = sets.filter((_, i) => states[i]?.problem !== undefined);
      if (late.length > 0 && failed.length === 0 && performance.now() < endMs) continue;

      const broken = sets.filter((_, i) => states[i]?.stage === 'broken');
      for (const set of [failed, late, broken].find(({ length }) => length > 0)!)
        this.#spoil(set.name, states[sets.indexOf(set)]?.problem ?? `its primary ${set.primary} is too slow`);
      return undefined;
    }
  }

  async #markStores(names: readonly string[]): Promise<readonly PointPart[] | undefined> {
    if (names.length === 0) return [];

    try {
      const version = await this.#parts.backups.mark();
      return names.map((name) => ({ kind: 'store', name, version }));
    } catch (error) {
      for (const name of names) this.#spoil(name, (error as Error).message);
      return undefined;
    }
  }

  #readReports(): Promise<Reports> {
    return whenAnswered(() => this.#context.records.list(dataStates), this.#context);
  }

  async #transact<T>(body: (tx: RecordTransaction) => Promise<T>): Promise<T> {
    const result = await whenAnswered(() => this.#context.records.transact(body), this.#context);
    this.#parts.changed();

    return result;
  }

  #pause(): Promise<void> {
    return pause(holdPollMs, undefined, { signal: this.#context.signal });
  }
}

function partOf(set: Replicated, { mark }: HoldState): PointPart {
  const { name, id, lineage } = set;

  return servedKindOf(set) === 'folder'
    ? { kind: 'folder', name, data: id }
    : { kind: 'database', name, data: id, lineage, ...mark! };
}
