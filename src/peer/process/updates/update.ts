import { setTimeout as pause } from 'node:timers/promises';
import {
  type App,
  type AttemptEnd,
  admissionPagesOf,
  endOfAttempt,
  interrupted,
  isAsleep,
  isClosed,
  isFailure,
  isHeldBack,
  isRollingOut,
  noUpdates,
  obstacleOfApp,
  type ReadPage,
  type ReleaseContent,
  releaseOf,
  withCancelledRuns,
  withClients,
  withEndedAttempt,
  withEndedRollout,
  withSetback,
} from '../../../apps/hosting/index.ts';
import { type ImageChange, textOfChanges } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { whenAnswered } from '../data/index.ts';
import { existing, withNextRelease } from '../hosting/index.ts';
import {
  type CommitContext,
  type RunContext,
  readAppState,
  type Step,
  type Workflow,
  waitPollMs,
  waitProblemOf,
} from '../workflows/index.ts';
import { whenUnclaimed } from './freeApp.ts';
import { admissionSettleMs, migrationFactor, migrationMarginMs, silentMigrationMsMax, stopMsMax } from './limits.ts';
import { readApp, releaseWith } from './newImages.ts';
import { damageOf, openPages, pagesInUse, readPages, sealPages } from './pageReader.ts';
import { otherUpdateProblem } from './rehearsal.ts';
import type { UpdateParts } from './updateParts.ts';

export interface UpdateInput {
  readonly app: string;
  readonly changes: readonly ImageChange[];
  /** The live release that it replaces, and the time that the new one has needed in its rehearsal. */
  readonly live: number;
  readonly startMs: number | undefined;
}

interface State {
  readonly content: ReleaseContent;
  /** Sealed: the replies of the live release. */
  readonly before: string;
  readonly release: number;
  readonly point: number | undefined;
  /** Why it could not begin, or why its rollout has failed after clients had reached it. */
  readonly problem: string | undefined;
}

type Run = RunContext<UpdateInput, State>;
type Commit = CommitContext<UpdateInput, State>;

const { apps, placements, updates } = systemRecords;

/**
 * UPDATE-2: gives an application new images in an exclusive rollout, and admits its clients after its pages are checked.
 * The guard of the rollout takes the point and the undo, and needs the claim for that.
 */
export function update(parts: UpdateParts): Workflow<UpdateInput, State> {
  const steps: readonly Step<UpdateInput, State>[] = [
    {
      text: 'prepares the release',
      run: (context) => prepare(parts, context).catch((error) => noteProblem(error, context)),
      commit: (tx, context) => addRelease(parts, tx, context),
      undo: giveUp,
    },
    {
      text: 'holds the clients until the new release is checked',
      run: (context) => checkOrUndo(parts, context),
      commit: admit,
    },
    {
      text: 'has admitted the clients',
      isPointOfNoReturn: true,
      run: async (context) => void (await whenEnded(context)),
      commit: finish,
    },
  ];

  return {
    kind: 'update',
    version: 1,
    attemptsMax: 3,
    describe: ({ app }) => ({ app, title: `the update of ${app}` }),
    admit: (tx) => otherUpdateProblem(tx),
    canRunHere: () => parts.runner !== undefined,
    shortfallOf: ({ problem }) => problem,
    steps: steps.map((step) => ({ ...step, hasNoClaim: true })),
  };
}

async function prepare(parts: UpdateParts, context: Run): Promise<Partial<State>> {
  const { input, records, signal } = context;
  const content = await releaseWith(parts, await readApp(input.app, context), input.changes, context);

  const app = await readApp(input.app, context);
  const release = releaseOf(app, app.live)!;
  const record = await whenAnswered(() => records.get(updates.at(app.name)), context);
  const pages = admissionPagesOf(await pagesInUse(parts, app.name, release, record?.pages));

  // Only clients wake an application.
  const before = isAsleep(app)
    ? pages.map((page) => ({ ...page, reply: { url: page.url, status: 200 } }))
    : await readPages(parts, { app: app.name, release, pages, signal, isSettled: (reply) => !isFailure(reply) }, false);

  await whenUnclaimed(context);
  return { content, before: sealPages(parts.seal, before) };
}

async function noteProblem(error: Error, { signal, save }: Run): Promise<never> {
  signal.throwIfAborted();
  await save({ problem: error.message });

  throw error;
}

async function addRelease({ seal }: UpdateParts, tx: RecordTransaction, context: Commit): Promise<Partial<State>> {
  const { input, by, say } = context;
  const state = await readAppState(tx, input.app);
  const app = existing(input.app, state.app);

  const problem = obstacleOfApp(app) ?? waitProblemOf(state, 'data');
  if (problem !== undefined) throw new Error(problem);
  if (app.live !== input.live) throw new Error(`${app.name} has got another release meanwhile`);

  const { startMs } = input;
  const migrationMsMax = startMs === undefined ? silentMigrationMsMax : migrationFactor * startMs + migrationMarginMs;
  const origin = { by, cause: 'update', migrationMsMax, guard: { stage: 'new', isExclusive: true } } as const;
  const next = withNextRelease(
    { ...state, app },
    { content: context.state.content!, origin, allowsPoints: true },
    seal,
  );
  const release = next.rollout!.to;

  const record = withEndedAttempt(app, (await tx.get(updates.at(app.name))) ?? noUpdates, Date.now());
  tx.put(updates.at(app.name), { ...record, attempt: { release, changes: input.changes } });
  tx.put(apps.at(app.name), next);

  say(`v${release} replaces v${app.live}. Clients wait until it is checked.`);
  return { release };
}

/** Whether the new release has not been opened to clients, nor failed. */
function isUnchecked(app: App, release: number | undefined): boolean {
  const { rollout } = app;

  return isRollingOut(app) && rollout!.to === release && (isHeldBack(rollout!) || isClosed(app));
}

/** Throws after the guard has taken a faulty release back. */
async function checkOrUndo(parts: UpdateParts, context: Run): Promise<void> {
  const { input, state, records } = context;
  const damage = await check(parts, context);

  const judge = () =>
    records.transact(async (tx) => {
      const app = existing(input.app, await tx.get(apps.at(input.app)));
      const isEnding = damage !== undefined && isUnchecked(app, state.release);
      if (isEnding) tx.put(apps.at(app.name), withEndedRollout(app, damage, Date.now()));

      return isEnding || hasFailed(app, state.release!);
    });

  if (await whenAnswered(judge, context)) throw new Error((await whenEnded(context)).text.replace(/\.$/, ''));
}

function hasFailed({ rollout }: App, release: number): boolean {
  return rollout?.to === release && rollout.phase === 'back';
}

/** Returns a clause about a page that the new release has broken. */
async function check(parts: UpdateParts, context: Run): Promise<string | undefined> {
  const { input, state, signal, say } = context;
  const beganMs = performance.now();
  let app = await readApp(input.app, context);

  while (isUnchecked(app, state.release) && !app.rollout!.guard!.isReady) {
    if (app.isStopped) throw new Error(`${app.name} was stopped`);
    if (isHeldBack(app.rollout!) && performance.now() - beganMs > stopMsMax)
      throw new Error(`the jobs or instances of ${app.name} have not ended in time`);

    await pause(waitPollMs / 2, undefined, { signal });
    app = await readApp(input.app, context);
  }
  if (!isUnchecked(app, state.release)) return undefined;

  // A crash meanwhile ends the rollout.
  const request = { app: app.name, release: releaseOf(app, state.release!)!, signal };
  const [damage] = await Promise.all([
    damageOf(parts, openPages<ReadPage>(parts.seal, state.before), request),
    pause(admissionSettleMs, undefined, { signal }),
    ...(app.rollout!.guard!.notes ?? []).map(say),
  ]);

  const isDoubtful = damage !== undefined && (await parts.lacksPeer());
  return isDoubtful ? `${interrupted}, because a peer was absent, and ${damage}` : damage;
}

async function admit(tx: RecordTransaction, { input, state: { release } }: Commit): Promise<Partial<State>> {
  const app = existing(input.app, await tx.get(apps.at(input.app)));
  if (hasFailed(app, release!)) throw new Error(`v${release} has failed: ${app.rollout!.reason}`);

  if (isUnchecked(app, release)) tx.put(apps.at(app.name), withClients(app));

  // A deployment that waits may replace the rollout before its end is noted.
  const point = app.rollout?.to === release ? app.rollout?.guard?.point : undefined;
  const record = await tx.get(updates.at(app.name));
  if (record?.attempt !== undefined) tx.put(updates.at(app.name), { ...record, attempt: { ...record.attempt, point } });

  return { point };
}

async function whenEnded(context: Run): Promise<AttemptEnd> {
  const { input, state, signal } = context;
  const attempt = { release: state.release!, changes: input.changes };

  for (; ; await pause(waitPollMs, undefined, { signal })) {
    const end = endOfAttempt(await readApp(input.app, context), attempt);
    if (end !== undefined) return end;
  }
}

async function finish(tx: RecordTransaction, { input, state, say }: Commit): Promise<Partial<State>> {
  const app = existing(input.app, await tx.get(apps.at(input.app)));
  const record = (await tx.get(updates.at(app.name))) ?? noUpdates;
  tx.put(updates.at(app.name), withEndedAttempt(app, record, Date.now()));

  const end = endOfAttempt(app, { release: state.release!, changes: input.changes, point: state.point })!;
  if (end.outcome === 'applied') say(end.text);

  return { problem: end.outcome === 'applied' ? undefined : end.text.replace(/\.$/, '') };
}

/** A release that no client has reached goes back with its data. The loop then notes the end of its rollout. */
async function giveUp(tx: RecordTransaction, { input, state }: Commit): Promise<void> {
  const { app: name, changes } = input;
  const { app, placed } = await readAppState(tx, name);
  if (app === undefined) return;

  const record = (await tx.get(updates.at(name))) ?? noUpdates;
  if (state.release === undefined) {
    const reason = state.problem ?? `${interrupted} before it changed anything`;
    const text = `${name} was not updated ${textOfChanges(changes)}: ${reason}.`;
    return tx.put(updates.at(name), withSetback(record, changes, { reason, text }, Date.now()));
  }
  if (!isUnchecked(app, state.release)) return tx.put(updates.at(name), withEndedAttempt(app, record, Date.now()));

  const reason = `${interrupted} before its release was checked`;
  const ending = withCancelledRuns(placed, reason, (run) => run.release === state.release);
  if (ending !== placed) tx.put(placements.at(name), ending);
  tx.put(apps.at(name), withEndedRollout(app, reason, Date.now()));
}
