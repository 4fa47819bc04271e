import {
  type App,
  dataNameOf,
  type GuardStage,
  pointsMax,
  type RestorePoint,
  releaseOf,
  removalOf,
  stoppedAtStart,
  withGuard,
  withObstacle,
  withoutBeginning,
} from '../../../apps/hosting/index.ts';
import { keeperOf } from '../../../apps/hosting/service/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { existing, openSessionOf } from '../hosting/index.ts';
import { type AppState, type CommitContext, readAppState, type Workflow, waitProblemOf } from '../workflows/index.ts';
import { breakMsMax } from './limits.ts';
import { addPoint, endHolds, type PointOrigin, pointsIn } from './pointRecords.ts';
import { type PointRequest, PointTaker, type PointTakerParts, type TakenPoint } from './pointTaker.ts';
import { takenLines } from './pointTexts.ts';

export interface PointInput extends PointRequest, Omit<PointOrigin, 'by'> {
  /** The stage in which the rollout of `nextRelease` waits for it. */
  readonly stage?: Extract<GuardStage, 'saving' | 'saving-last' | 'keeping'>;
  /** A peer was absent at its start. */
  readonly lacksPeer?: boolean;
}

interface State {
  readonly taken: TakenPoint;
}

type Commit = CommitContext<PointInput, State>;

const { apps } = systemRecords;

/** Takes a restore point, and lets the rollout that waits for it go on. */
export function restorePoint(parts: PointTakerParts): Workflow<PointInput, State> {
  return {
    kind: 'restore-point',
    version: 1,
    breakMsMax,
    describe: ({ app }) => ({ app, title: `the restore point of ${app}` }),
    admit,
    steps: [
      {
        text: 'marks the data',
        run: async (context) => ({ taken: await new PointTaker(parts, context.input, context).take() }),
        commit: store,
        undo: giveUp,
      },
    ],
  };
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

  const requested = pointsIn(state).points.filter((one) => one.cause === 'request');
  return cause === 'request' && requested.length >= pointsMax.requested
    ? `${name} has ${pointsMax.requested} requested restore points. Delete one with selfman points delete`
    : undefined;
}

function isAwaited(app: App | undefined, { stage, nextRelease }: PointInput): app is App {
  return stage !== undefined && app?.rollout?.to === nextRelease && app?.rollout?.guard?.stage === stage;
}

async function store(tx: RecordTransaction, { input, state: { taken }, by, say }: Commit): Promise<void> {
  const { cause, title, release, ahead, nextRelease } = input;
  const state = await readAppState(tx, input.app);
  const app = existing(input.app, state.app);

  const point = addPoint(tx, { ...state, app }, taken!, { cause, title, release, ahead, nextRelease, by });
  if (point === undefined && cause === 'request') throw new Error(emptyText(input.app, taken!));

  const lines = takenLines(taken!, point);
  for (const line of lines) say(line);
  if (isAwaited(app, input)) tx.put(apps.at(app.name), afterPoint(app, { point, taken, lines }));
}

function emptyText(app: string, { uncovered }: TakenPoint): string {
  const reasons = uncovered.map(({ name, reason }) => `${name} cannot be in it, because ${reason}`);

  return reasons.join('. ') || `${app} has no data. selfman rollback takes back its code and settings`;
}

/** The rollout goes on without the point. */
async function giveUp(tx: RecordTransaction, { input }: Commit): Promise<void> {
  await endHolds(tx, input.app);

  const app = await tx.get(apps.at(input.app));
  const lines = ['Warning: the restore point has failed. selfman operations --all shows why.'];
  if (isAwaited(app, input)) tx.put(apps.at(app.name), afterPoint(app, { lines }));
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
