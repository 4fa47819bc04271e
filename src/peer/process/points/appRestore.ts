import {
  type App,
  isAmong,
  type PointPart,
  pointNameOf,
  quotaProblemOf,
  type Release,
  releaseOf,
  restoreStop,
  stopsOf,
  storeStopOf,
  withGuard,
  withLaterFiles,
  withNewerImages,
  withoutStop,
  withPresentPasswords,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import { existing } from '../hosting/index.ts';
import { withNewestDatabasePasswords } from '../secrets/index.ts';
import { incompleteStopOf, noteUnfinished, StoreRestore, type StoreRestoreParts } from '../storeRestore/index.ts';
import {
  type AppState,
  addStop,
  type CommitContext,
  type RunContext,
  readAppState,
  type Workflow,
  waitProblemOf,
} from '../workflows/index.ts';
import { whenAtRest } from './appRest.ts';
import { breakMsMax, slowRepositoryMs } from './limits.ts';
import { addPoint, endHolds, endRestore, pointsIn } from './pointRecords.ts';
import type { Gaps } from './pointSurvey.ts';
import { PointTaker, type PointTakerParts, type TakenPoint } from './pointTaker.ts';
import { missedText, namesText, restoreCommandOf, withoutPointAdvice } from './pointTexts.ts';
import type { PlannedPart, RestorePlan } from './restorePlan.ts';
import { type SetPart, StagedPart, type StagingParts } from './stagedParts.ts';

export type AppRestoreParts = StoreRestoreParts & StagingParts & PointTakerParts & { readonly seal: SecretSeal };

export interface AppRestoreInput {
  readonly app: string;
  readonly plan: RestorePlan;
  /** The release whose failure the system undoes. */
  readonly failed?: number | undefined;
  /** Why that is impossible. */
  readonly problem?: string;
  /** It goes on although the point that would undo it lacks some data. */
  readonly mayLackPoint?: boolean | undefined;
}

interface State {
  /** The owners of the stops that it has added. Others may stand for an earlier restore that is incomplete. */
  readonly stops: readonly string[];
  readonly taken: TakenPoint;
  /** The number of the point that undoes it. */
  readonly undo: number | undefined;
  readonly former: Pick<App, 'live' | 'ahead' | 'rollout'>;
  /** The secrets of the restored release, before it got the newest passwords of its databases. */
  readonly formerSecrets: Release['secrets'];
}

type Run = RunContext<AppRestoreInput, State>;
type Commit = CommitContext<AppRestoreInput, State>;
type StorePart = Extract<PlannedPart, { readonly kind: 'store' }>;

const { apps } = systemRecords;

/** Brings the release and all data of an application back to one moment. The application is stopped meanwhile. */
export function appRestore(parts: AppRestoreParts): Workflow<AppRestoreInput, State> {
  const work = new AppRestore(parts);

  return {
    kind: 'app-restore',
    version: 1,
    breakMsMax,
    describe: ({ app }) => ({ app, title: `the restore of ${app}` }),
    admit: async (_, state, input) => admissionProblemOf(state, input),
    steps: [
      { text: 'reads the backups', run: (context) => work.read(context), undo: giveUp },
      { text: 'stops the application', commit: stopApp, undo: startApp },
      {
        text: 'saves the present state',
        run: (context) => work.save(context),
        commit: (tx, context) => switchRelease(tx, context, parts.seal),
        undo: switchBack,
      },
      { text: 'prepares the data', run: (context) => work.prepare(context) },
      { text: 'replaces the data', isPointOfNoReturn: true, run: (context) => work.replace(context), commit: finish },
    ],
  };
}

function admissionProblemOf(state: AppState, { plan, failed, mayLackPoint }: AppRestoreInput): string | undefined {
  const { app } = state;
  if (failed !== undefined)
    return isUndoing(app, failed) && state.workflows.length === 0 ? undefined : 'its rollout does not wait for it';

  const hasPoint = plan.point === undefined || pointsIn(state).points.some(({ id }) => id === plan.point!.id);
  const isValid = app !== undefined && releaseOf(app, plan.release) !== undefined && hasPoint;
  const problem =
    waitProblemOf(state, 'data') ?? (isValid ? undefined : `${state.name} was changed meanwhile. Try again`);

  return problem ?? (mayLackPoint ? undefined : quotaProblemOf(state.name, pointsIn(state), 'restore'));
}

function isUndoing(app: App | undefined, failed: number | undefined): app is App {
  return app?.rollout?.guard?.stage === 'undoing' && app.rollout.to === failed;
}

class AppRestore {
  readonly #parts: AppRestoreParts;
  /** By name. Each keeps its keys while the signal of an attempt lasts. */
  readonly #stores = new WeakMap<AbortSignal, Map<string, StoreRestore>>();

  constructor(parts: AppRestoreParts) {
    this.#parts = parts;
  }

  /** A repository that hangs, and data that can get no point, must show before the application stops. */
  async read(context: Run): Promise<void> {
    const { problem, plan, failed } = context.input;
    if (problem !== undefined) throw new Error(problem);

    const needsBackups = plan.parts.some(
      (part) => (part.kind === 'database' && !part.isLocal) || (part.kind === 'folder' && part.snapshot),
    );
    const listed = needsBackups && failed === undefined ? this.#parts.data.listBackups() : undefined;
    const read = Promise.all([listed, this.#fetchStores(context)]);

    if ((await withTimeLimit(read, slowRepositoryMs)) === undefined)
      await context.say(
        'Still reading from the repository. If this lasts, check whether its bucket or server answers.',
      );
    await read;

    const request = pointRequestOf(context.input);
    if (request.awaits.length > 0) requireWhole(await new PointTaker(this.#parts, request, context).check(), request);
  }

  async save(context: Run): Promise<Partial<State>> {
    const { input } = context;
    await whenAtRest(this.#parts.apps, context);
    for (const part of storesIn(input)) await this.#storeOf(part, context).whenUnused(contextFor(part, context));

    const request = pointRequestOf(input);
    const taken = await new PointTaker(this.#parts, request, context).take();
    requireWhole(taken, request);

    return { taken };
  }

  /** A new owner must have the keys before anything is replaced. The volumes may have changed during the download. */
  async prepare(context: Run): Promise<void> {
    const sets = this.#setsOf(context);
    await Promise.all([this.#fetchStores(context), this.#saveStores(context), ...sets.map((set) => set.prepare())]);

    await Promise.all(sets.filter(({ isReversal }) => isReversal).map((set) => set.prepare()));
  }

  /** Volumes come first, because all other parts are ready, and can no longer be lost to a full disk. */
  async replace(context: Run): Promise<void> {
    const replaceStores = async (): Promise<void> => {
      for (const part of storesIn(context.input)) {
        const mark = await this.#parts.backups.mark();
        await this.#storeOf(part, context).replace({ ...contextFor(part, context), state: { mark } });
      }
    };

    const sets = this.#setsOf(context);
    await Promise.all(sets.filter(({ isReversal }) => isReversal).map((set) => set.replace()));
    await Promise.all([replaceStores(), ...sets.filter(({ isReversal }) => !isReversal).map((set) => set.replace())]);
  }

  async #fetchStores(context: Run): Promise<void> {
    for (const part of storesIn(context.input)) await this.#storeOf(part, context).fetch(contextFor(part, context));
  }

  /** BACKUP-13: without a local backup, the point that undoes the restore needs the last changes in the repository. */
  async #saveStores({ input, state, signal, say }: Run): Promise<void> {
    const unsaved = state.taken!.parts.filter((part) => part.kind === 'store' && part.local === undefined);
    const stores = storesIn(input).filter((store) => isAmong(unsaved, store));
    if (stores.length === 0) return;

    try {
      await this.#parts.backups.saveNow(signal);
    } catch (error) {
      if (signal.aborted || pointRequestOf(input).awaits.length > 0) throw error;
      await say(`Warning: the restore of ${namesText(stores)} may have no undo: ${(error as Error).message}`);
    }
  }

  #setsOf(context: Run): readonly StagedPart[] {
    const { input, state } = context;
    const sets = input.plan.parts.filter((part): part is SetPart => part.kind !== 'store');

    return sets
      .filter((part) => input.failed === undefined || !isUnchanged(part, state.taken!.parts))
      .map((part) => new StagedPart(this.#parts, part, context));
  }

  #storeOf({ name }: StorePart, { signal }: Run): StoreRestore {
    const stores = this.#stores.get(signal) ?? new Map<string, StoreRestore>();
    const store = stores.get(name) ?? new StoreRestore(this.#parts);
    this.#stores.set(signal, stores.set(name, store));

    return store;
  }
}

function storesIn({ plan }: AppRestoreInput): readonly StorePart[] {
  return plan.parts.filter((part) => part.kind === 'store');
}

/** POINT-6: an automatic undo discards only what the failed release has written. */
function pointRequestOf({ app, plan, failed, mayLackPoint }: AppRestoreInput) {
  const others = plan.parts.map(({ kind, name }) => ({ kind, name }));
  const awaits = mayLackPoint || failed !== undefined ? [] : others.map(({ name }) => name);

  return { app, others, awaits, lost: plan.lost?.map(({ name }) => name) ?? [] };
}

function requireWhole({ missed }: Gaps, { awaits }: { readonly awaits: readonly string[] }): void {
  const lacking = missed.find(({ name }) => awaits.includes(name));

  if (lacking !== undefined)
    throw new Error(`it could not be undone, because ${missedText(lacking)}. ${withoutPointAdvice}`);
}

function contextFor({ name, atMs, version }: StorePart, context: Run): Parameters<StoreRestore['replace']>[0] {
  const save = (): Promise<void> => context.save({});

  return { ...context, input: { from: name, to: name, atMs, version, prefersLocal: true }, state: {}, save };
}

/** Whether no transaction has begun between the marks of two points. No client was connected at the first one. */
function isUnchanged(part: SetPart, present: readonly PointPart[]): boolean {
  const now = present.find(({ kind, name }) => kind === part.kind && name === part.name);
  if (part.kind !== 'database' || now?.kind !== 'database') return false;

  return now.lineage === part.mark?.lineage && now.xid === part.mark.xid + 1;
}

/** POINT-4: the data of a failed release stays, and so do its images. */
async function giveUp(tx: RecordTransaction, { input, state }: Commit): Promise<void> {
  await endRestore(tx, input.app, { undo: input.failed === undefined ? state.undo : undefined });

  const app = await tx.get(apps.at(input.app));
  if (!isUndoing(app, input.failed)) return;

  const obstacle = 'its restore has not succeeded. selfman operations --all shows why';
  const services = releaseOf(app, input.failed!)!.services.map(({ name }) => name);
  tx.put(apps.at(app.name), withoutStop(withNewerImages(withGuard(app, { obstacle }), services), restoreStop));
}

async function stopApp(tx: RecordTransaction, { input, by, say }: Commit): Promise<Partial<State>> {
  const { app: name, plan } = input;
  const before = stopsOf(existing(name, await tx.get(apps.at(name)))).map(({ owner }) => owner);
  const releases = [...(plan.otherReleases ?? []), plan.release];
  const own = { owner: restoreStop, by, reason: 'it is not completely restored', releases };
  const stops = [own, ...storesIn(input).map((store) => incompleteStopOf(store.name, by))];

  for (const stop of stops) if (await addStop(tx, name, stop)) say(`Stopping ${name}.`);

  // This protects the point that it reads.
  await endHolds(tx, name);
  return { stops: stops.map(({ owner }) => owner).filter((owner) => !before.includes(owner)) };
}

async function startApp(tx: RecordTransaction, { input, state }: Commit): Promise<void> {
  const app = await tx.get(apps.at(input.app));

  if (app !== undefined) tx.put(apps.at(app.name), (state.stops ?? []).reduce(withoutStop, app));
}

/** The release changes before the data, because its images run the databases. */
async function switchRelease(
  tx: RecordTransaction,
  { input, state: { taken }, by, say }: Commit,
  seal: SecretSeal,
): Promise<Partial<State>> {
  const { plan, failed } = input;
  const state = await readAppState(tx, input.app);
  const app = existing(input.app, state.app);

  const origin =
    failed === undefined
      ? ({ cause: 'restore', title: `before the restore to ${momentText(plan)}` } as const)
      : ({ cause: 'failure', title: `as the failed v${failed} left it`, release: failed } as const);
  const undo = addPoint(tx, { ...state, app }, taken!, { ...origin, by });
  if (undo !== undefined) say(`To undo this restore: ${restoreCommandOf(app.name, undo)}`);
  else if (taken!.parts.length > 0)
    say('Warning: this restore has no undo, because there are too many restore points.');

  for (const { name, reason } of taken!.uncovered.filter((one) => plan.parts.some((part) => part.name === one.name)))
    say(`Warning: the restore of ${name} has no undo, because ${reason}.`);

  // After a rollback the data may still have the changes of the later release, so that fact must stay.
  const followsRollback = app.rollout?.rolledBackBy !== undefined && !app.rollout.isDataOnly;
  const isDataOnly = plan.release === app.live && !followsRollback;

  const nowMs = Date.now();
  const rollout = {
    to: plan.release,
    phase: 'live',
    sinceMs: nowMs,
    beganMs: nowMs,
    reason: '',
    rolledBackBy: by,
    ...(isDataOnly && { isDataOnly }),
  } as const;
  const prepared = withLaterFiles(withPresentPasswords(app, plan.release), plan.release, nowMs);
  const databases = plan.parts.flatMap(({ kind, name }) => (kind === 'database' ? name : []));
  const renewed = withNewestDatabasePasswords(prepared, plan.release, databases, seal);
  if (failed === undefined) tx.put(apps.at(app.name), { ...renewed, live: plan.release, ahead: plan.ahead, rollout });

  const former = { live: app.live, ahead: app.ahead, rollout: app.rollout };
  return { undo: undo?.number, former, formerSecrets: releaseOf(prepared, plan.release)!.secrets };
}

async function switchBack(tx: RecordTransaction, { input, state: { former, formerSecrets } }: Commit): Promise<void> {
  const app = await tx.get(apps.at(input.app));
  if (former === undefined || input.failed !== undefined || app === undefined || app.live === 0) return;

  const releases = app.releases.map((one) =>
    one.number === input.plan.release ? { ...one, secrets: formerSecrets ?? one.secrets } : one,
  );
  tx.put(apps.at(app.name), { ...app, ...former, ahead: former.ahead, releases });
}

async function finish(tx: RecordTransaction, { input, state, say }: Commit): Promise<void> {
  const { app: name, plan, failed } = input;
  const stores = storesIn(input).map((store) => store.name);
  for (const store of stores) await noteUnfinished(tx, store, undefined);

  const kept = plan.uncovered.length === 0 ? '' : `, except for ${namesText(plan.uncovered)}`;
  say(`${name} is restored to ${momentText(plan)}, with v${plan.release}${kept}.`);

  const app = await tx.get(apps.at(name));
  if (app === undefined) return;

  const started = [restoreStop, ...stores.map(storeStopOf)].reduce(withoutStop, app);
  if (started.isStopped) say(`${name} is stopped. To start it: selfman apps start ${name}`);

  const notes = [
    `The data is back as it was ${undoneMomentOf(app, failed)}${kept}. Nothing else had written since.`,
    ...(state.undo === undefined ? [] : [`Restore point ${pointNameOf(state.undo)} has what v${failed} left.`]),
  ];
  tx.put(apps.at(name), isUndoing(started, failed) ? afterUndo(started, notes) : started);
  await endRestore(tx, name, { endedMs: Date.now(), toMs: plan.atMs, release: plan.release });
}

/** A point from before a release command or a canary is still a choice. */
export function afterUndo(app: App, notes: readonly string[]): App {
  const { point, lastPoint, hasBegun } = app.rollout!.guard!;
  const choice = hasBegun && point !== lastPoint ? point : undefined;

  return withGuard(app, { stage: 'over', point: choice, isUndone: true }, notes);
}

function undoneMomentOf(app: App, failed: number | undefined): string {
  if (!app.rollout?.guard?.hasBegun) return `before v${failed}`;

  return releaseOf(app, failed!)?.prepare
    ? `after the release command of v${failed}`
    : `after the canary of v${failed}`;
}

function momentText({ point, atMs }: RestorePlan): string {
  return point === undefined ? new Date(atMs).toISOString() : pointNameOf(point.number);
}
