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
import type { SecretSeal } from '../core/secretSeal.ts';
import { poll } from '../core/timeLimit.ts';
import { existing, refuseOpen } from '../hosting/index.ts';
import { withNewestDatabasePasswords } from '../secrets/index.ts';
import { readAppState, type Workflows } from '../workflows/index.ts';
import { addCopy, checkCopyName, copyOf } from './appCopy.ts';
import type { appRestore } from './appRestore.ts';
import { lossOf } from './coverage.ts';
import { pointWaitMsMax } from './limits.ts';
import { readPlaces, readPlanInput, refusing } from './planInput.ts';
import { isNeeded, notePartRestore, pointsIn, storePoints } from './pointRecords.ts';
import { planReportOf, pointReportsOf } from './pointReports.ts';
import { wake } from './pointSurvey.ts';
import { missedStart, titleForCopy, withoutPointAdvice } from './pointTexts.ts';
import type { PointInput, restorePoint } from './pointWorkflow.ts';
import {
  planOfCopy,
  planOfPoint,
  planOfTarget,
  pointWith,
  type RestorePlan,
  type RestoreTarget,
  withLostParts,
} from './restorePlan.ts';
import { type Listing, planOfTime } from './timePlan.ts';

export interface RestorePointsInit {
  readonly root: Root;
  readonly seal: SecretSeal;
  readonly workflows: Workflows;
  readonly definitions: {
    readonly restorePoint: ReturnType<typeof restorePoint>;
    readonly appRestore: ReturnType<typeof appRestore>;
  };
  /** Undefined without a repository. */
  listBackups(): Promise<Listing | undefined>;
  changed(): void;
}

type PointOrder = Pick<PointInput, 'app' | 'cause' | 'title' | 'awaits'>;

/** The requester of a change. `mayLackPoint`: it goes on without its restore point. */
export interface Changer {
  readonly by: string;
  readonly mayLackPoint?: boolean | undefined;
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
    const [all, reports, places] = await Promise.all([
      records.list(systemRecords.points),
      records.list(systemRecords.data.below('peer/')),
      readPlaces(this.#init.root),
    ]);
    if (!all.ok || !reports.ok || !places.ok) return failure(unreachable);

    const found: PointReport[] = [];
    for (const one of name === undefined ? all.value.keys() : [name]) {
      const state = await records.transact((tx) => readAppState(tx, one));
      if (!state.ok) return failure(unreachable);
      if (state.value.app === undefined && name !== undefined)
        return failure(`there is no application ${name}. selfman apps lists them`);

      found.push(...pointReportsOf(state.value, [...reports.value.values()], places.value));
    }

    return success(found);
  }

  async take(input: PointOrder, by: string): Begun {
    const { root, workflows, definitions } = this.#init;

    return (await reachesLevel(root, levelFor.restorePoints))
      ? workflows.begin(definitions.restorePoint, input, by)
      : failure(oldPeers);
  }

  /** Returns the point when it is taken; undefined if there is nothing to take. It fails if it lacks awaited data. */
  async #takeAndWait(input: PointOrder, by: string): Promise<Result<RestorePoint | undefined, string>> {
    const { root, workflows } = this.#init;
    const before = await readPlanInput(root, input.app);
    if (!before.ok) return before.error === unreachable ? before : success(undefined);
    if (before.value.app.live === 0 || !(await reachesLevel(root, levelFor.restorePoints))) return success(undefined);

    const isRequired = input.awaits !== undefined;
    let begun = await this.take(input, by);
    if (!begun.ok && begun.error.startsWith(outcomeIsOpen)) begun = await this.take(input, by);
    if (!begun.ok) return isRequired || begun.error.startsWith(mustWaitFor) ? begun : success(undefined);

    const ended = await poll(async () => {
      const report = await workflows.read(begun.value);
      return report.ok && report.value && !isInProgress(report.value) ? report.value : undefined;
    }, pointWaitMsMax);
    if (ended === undefined)
      return failure(`${mustWaitFor}the restore point of ${input.app}. selfman operations shows why`);
    if (ended.state !== 'done' && isRequired) return failure(ended.problem ?? 'its restore point was cancelled');

    const after = await root.records.get(systemRecords.points.at(input.app));
    const isNew = ({ number, title }: RestorePoint): boolean =>
      number >= pointsIn(before.value).next && title === input.title;
    return after.ok ? success(after.value?.points.find(isNew)) : failure(unreachable);
  }

  /** POINT-6: begins to change one part of an application after a point. That goes again if the change is refused. */
  async after<T>(
    cause: 'restore' | 'conversion',
    part: string,
    { by, mayLackPoint }: Changer,
    begin: () => Promise<Result<T, string>>,
  ): Promise<Result<T, string>> {
    if (part === localApp) return begin();

    const { root } = this.#init;
    const { app } = partsOfDataName(part);
    const input = await readPlanInput(root, app);
    const isLost = input.ok && input.value.sets.some((set) => set.name === part && lossOf(set, input.value));

    const awaits = mayLackPoint || isLost ? undefined : [part];
    const point = await this.#takeAndWait({ app, cause, title: `before the ${cause} of ${part}`, awaits }, by);
    if (!point.ok)
      return point.error.startsWith(missedStart) ? failure(`${point.error}. ${withoutPointAdvice}`) : point;

    const begun = await begin();
    const isRefused = !begun.ok && !begun.error.startsWith(outcomeIsOpen);
    if (isRefused && point.value !== undefined) await this.delete(app, point.value.number);
    if (!isRefused && input.ok && cause === 'restore') await root.records.transact((tx) => notePartRestore(tx, app));
    return begun;
  }

  /** Returns the plan for a copy of an application in its present state; undefined if no point can be taken. */
  async planOfNow(app: string, copy: string, by: string): Promise<Result<RestorePlan | undefined, string>> {
    const point = await this.#takeAndWait({ app, cause: 'copy', title: titleForCopy(copy), awaits: 'all' }, by);
    if (!point.ok) return point;

    const input = await readPlanInput(this.#init.root, app);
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
    const databases = plan.parts.flatMap((part) => (part.kind === 'database' ? part.name : []));
    const original = withNewestDatabasePasswords(app, plan.release, databases, this.#init.seal);
    if (databases.length > 0 && plan.point === undefined)
      await this.#init.root.records.transact(async (tx) =>
        wake(tx, existing(name, (await readAppState(tx, name)).app)),
      );

    const created = await addCopy(this.#init.root, copyOf(original, copy, plan.release, by));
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

  async restore(name: string, target: RestoreTarget, { by, mayLackPoint }: Changer, isAdmin: boolean): Begun {
    const { workflows, definitions } = this.#init;
    const planned = await this.#plan(name, target, isAdmin);
    if (!planned.ok) return planned;

    return workflows.begin(definitions.appRestore, { app: name, plan: planned.value.plan, mayLackPoint }, by);
  }

  async #plan(
    name: string,
    target: RestoreTarget,
    isAdmin: boolean,
  ): Promise<Result<{ readonly app: App; readonly plan: RestorePlan }, string>> {
    if (!(await reachesLevel(this.#init.root, levelFor.restorePoints))) return failure(oldPeers);

    const input = await readPlanInput(this.#init.root, name);
    if (!input.ok) return input;

    const { app } = input.value;
    const plan =
      target.kind === 'time'
        ? await planOfTime(target.atMs, input.value, this.#init.listBackups)
        : planOfTarget(target, input.value);
    if (!plan.ok) return plan;

    return refusing(() => {
      if (!isAdmin) for (const number of [app.live, plan.value.release]) refuseOpen(releaseOf(app, number));
      return { app, plan: withLostParts(plan.value, input.value) };
    });
  }
}
