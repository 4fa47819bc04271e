import {
  type AnySet,
  type App,
  dataNameOf,
  type GuardStage,
  isUnprepared,
  partsOfDataName,
  quotaProblemOf,
  type RestorePoint,
  releaseOf,
  removalOf,
  setOf,
  stoppedAtStart,
  withEndedRollout,
  withGuard,
  withObstacle,
  withoutBeginning,
} from '../../../apps/hosting/index.ts';
import { keeperOf } from '../../../apps/hosting/service/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { existing, openSessionOf } from '../hosting/index.ts';
import {
  type AppState,
  type CommitContext,
  type RunContext,
  readAppState,
  type Workflow,
  waitProblemOf,
} from '../workflows/index.ts';
import { addPoint, endHolds, type PointOrigin, pointsIn } from './pointRecords.ts';
import type { Gaps } from './pointSurvey.ts';
import { type PointRequest, PointTaker, type PointTakerParts, type TakenPoint } from './pointTaker.ts';
import { missedText, takenLines, withoutPointAdvice } from './pointTexts.ts';

export interface PointInput extends PointRequest, Omit<PointOrigin, 'by'> {
  /** The stage in which the rollout of `nextRelease` waits for it. */
  readonly stage?: Extract<GuardStage, 'checking' | 'saving' | 'saving-last' | 'keeping'>;
  /** A peer was absent at its start. */
  readonly lacksPeer?: boolean;
}

interface State {
  readonly taken: TakenPoint;
  /** In the stage `checking`, which takes no point. */
  readonly gaps: Gaps;
}

type Commit = CommitContext<PointInput, State>;

const { apps } = systemRecords;

/** Takes a restore point, and lets the rollout that waits for it go on. */
export function restorePoint(parts: PointTakerParts): Workflow<PointInput, State> {
  return {
    kind: 'restore-point',
    version: 1,
    describe: ({ app }) => ({ app, title: `the restore point of ${app}` }),
    admit,
    steps: [
      {
        text: 'marks the data',
        run: (context) => take(parts, context),
        commit: store,
        undo: giveUp,
      },
    ],
  };
}

async function take(parts: PointTakerParts, context: RunContext<PointInput, State>): Promise<Partial<State>> {
  const { input } = context;

  // A rollback may end the rollout meanwhile.
  const onSurvey = (tx: RecordTransaction, app: App, waitText: string | undefined): void => {
    if (input.stage === undefined) return;
    if (!isAwaited(app, input)) throw new Error('its rollout no longer waits for it');

    const isNews = waitText !== undefined && !app.rollout!.guard!.notes?.includes(waitText);
    if (isNews) tx.put(apps.at(app.name), withGuard(app, {}, [waitText]));
  };

  const taker = new PointTaker(parts, input, { ...context, onSurvey });
  return input.stage === 'checking' ? { gaps: await taker.check() } : { taken: await taker.take() };
}

async function admit(tx: RecordTransaction, state: AppState, input: PointInput): Promise<string | undefined> {
  const { name, app } = state;
  if (input.stage === undefined) return waitProblemOf(state, 'data') ?? requestProblemOf(state, input);
  if (!isAwaited(app, input) || state.workflows.length > 0) return 'its rollout does not wait for it';

  // POINT-2: later sessions note themselves.
  const obstacle = (await openSessionOf(tx, name)) ?? (input.lacksPeer ? 'a peer was absent' : undefined);
  if (obstacle !== undefined && input.stage === 'saving-last') tx.put(apps.at(name), withObstacle(app, obstacle));
  return undefined;
}

function requestProblemOf(state: AppState, { cause }: PointInput): string | undefined {
  const { name, app } = state;
  if (app === undefined || removalOf(app) !== undefined)
    return `there is no application ${name}. selfman apps lists them`;
  if (app.live === 0) return `${name} has no live release`;

  return quotaProblemOf(name, pointsIn(state), cause);
}

function isAwaited(app: App | undefined, { stage, nextRelease }: PointInput): app is App {
  return stage !== undefined && app?.rollout?.to === nextRelease && app?.rollout?.guard?.stage === stage;
}

async function store(
  tx: RecordTransaction,
  { input, state: { taken, gaps = taken! }, by, say }: Commit,
): Promise<void> {
  const { cause, title, release, ahead, nextRelease, precedes, awaits = [] } = input;
  const state = await readAppState(tx, input.app);
  const app = existing(input.app, state.app);
  const missed = gaps.missed.find(({ name }) => awaits === 'all' || awaits.includes(name));
  if (input.stage === undefined && missed !== undefined) throw new Error(missedText(missed));

  const refusal = isAwaited(app, input) ? refusalOf(app, gaps, state.sets) : undefined;
  if (refusal !== undefined || taken === undefined) {
    await endHolds(tx, app.name);
    if (isAwaited(app, input)) tx.put(apps.at(app.name), afterCheck(app, refusal));
    return;
  }

  // An incomplete point before a change of settings is not stored, because its restore would mix moments.
  const isUseless = precedes === 'settings' && gaps.missed.length > 0;
  const kept = isUseless ? { ...taken, parts: [] } : taken;
  const point = addPoint(tx, { ...state, app }, kept, { cause, title, release, ahead, nextRelease, precedes, by });
  if (point === undefined && cause === 'request') throw new Error(emptyText(input.app, taken));

  const lines = takenLines(taken, point);
  for (const line of lines) say(line);
  if (isAwaited(app, input)) tx.put(apps.at(app.name), afterPoint(app, { point, taken, lines }));
}

/** POINT-6: returns why a release must not go on with such a point, as a clause with advice. */
function refusalOf(app: App, { missed, permanent }: Gaps, sets: readonly AnySet[]): string | undefined {
  const rollout = app.rollout!;
  if (!rollout.guard!.isRequired || rollout.guard!.stage === 'keeping') return undefined;
  if (missed.length > 0) return `${missedText(missed[0]!)}. ${withoutPointAdvice}`;

  const { services, withoutPoints = [] } = releaseOf(app, rollout.to)!;
  const accepted = services
    .filter(({ name }) => withoutPoints.includes(name))
    .map((one) => dataNameOf(app.name, keeperOf(one)));
  const unaccepted = permanent.find((part) => setOf(part, sets)?.needsAcceptance && !accepted.includes(part.name));
  if (unaccepted === undefined || !isUnprepared(rollout)) return undefined;

  const keeper = partsOfDataName(unaccepted.name).service;
  const service = services.find((one) => one.keep !== undefined && keeperOf(one) === keeper)?.name;
  return (
    service &&
    `its release command could change ${unaccepted.name}, which no restore point can have: ${unaccepted.reason}. To accept that, add to its file: without_points: [${service}]`
  );
}

/** A release whose first steps have run is taken back, and keeps the point before those. */
function afterCheck(app: App, refusal: string | undefined): App {
  if (refusal === undefined) return withGuard(app, { stage: 'new', isChecked: true });

  return app.rollout!.guard!.hasBegun
    ? withEndedRollout(app, refusal, Date.now())
    : withoutBeginning(app, refusal, Date.now());
}

function emptyText(app: string, { uncovered }: TakenPoint): string {
  const reasons = uncovered.map(({ name, reason }) => `${name} cannot be in it, because ${reason}`);

  return reasons.join('. ') || `${app} has no data. selfman rollback takes back its code and settings`;
}

/** A rollout goes on without the point only if it needs none. */
async function giveUp(tx: RecordTransaction, { input }: Commit): Promise<void> {
  await endHolds(tx, input.app);

  const app = await tx.get(apps.at(input.app));
  if (!isAwaited(app, input)) return;

  const isRequired = app.rollout!.guard!.isRequired && input.stage !== 'keeping';
  const lines = ['Warning: the restore point has failed. selfman operations --all shows why.'];
  const refusal = `its restore point has failed, or was cancelled. ${withoutPointAdvice}`;
  tx.put(apps.at(app.name), isRequired ? afterCheck(app, refusal) : afterPoint(app, { lines }));
}

interface Outcome {
  readonly point?: RestorePoint | undefined;
  readonly taken?: TakenPoint | undefined;
  readonly lines: readonly string[];
}

export function afterPoint(app: App, { point, taken, lines }: Outcome): App {
  const guard = app.rollout!.guard!;
  const restarted = { ...app, rollout: { ...app.rollout!, sinceMs: Date.now() } };
  if (guard.stage === 'keeping') return withGuard(withoutUnchanged(app, taken), { stage: 'over', stopped: undefined });
  if (guard.stage === 'saving')
    return withGuard(restarted, { stage: 'beside', hasBegun: true, stopped: undefined, point: point?.number }, lines);

  const [lacking] = taken?.uncovered ?? [];
  const gap = lacking && `${lacking.name} is in no restore point, as ${lacking.reason}`;
  const refusal = guard.obstacle ?? gap ?? (taken === undefined ? 'its restore point has failed' : undefined);
  if (guard.isExclusive && refusal !== undefined) return withoutBeginning(app, refusal, Date.now());

  // A store mostly has caches and queues, and the old release would meet its changes anyway.
  const missing = taken?.uncovered.find(({ kind }) => kind !== 'store');
  const obstacle = missing ? `no point has ${missing.name}` : point === undefined ? 'there is no point' : undefined;
  const numbers = { point: guard.point ?? point?.number, lastPoint: point?.number };
  const started = withGuard(restarted, { stage: 'started', stopped: stoppedAtStart(app), ...numbers }, lines);

  return obstacle === undefined || guard.isExclusive ? started : withObstacle(started, obstacle);
}

/** POINT-4: a service returns to the live release if the failed one has ended without a change of its volume. */
function withoutUnchanged(app: App, taken: TakenPoint | undefined): App {
  const { to, guard } = app.rollout!;
  const wasAhead = (service: string): boolean => guard!.formerlyAhead?.includes(service) ?? false;
  const isUnchanged = (service: string): boolean => {
    const stored = releaseOf(app, to)!.services.find(({ name }) => name === service)!;
    return taken?.unchanged.includes(dataNameOf(app.name, keeperOf(stored))) ?? false;
  };

  const returns = (service: string): boolean =>
    guard!.stopped!.includes(service) && !wasAhead(service) && isUnchanged(service);
  const ahead = Object.entries(app.ahead ?? {}).filter(([service]) => !returns(service));
  return { ...app, ahead: ahead.length > 0 ? Object.fromEntries(ahead) : undefined };
}
