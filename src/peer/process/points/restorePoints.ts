import {
  type App,
  lostPointSweepsMax,
  partsOfDataName,
  pointNameOf,
  pointSweepsMax,
  type RestorePoint,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import {
  isInProgress,
  localApp,
  mustWaitFor,
  outcomeIsOpen,
  type PointReport,
  type RestorePlanReport,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { type RecordStore, type RecordTransaction, unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { poll } from '../core/timeLimit.ts';
import { existing, refuseOpen } from '../hosting/index.ts';
import { readAppState, type Workflows } from '../workflows/index.ts';
import { addCopy, copyOf } from './appCopy.ts';
import type { AppRestoreInput, appRestore } from './appRestore.ts';
import { breakMsMax } from './limits.ts';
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

  /** Returns the point when it is taken; undefined if none could be. It fails only if it must wait for another operation. */
  async takeAndWait(
    input: Pick<PointInput, 'app' | 'cause' | 'title'>,
    by: string,
  ): Promise<Result<RestorePoint | undefined, string>> {
    const { root, workflows } = this.#init;
    const before = await this.#read(input.app);
    if (!before.ok) return success(undefined);

    const begun = await this.take(input, by);
    if (!begun.ok) return begun.error.startsWith(mustWaitFor) ? begun : success(undefined);

    await poll(async () => {
      const report = await workflows.read(begun.value);
      return report.ok && !(report.value && isInProgress(report.value)) ? true : undefined;
    }, breakMsMax);

    const after = await root.records.get(systemRecords.points.at(input.app));
    const isNew = ({ number, title }: RestorePoint): boolean =>
      number >= pointsIn(before.value).next && title === input.title;
    return success(after.ok ? after.value?.points.find(isNew) : undefined);
  }

  /** Begins to change one part of an application after a point. That goes again if the change is refused. */
  async after<T>(
    cause: 'restore' | 'conversion',
    part: string,
    by: string,
    begin: () => Promise<Result<T, string>>,
  ): Promise<Result<T, string>> {
    if (part === localApp) return begin();

    const { app } = partsOfDataName(part);
    const point = await this.takeAndWait({ app, cause, title: `before the ${cause} of ${part}` }, by);
    if (!point.ok) return point;

    const begun = await begin();
    if (!begun.ok && !begun.error.startsWith(outcomeIsOpen) && point.value !== undefined)
      await this.delete(app, point.value.number);
    return begun;
  }

  /** Returns the plan for a copy of an application in its present state; undefined if no point can be taken. */
  async planOfNow(app: string, copy: string, by: string): Promise<Result<RestorePlan | undefined, string>> {
    const point = await this.takeAndWait({ app, cause: 'copy', title: `for the copy ${copy}` }, by);
    if (!point.ok) return point;

    const input = await this.#read(app);
    const plan = point.value && input.ok ? planOfPoint(point.value, input.value) : undefined;
    return success(plan?.ok ? plan.value : undefined);
  }

  /** Creates an application with the release of a plan. It waits for its data. Returns that plan. */
  async createCopy(
    name: string,
    copy: string,
    target: RestoreTarget,
    by: string,
    isAdmin: boolean,
  ): Promise<Result<RestorePlan, string>> {
    const planned = await this.#plan(name, target, isAdmin);
    if (!planned.ok) return planned;

    const { app, plan } = planned.value;
    const created = await addCopy(this.#init.root, copyOf(app, copy, plan.release, by));
    return created.ok ? success(plan) : created;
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

  /** `copy`: the name of the new application that would get the data. */
  async describe(
    name: string,
    target: RestoreTarget,
    isAdmin: boolean,
    copy?: string,
  ): Promise<Result<RestorePlanReport, string>> {
    const planned = await this.#plan(name, target, isAdmin);

    return planned.ok ? success(planReportOf(planned.value.app, planned.value.plan, copy)) : planned;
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
