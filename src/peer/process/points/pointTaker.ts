import { setTimeout as pause } from 'node:timers/promises';
import {
  type AnySet,
  type Data,
  type Database,
  type Hold,
  type HoldState,
  holdMsMax,
  idOfRecord,
  type PointData,
  type PointMark,
  type PointPart,
  presenceIn,
  type Replicated,
  type StoreBase,
  servedKindOf,
  setOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { LocalStores } from '../changeLog/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { newDataId, whenAnswered } from '../data/index.ts';
import type { StoreBackups } from '../storeRestore/index.ts';
import { holdStateOf, type Reports } from './coverage.ts';
import { holdPollMs, localSaveMsMax } from './limits.ts';
import { type Gaps, type Members, PointSurvey, type PointSurveyRun } from './pointSurvey.ts';

export interface PointTakerParts {
  readonly root: Pick<Root, 'state'>;
  readonly backups: Pick<StoreBackups, 'mark'>;
  readonly localStores: Pick<LocalStores, 'read' | 'reconcile' | 'saveNow'>;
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
  /** The names of the data for which it waits while the obstacle can pass. Other data gets only a moment. */
  readonly awaits?: 'all' | readonly string[] | undefined;
  /** The names of the data that it leaves out at once, as long as that is out of reach. */
  readonly lost?: readonly string[];
}

export interface TakenPoint extends PointData {
  /** The volumes whose files are those of `comparesWith`. */
  readonly unchanged: readonly string[];
  /** Of the data that it lacks: that which a point could have at another time, and that which none can ever have. */
  readonly missed: readonly Uncovered[];
  readonly permanent: readonly Uncovered[];
}

type Run = PointSurveyRun;

const { data, dataStates } = systemRecords;

/**
 * POINT-1: all volumes and databases are held and marked, then the stores are marked, and only then any is released. So no
 * part has a write that depends on one which another part lacks. The holds stay in the records until `endHolds`.
 */
export class PointTaker {
  readonly #parts: PointTakerParts;
  readonly #context: Run;
  readonly #survey: PointSurvey;

  constructor(parts: PointTakerParts, request: PointRequest, context: Run) {
    this.#parts = parts;
    this.#context = context;
    this.#survey = new PointSurvey(parts, request, context);
  }

  async take(): Promise<TakenPoint> {
    for (;;) {
      const taken = await this.#attempt(newDataId());
      if (taken !== undefined) return taken;
    }
  }

  /** Waits as `take` would, and holds no write. Returns the data that a point would lack now. */
  async check(): Promise<Gaps> {
    for (;;) {
      const ready = await this.#survey.whenReady(newDataId());
      if (ready !== undefined) return ready.gaps;
    }
  }

  async #attempt(id: string): Promise<TakenPoint | undefined> {
    const ready = await this.#survey.whenReady(id);
    const sets = ready && (await this.#enter({ id, phase: 'holding' }, ready.sets));
    if (ready === undefined || sets === undefined || (await this.#whenAll(sets, 'held')) === undefined)
      return undefined;

    const atMs = Date.now();
    const stores = await this.#markStores(ready.stores);
    if (stores === undefined || (await this.#enter({ id, phase: 'releasing' }, sets)) === undefined) return undefined;

    const states = await this.#whenAll(sets, 'released');
    if (states === undefined) return undefined;

    const marked = [...sets.map((set, i) => partOf(set, states[i]!)), ...stores];
    const parts = await this.#whenSaved(id, marked, ready);
    const unchanged = sets.filter((_, i) => states[i]!.isUnchanged).map(({ name }) => name);
    return parts && { id, atMs, parts, ...ready.gaps, unchanged };
  }

  /** POINT-6: a part counts only when a backup has it, or will get it. Returns undefined if one has neither. */
  async #whenSaved(
    id: string,
    marked: readonly PointPart[],
    ready: Members,
  ): Promise<readonly PointPart[] | undefined> {
    let ofStores: Promise<StoreBase> | undefined;
    const saveLocally = async (part: Exclude<PointPart, { kind: 'folder' }>): Promise<string> => {
      if (part.kind === 'database') return this.#whenFetched(id, part, setOf(part, ready.sets) as Database);

      const base = await (ofStores ??= this.#parts.localStores.saveNow(this.#limitedSignal));
      if (base.fromVersion > part.version) throw new Error('its local backup has had a gap');
      return base.peer;
    };

    const save = async (part: PointPart): Promise<PointPart | undefined> => {
      const backups = part.kind === 'folder' ? undefined : ready.backups.get(part.name)!;
      if (part.kind === 'folder' || backups!.local !== undefined) return part;

      const isOnly = backups!.offSite !== undefined;
      try {
        return { ...part, local: { peer: await saveLocally(part), isOnly } };
      } catch (error) {
        this.#context.signal.throwIfAborted();
        if (isOnly) this.#survey.spoil(part.name, (error as Error).message);
        return isOnly ? undefined : part;
      }
    };

    const parts = await Promise.all(marked.map(save));
    return parts.every((part) => part !== undefined) ? parts : undefined;
  }

  get #limitedSignal(): AbortSignal {
    const limit = new AbortController();
    setTimeout(() => limit.abort(new Error('its local backup is too slow')), localSaveMsMax).unref();

    return AbortSignal.any([this.#context.signal, limit.signal]);
  }

  /** Returns the archiver once its local backup has the point. Throws if that fails. */
  async #whenFetched(point: string, { atMs }: PointMark, { id, archiver, lineage }: Database): Promise<string> {
    for (const signal = this.#limitedSignal; ; await this.#pause()) {
      const { current, points, problem } = (await this.#readReports()).get(archiver)?.databases[id]?.local ?? {};
      const isAlive = presenceIn((await this.#parts.root.state()).view).get(archiver);
      signal.throwIfAborted();

      if (!isAlive) throw new Error(`${archiver}, which writes its backups, does not answer`);
      if (problem !== undefined) throw new Error(`its local backup on ${archiver} fails: ${problem}`);
      if (current?.lineage !== lineage || current.fromMs > atMs) throw new Error('its local backup has begun again');
      if (points!.includes(point)) return archiver;
    }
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

    for (const { name } of moved) this.#survey.spoil(name, 'its primary has changed');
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
        this.#survey.spoil(set.name, states[sets.indexOf(set)]?.problem ?? `its primary ${set.primary} is too slow`);
      return undefined;
    }
  }

  async #markStores(names: readonly string[]): Promise<readonly PointPart[] | undefined> {
    if (names.length === 0) return [];

    try {
      const version = await this.#parts.backups.mark();
      return names.map((name) => ({ kind: 'store', name, version }));
    } catch (error) {
      for (const name of names) this.#survey.spoil(name, (error as Error).message);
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
