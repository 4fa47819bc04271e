import { hasImages, noUpdates, releaseOf, withData, withRehearsal, withStop } from '../../../apps/hosting/index.ts';
import { mustWaitFor, originOf, unknownResult, type WorkflowKind } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { existing } from '../hosting/index.ts';
import { dropPointsOfCopies, titleForCopy } from '../points/index.ts';
import { type CommitContext, rehearsalNameOf, reportOfWorkflow, type Step, type Workflow } from '../workflows/index.ts';
import { rehearsalBreakMsMax } from './limits.ts';
import { ReleaseFault } from './newImages.ts';
import { addRehearsalCopy, removeRehearsalCopy } from './rehearsalCopy.ts';
import { watchRoom } from './rehearsalRoom.ts';
import { type RehearsalInput, type RehearsalRun, type RehearsalState, RehearsalWork } from './rehearsalWork.ts';
import type { UpdateParts } from './updateParts.ts';

type RehearsalStep = Step<RehearsalInput, RehearsalState>;
type Commit = CommitContext<RehearsalInput, RehearsalState>;

const { apps, updates, workflows } = systemRecords;
const updateKinds: readonly WorkflowKind[] = ['rehearsal', 'update', 'database-upgrade'];

/** Tries a new release on a copy of an application, after the live one. It changes nothing of the original. */
export function rehearsal(parts: UpdateParts): Workflow<RehearsalInput, RehearsalState> {
  return {
    kind: 'rehearsal',
    version: 1,
    hasOutput: true,
    breakMsMax: rehearsalBreakMsMax,
    describe: ({ app }) => ({ app, title: `the rehearsal of ${app}` }),
    admit: (tx) => otherUpdateProblem(tx),
    canRunHere: () => parts.runner !== undefined,
    steps: rehearsalSteps(parts),
  };
}

/** UPDATE-4: returns the wait for another rehearsal or update. */
export async function otherUpdateProblem(tx: RecordTransaction): Promise<string | undefined> {
  const other = [...(await tx.list(workflows)).values()].find(({ kind }) => updateKinds.includes(kind));

  return (
    other && `${mustWaitFor}${originOf(reportOfWorkflow(other))}. To end that: selfman operations cancel ${other.id}`
  );
}

/** They fail unless the rehearsal has passed. */
export function rehearsalSteps(parts: UpdateParts): readonly RehearsalStep[] {
  const work = new RehearsalWork(parts);
  const steps: readonly RehearsalStep[] = [
    { text: 'prepares the release', run: (context) => work.prepare(context), undo: giveUp },
    { text: 'takes a restore point', run: (context) => work.takePoint(context), commit: addCopy },
    { text: 'copies the data', run: (context) => work.copyData(context), commit: startCopy },
    { text: 'tries the live release', run: (context) => work.tryLiveRelease(context), commit: stopCopy },
    { text: 'tries the new release', run: (context) => work.tryNewRelease(context), commit: pass },
  ];

  return steps.map((step) => ({ ...step, hasNoClaim: true, run: (context) => judge(step, context) }));
}

/** Stores the verdict before a step fails. UPDATE-6: only a fault of the new release counts against that. */
async function judge({ run }: RehearsalStep, context: RehearsalRun): Promise<Partial<RehearsalState>> {
  const ended = new AbortController();

  try {
    const room = watchRoom(rehearsalNameOf(context.id), context.records, ended.signal);
    return (await Promise.race([run!(context), room])) ?? {};
  } catch (error) {
    context.signal.throwIfAborted();

    const reason = (error as Error).message;
    const outcome = error instanceof ReleaseFault ? 'failed' : 'unknown';
    await context.save({ verdict: { outcome, reason } });
    throw new Error(outcome === 'failed' ? `the new release has failed: ${reason}` : `${unknownResult}: ${reason}`);
  } finally {
    ended.abort();
  }
}

async function addCopy(tx: RecordTransaction, { id, input, state }: Commit): Promise<void> {
  const app = existing(input.app, await tx.get(apps.at(input.app)));
  const isSame = app.live === state.release && (state.plan?.release ?? app.live) === app.live;
  if (!isSame) throw new Error(`${app.name} has got another release meanwhile`);

  await addRehearsalCopy(tx, rehearsalNameOf(id), app, input.content ?? state.content!);
}

async function startCopy(tx: RecordTransaction, { id, input }: Commit): Promise<void> {
  const name = rehearsalNameOf(id);

  tx.put(apps.at(name), withData(existing(name, await tx.get(apps.at(name)))));
  await dropPointsOfCopies(tx, input.app, [titleForCopy(name)]);
}

async function stopCopy(tx: RecordTransaction, { id, by }: Commit): Promise<void> {
  const name = rehearsalNameOf(id);
  const stop = { owner: id, by, atMs: Date.now(), reason: 'the new release follows' };

  tx.put(apps.at(name), withStop(existing(name, await tx.get(apps.at(name))), stop));
}

async function pass(tx: RecordTransaction, context: Commit): Promise<void> {
  context.say(`The rehearsal has passed: ${context.state.verdict!.reason}.`);

  await end(tx, context, context.state.verdict!);
}

async function giveUp(tx: RecordTransaction, context: Commit): Promise<void> {
  const { verdict } = context.state;
  const isJudged = verdict !== undefined && verdict.outcome !== 'passed';

  await end(tx, context, isJudged ? verdict : { outcome: 'unknown', reason: 'it was cancelled or interrupted' });
}

async function end(
  tx: RecordTransaction,
  { id, input, state }: Commit,
  verdict: RehearsalState['verdict'],
): Promise<void> {
  const { app: name, changes } = input;
  const copy = rehearsalNameOf(id);
  await removeRehearsalCopy(tx, copy);
  await dropPointsOfCopies(tx, name, [titleForCopy(copy)]);

  const app = await tx.get(apps.at(name));
  if (app === undefined || changes === undefined || !hasImages(releaseOf(app, app.live), changes, 'from')) return;

  const { release = app.live, startMs, output } = state;
  const record = (await tx.get(updates.at(name))) ?? noUpdates;
  tx.put(
    updates.at(name),
    withRehearsal(name, record, changes, { ...verdict, atMs: Date.now(), release, startMs, output }),
  );
}
