import { type App, partsOfDataName, pointNameOf, type RestorePoint, releaseOf } from '../../../apps/hosting/index.ts';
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
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { poll } from '../core/timeLimit.ts';
import { refuseOpen } from '../hosting/index.ts';
import { readAppState, type Workflows } from '../workflows/index.ts';
import { addCopy, checkCopyName, copyOf } from './appCopy.ts';
import type { appRestore } from './appRestore.ts';
import { breakMsMax } from './limits.ts';
import { readPlanInput, refusing } from './planInput.ts';
import { isNeeded, pointsIn, storePoints } from './pointRecords.ts';
import { planReportOf, pointReportsOf } from './pointReports.ts';
import { titleForCopy } from './pointTexts.ts';
import type { PointInput, restorePoint } from './pointWorkflow.ts';
import {
  planOfCopy,
  planOfPoint,
  planOfTarget,
  pointWith,
  type RestorePlan,
  type RestoreTarget,
} from './restorePlan.ts';
import { type Listing, planOfTime } from './timePlan.ts';

export interface RestorePointsInit {
  readonly root: Root;
  readonly workflows: Workflows;
  readonly definitions: {
    readonly restorePoint: ReturnType<typeof restorePoint>;
    readonly appRestore: ReturnType<typeof appRestore>;
  };
  /** Undefined without a repository. */
  listBackups(): Promise<Listing | undefined>;
  changed(): void;
}

type Begun = Promise<Result<string, string>>;

const oldPeers = 'restore points need the current version on all peers. Upgrade them first';

/** The restore points of all applications. The methods that begin a workflow return its id. */
export class RestorePoints {
  readonly #init: RestorePointsInit;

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
    const before = await readPlanInput(root.records, input.app);
    if (!before.ok) return success(undefined);

    let begun = await this.take(input, by);
    if (!begun.ok && begun.error.startsWith(outcomeIsOpen)) begun = await this.take(input, by);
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
    const point = await this.takeAndWait({ app, cause: 'copy', title: titleForCopy(copy) }, by);
    if (!point.ok) return point;

    const input = await readPlanInput(this.#init.root.records, app);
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

    const { app } = planned.value;
    const plan = planOfCopy(app, planned.value.plan);
    const created = await addCopy(this.#init.root, copyOf(app, copy, plan.release, by));
    return created.ok ? success(plan) : created;
  }

  async delete(name: string, number: number): Promise<Result<object, string>> {
    const done = await this.#init.root.records.transact(async (tx): Promise<Result<object, string>> => {
      const state = await readAppState(tx, name);
      const point = pointWith(number, state);
      if (!point.ok) return point;
      if (isNeeded(point.value, state) || state.workflows.length > 0)
        return failure(`an operation on ${name} may need ${pointNameOf(number)}. selfman operations shows it`);

      const all = pointsIn(state);
      storePoints(tx, state, { ...all, points: all.points.filter((one) => one.number !== number) });
      return success({});
    });
    this.#init.changed();

    return done.ok ? done.value : done;
  }

  /** `copy`: the name of the new application that would get the data. */
  async describe(
    name: string,
    target: RestoreTarget,
    isAdmin: boolean,
    copy?: string,
  ): Promise<Result<RestorePlanReport, string>> {
    const planned = await this.#plan(name, target, isAdmin);
    if (!planned.ok) return planned;

    const { app, plan } = planned.value;
    if (copy === undefined) return success(planReportOf(app, plan));

    const free = await checkCopyName(this.#init.root, copy);
    return free.ok ? success(planReportOf(app, planOfCopy(app, plan), copy)) : free;
  }

  async restore(name: string, target: RestoreTarget, by: string, isAdmin: boolean): Begun {
    const { workflows, definitions } = this.#init;
    const planned = await this.#plan(name, target, isAdmin);

    return planned.ok ? workflows.begin(definitions.appRestore, { app: name, plan: planned.value.plan }, by) : planned;
  }

  async #plan(
    name: string,
    target: RestoreTarget,
    isAdmin: boolean,
  ): Promise<Result<{ readonly app: App; readonly plan: RestorePlan }, string>> {
    if (!(await reachesLevel(this.#init.root, levelFor.restorePoints))) return failure(oldPeers);

    const input = await readPlanInput(this.#init.root.records, name);
    if (!input.ok) return input;

    const { app } = input.value;
    const plan =
      target.kind === 'time'
        ? await planOfTime(target.atMs, input.value, this.#init.listBackups)
        : planOfTarget(target, input.value);
    if (!plan.ok) return plan;

    return refusing(() => {
      if (!isAdmin) for (const number of [app.live, plan.value.release]) refuseOpen(releaseOf(app, number));
      return { app, plan: plan.value };
    });
  }
}
