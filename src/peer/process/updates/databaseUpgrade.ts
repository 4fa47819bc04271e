import {
  type App,
  dataNameOf,
  type MajorChange,
  obstacleOfApp,
  pointNameOf,
  type ReleaseContent,
  type Rollout,
  releaseValuePrefix,
  restoreStop,
  withoutStop,
  withStartAfterPoint,
} from '../../../apps/hosting/index.ts';
import { unknownResult } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { existing, withNextRelease } from '../hosting/index.ts';
import { addPoint, dropPoint, PointTaker, restoreCommandOf, type TakenPoint, whenAtRest } from '../points/index.ts';
import {
  addStop,
  type CommitContext,
  type RunContext,
  readAppState,
  type Step,
  type Workflow,
  waitProblemOf,
} from '../workflows/index.ts';
import { whenUnclaimed } from './freeApp.ts';
import { rehearsalBreakMsMax } from './limits.ts';
import { otherUpdateProblem, rehearsalSteps } from './rehearsal.ts';
import type { RehearsalState } from './rehearsalWork.ts';
import type { UpdateParts } from './updateParts.ts';
import { type Protection, UpgradedDatabase, type UpgradeTarget } from './upgradedDatabase.ts';

export interface DatabaseUpgradeInput {
  readonly app: string;
  readonly content: ReleaseContent;
  readonly majors: readonly MajorChange[];
  /** It also goes on after a rehearsal that has proved nothing. */
  readonly acceptsUnknown?: boolean;
}

interface State extends RehearsalState {
  /** That of the new release. It begins after the upgrade. */
  readonly rollout: Rollout;
  readonly taken: TakenPoint;
  readonly point: number;
  readonly protections: readonly Protection[];
  readonly isUnrehearsed: boolean;
}

type UpgradeStep = Step<DatabaseUpgradeInput, State>;
type Run = RunContext<DatabaseUpgradeInput, State>;
type Commit = CommitContext<DatabaseUpgradeInput, State>;

const { apps } = systemRecords;

/** PG-20: deploys a release whose databases have later major versions. The application is stopped while they are copied. */
export function databaseUpgrade(parts: UpdateParts): Workflow<DatabaseUpgradeInput, State> {
  const forEach = <T>(context: Run, work: (database: UpgradedDatabase) => Promise<T>): Promise<T[]> =>
    Promise.all(targetsOf(context).map((target) => work(new UpgradedDatabase(parts, target, context))));

  const steps: readonly UpgradeStep[] = [
    ...withClaimAtEnd(parts, withAcceptance(rehearsalSteps(parts))),
    { text: 'saves the old data', run: (context) => save(parts, context), commit: storePoint, undo: startAgain },
    {
      text: 'copies and verifies the databases',
      run: async (context) => void (await forEach(context, (database) => database.prepare())),
    },
    {
      text: 'replaces the databases',
      isPointOfNoReturn: true,
      run: async (context) => void (await forEach(context, (database) => database.replace())),
      commit: beginRollout,
    },
    {
      text: 'waits for standbys and a backup',
      hasNoClaim: true,
      run: async (context) => ({ protections: await forEach(context, (one) => one.whenProtected()) }),
      commit: finish,
    },
  ];

  return {
    kind: 'database-upgrade',
    version: 1,
    hasOutput: true,
    breakMsMax: rehearsalBreakMsMax,
    describe: ({ app }) => ({ app, title: `the upgrade of the databases of ${app}` }),
    admit: (tx) => otherUpdateProblem(tx),
    canRunHere: () => parts.runner !== undefined,
    steps,
  };
}

/** After an unknown result that is accepted, the remaining steps of the rehearsal only remove its copy. */
function withAcceptance(steps: readonly UpgradeStep[]): readonly UpgradeStep[] {
  const accept = async (error: Error, { input, say }: Run): Promise<Partial<State>> => {
    if (!input.acceptsUnknown || !error.message.startsWith(unknownResult)) throw error;

    await say(`The rehearsal has not passed: ${error.message}.`);
    return { isUnrehearsed: true };
  };

  return steps.map((step) => ({
    ...step,
    run: async (context): Promise<Partial<State>> =>
      context.state.isUnrehearsed ? {} : ((await step.run!(context).catch((error) => accept(error, context))) ?? {}),
    commit: async (tx, context): Promise<Partial<State>> =>
      (await (context.state.isUnrehearsed ? steps[0]!.undo : step.commit)?.(tx, context)) ?? {},
  }));
}

/** The transaction that ends the rehearsal stops the application. So the new images always belong to some release. */
function withClaimAtEnd(parts: UpdateParts, steps: readonly UpgradeStep[]): readonly UpgradeStep[] {
  const last = steps.at(-1)!;

  const run = async (context: Run): Promise<Partial<State>> => {
    const result = (await last.run!(context)) ?? {};
    await whenUnclaimed(context);

    return result;
  };
  const commit = async (tx: RecordTransaction, context: Commit): Promise<Partial<State>> => {
    await last.commit!(tx, context);

    return stopApp(parts, tx, context);
  };

  return [...steps.slice(0, -1), { ...last, run, commit }];
}

async function stopApp({ seal }: UpdateParts, tx: RecordTransaction, context: Commit): Promise<Partial<State>> {
  const { input, by, say } = context;
  const state = await readAppState(tx, input.app);
  const app = existing(input.app, state.app);

  const problem = obstacleOfApp(app) ?? waitProblemOf(state, 'data');
  if (problem !== undefined) throw new Error(problem);
  if (app.live !== (context.state.release ?? app.live))
    throw new Error(`${app.name} has got another release meanwhile`);

  // No release goes yet, because an undo needs them all.
  const origin = { by, cause: 'database-upgrade' } as const;
  const next = withNextRelease({ ...state, app }, { content: input.content, origin, allowsPoints: true }, seal);
  tx.put(apps.at(app.name), { ...app, releases: [...app.releases, next.releases.at(-1)!] });
  await addStop(tx, app.name, { owner: restoreStop, by, reason: 'its databases are not completely upgraded' });

  say(`Stopping ${app.name}.`);
  return { rollout: next.rollout! };
}

/** OPS-1: from the hold of this point on, the databases refuse clients. */
async function save(parts: UpdateParts, context: Run): Promise<Partial<State>> {
  await whenAtRest(parts.apps, context);
  const taken = await new PointTaker(parts, { app: context.input.app, awaits: 'all' }, context).take();

  const [lacking] = taken.uncovered;
  if (lacking !== undefined) throw new Error(`${lacking.name} is in no restore point, because ${lacking.reason}`);

  return { taken };
}

async function storePoint(tx: RecordTransaction, { input, state, by, say }: Commit): Promise<Partial<State>> {
  const present = await readAppState(tx, input.app);
  const app = existing(input.app, present.app);
  const nextRelease = state.rollout!.to;

  const origin = { cause: 'release', title: `before v${nextRelease} upgraded PostgreSQL`, nextRelease, by } as const;
  const { number } = addPoint(tx, { ...present, app }, state.taken!, { ...origin, isBeforeUpgrade: true })!;

  say(`Restore point ${pointNameOf(number)} has v${app.live} and the old data.`);
  for (const { service, from, to } of input.majors) say(`Copying ${service} from PostgreSQL ${from} to ${to}.`);
  return { point: number };
}

function targetsOf({ input, state: { taken } }: Run): readonly UpgradeTarget[] {
  return input.majors.map(({ service, to }) => {
    const name = dataNameOf(input.app, service);
    const saved = taken!.parts.find((part) => part.kind === 'database' && part.name === name) as UpgradeTarget['saved'];

    return { name, major: to, saved, point: taken!.id };
  });
}

async function startAgain(tx: RecordTransaction, { input, state, say }: Commit): Promise<void> {
  await dropPoint(tx, input.app, state.point);

  const app = await tx.get(apps.at(input.app));
  if (app === undefined) return;

  const releases = app.releases.filter(({ number }) => number !== state.rollout!.to);
  tx.put(apps.at(app.name), withoutStop({ ...app, releases }, restoreStop));
  say(`${app.name} starts again with its old databases.`);
}

async function beginRollout(tx: RecordTransaction, { input, state, say }: Commit): Promise<void> {
  const app = await tx.get(apps.at(input.app));
  if (app === undefined || app.live === 0) return;

  const own = Object.entries(input.content.secrets).filter(([name]) => !name.startsWith(releaseValuePrefix));
  const rollout = { ...state.rollout!, sinceMs: Date.now(), beganMs: Date.now() };
  const next: App = {
    ...withoutStop(app, restoreStop),
    rollout,
    secrets: { ...app.secrets, ...Object.fromEntries(own) },
  };

  tx.put(apps.at(app.name), withStartAfterPoint(next, state.point!));
  for (const { service, to } of input.majors)
    say(`${service} runs PostgreSQL ${to}, with the same roles, rows and sequences.`);
  say(`To undo that, with all later changes of its data: ${restoreCommandOf(app.name, { number: state.point! })}`);
}

async function finish(_: RecordTransaction, { state, say }: Commit): Promise<void> {
  const protections = state.protections!;

  if (protections.includes('lacking'))
    say('Warning: a standby or the first backup is still missing. selfman apps data shows why.');
  else if (!protections.includes('gone')) say('The new version has its first backup, and its other copies follow.');
}
