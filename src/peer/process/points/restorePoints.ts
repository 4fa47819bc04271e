import {
  type App,
  lostPointSweepsMax,
  pointNameOf,
  pointSweepsMax,
  type RestorePoint,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import type { PointReport, RestorePlanReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { type RecordStore, type RecordTransaction, unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { existing, refuseOpen } from '../hosting/index.ts';
import { readAppState, type Workflows } from '../workflows/index.ts';
import type { AppRestoreInput, appRestore } from './appRestore.ts';
import { isNeeded, pointsIn, storePoints } from './pointRecords.ts';
import { planReportOf, pointReportsOf } from './pointReports.ts';
import type { PointInput, restorePoint } from './pointWorkflow.ts';
import {
  type Listing,
  lostPartsOf,
  type PlanInput,
  planOf,
  planOfPoint,
  pointWith,
  type RestorePlan,
  type RestoreTarget,
} from './restorePlan.ts';

export interface RestorePointsInit {
  readonly root: Root;
  readonly workflows: Workflows;
  readonly definitions: {
    readonly restorePoint: ReturnType<typeof restorePoint>;
    readonly appRestore: ReturnType<typeof appRestore>;
  };
  /** Undefined without a repository. */
  listBackups(): Promise<Listing | undefined>;
  lacksPeer(): Promise<boolean>;
  changed(): void;
}

type Begun = Promise<Result<string, string>>;

const system = 'the system';
const oldPeers = 'restore points need the current version on all peers. Upgrade them first';

/** The restore points of all applications. The methods that begin a workflow return its id. */
export class RestorePoints {
  readonly #init: RestorePointsInit;
  /** The applications whose rollouts are getting their workflows. */
  readonly #beginning = new Set<string>();

  constructor(init: RestorePointsInit) {
    this.#init = init;
  }

  /** Returns those of one application, or of all. */
  async list(name?: string): Promise<Result<readonly PointReport[], string>> {
    const { records } = this.#init.root;
    const [all, reports] = await Promise.all([
      records.list(systemRecords.points),
      records.list(systemRecords.data.below('peer/')),
    ]);
    if (!all.ok || !reports.ok) return failure(unreachable);

    const found: PointReport[] = [];
    for (const one of name === undefined ? all.value.keys() : [name]) {
      const state = await records.transact((tx) => readAppState(tx, one));
      if (!state.ok) return failure(unreachable);
      if (state.value.app === undefined && name !== undefined)
        return failure(`there is no application ${name}. selfman apps lists them`);

      found.push(...pointReportsOf(state.value, [...reports.value.values()]));
    }

    return success(found);
  }

  async take(input: Pick<PointInput, 'app' | 'cause' | 'title'>, by: string): Begun {
    const { root, workflows, definitions } = this.#init;

    return (await reachesLevel(root, levelFor.restorePoints))
      ? workflows.begin(definitions.restorePoint, input, by)
      : failure(oldPeers);
  }

  delete(name: string, number: number): Promise<Result<object, string>> {
    return this.#transact(this.#init.root.records, async (tx) => {
      const state = await readAppState(tx, name);
      const point = pointWith(number, state);
      if (!point.ok) return point;
      if (isNeeded(point.value, state) || state.workflows.length > 0)
        return failure(`an operation on ${name} may need ${pointNameOf(number)}. selfman operations shows it`);

      const { next, points } = pointsIn(state);
      storePoints(tx, state, { next, points: points.filter((one) => one.number !== number) });
      return success({});
    });
  }

  async describe(name: string, target: RestoreTarget, isAdmin: boolean): Promise<Result<RestorePlanReport, string>> {
    const planned = await this.#plan(name, target, isAdmin);

    return planned.ok ? success(planReportOf(planned.value.app, planned.value.plan)) : planned;
  }

  async restore(name: string, target: RestoreTarget, by: string, isAdmin: boolean): Begun {
    const { workflows, definitions } = this.#init;
    const planned = await this.#plan(name, target, isAdmin);

    return planned.ok ? workflows.begin(definitions.appRestore, { app: name, plan: planned.value.plan }, by) : planned;
  }

  /** Begins the workflow for which a rollout waits. The manager repeats the call, so a failure needs no retry. */
  beginGuardWork(name: string): void {
    if (this.#beginning.has(name)) return;

    this.#beginning.add(name);
    void this.#beginGuardWork(name).finally(() => this.#beginning.delete(name));
  }

  /** Counts the age of all points, and removes the old and the lost ones. `records` must be fenced. */
  async sweep(records: RecordStore): Promise<void> {
    const all = await records.list(systemRecords.points);

    for (const name of all.ok ? all.value.keys() : [])
      await this.#transact(records, async (tx) => {
        const [state, reports] = await Promise.all([readAppState(tx, name), tx.list(systemRecords.dataStates)]);
        const { next, points } = pointsIn(state);
        const isLost = (point: RestorePoint): boolean =>
          lostPartsOf(point, { ...state, app: state.app!, reports }).length > 0;

        const kept = points.flatMap((point) => afterSweep(point, isLost(point)) ?? []);
        if (state.workflows.length === 0) storePoints(tx, state, { next, points: kept });
        return success(undefined);
      });
  }

  async #beginGuardWork(name: string): Promise<void> {
    const { workflows, definitions, lacksPeer } = this.#init;
    const input = await this.#read(name);
    const rollout = input.ok ? input.value.app.rollout : undefined;
    if (!input.ok || rollout?.guard === undefined || input.value.workflows.length > 0) return;

    const { to, by = system, guard } = rollout;
    const last = pointsIn(input.value).points.find(({ number }) => number === guard.lastPoint);
    const ofRollout = { app: name, nextRelease: to };

    if (guard.stage === 'saving' || guard.stage === 'saving-last') {
      const title = guard.hasBegun ? `before v${to} got the volumes` : `before v${to}`;
      const point = {
        ...ofRollout,
        stage: guard.stage,
        cause: 'release',
        title,
        lacksPeer: await lacksPeer(),
      } as const;
      await workflows.begin(definitions.restorePoint, point, by);
    } else if (guard.stage === 'keeping') {
      const title = `as the failed v${to} left it`;
      await workflows.begin(
        definitions.restorePoint,
        { ...ofRollout, stage: guard.stage, cause: 'release', title, comparesWith: last?.id },
        by,
      );
    } else if (guard.stage === 'undoing') {
      await workflows.begin(definitions.appRestore, { app: name, failed: to, ...undoOf(last, input.value) }, system);
    }
  }

  async #plan(
    name: string,
    target: RestoreTarget,
    isAdmin: boolean,
  ): Promise<Result<{ readonly app: App; readonly plan: RestorePlan }, string>> {
    if (!(await reachesLevel(this.#init.root, levelFor.restorePoints))) return failure(oldPeers);

    const input = await this.#read(name);
    if (!input.ok) return input;

    const { app } = input.value;
    const plan = await planOf(target, input.value, this.#init.listBackups);
    if (!plan.ok) return plan;

    return refusing(() => {
      if (!isAdmin) for (const number of [app.live, plan.value.release]) refuseOpen(releaseOf(app, number));
      return { app, plan: plan.value };
    });
  }

  async #read(name: string): Promise<Result<PlanInput, string>> {
    const { records } = this.#init.root;
    const [state, reports, repository] = await Promise.all([
      records.transact((tx) => readAppState(tx, name)),
      records.list(systemRecords.dataStates),
      records.get(systemRecords.repository),
    ]);
    if (!state.ok || !reports.ok || !repository.ok) return failure(unreachable);

    return refusing(() => ({
      ...state.value,
      app: existing(name, state.value.app),
      reports: reports.value,
      repository: repository.value,
    }));
  }

  async #transact<T>(
    records: RecordStore,
    body: (tx: RecordTransaction) => Promise<Result<T, string>>,
  ): Promise<Result<T, string>> {
    const done = await records.transact(body);
    this.#init.changed();

    return done.ok ? done.value : done;
  }
}

/** The workflow begins also without its point, because only its failure lets the application go on. */
function undoOf(point: RestorePoint | undefined, input: PlanInput): Pick<AppRestoreInput, 'plan' | 'problem'> {
  const plan = point === undefined ? failure('its restore point is gone') : planOfPoint(point, input);
  const nothing = { atMs: Date.now(), release: input.app.live, parts: [], uncovered: [] };

  return plan.ok ? { plan: plan.value } : { plan: nothing, problem: plan.error };
}

/** Returns undefined if the point goes. */
export function afterSweep(point: RestorePoint, isLost: boolean): RestorePoint | undefined {
  const sweeps = point.sweeps + 1;
  const lostSweeps = isLost ? (point.lostSweeps ?? 0) + 1 : 0;

  return sweeps > pointSweepsMax || lostSweeps > lostPointSweepsMax ? undefined : { ...point, sweeps, lostSweeps };
}

/** `make` may throw a sentence. */
function refusing<T>(make: () => T): Result<T, string> {
  try {
    return success(make());
  } catch (error) {
    return failure((error as Error).message);
  }
}
