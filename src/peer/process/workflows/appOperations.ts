/** The operations on an application, derived from the records that they follow. */

import {
  type AnySet,
  type App,
  type AppPlacements,
  type Database,
  dataSpecsOf,
  hasEnded,
  isPreparation,
  isRollingOut,
  isSettling,
  isUnproven,
  type KeptFiles,
  preparationOf,
  type Rollout,
  type Run,
  wasCancelled,
} from '../../../apps/hosting/index.ts';
import { abandonedMidway, cancelledEnding, type OperationReport } from '../../../management/httpApi/index.ts';
import type { AppState } from './appState.ts';
import { reportOfWorkflow } from './workflowRecord.ts';

type Progress = Pick<OperationReport, 'state' | 'step' | 'problem' | 'peer' | 'isPastReturn'>;

const rolloutSteps: Readonly<Partial<Record<Rollout['phase'], string>>> = {
  preparing: 'runs the release command',
  first: 'starts the first instances',
  judging: 'compares the canary',
  replacing: 'replaces the instances',
};

/** Returns the problem of an operation that a requester has cancelled. */
export function cancelledBy(by: string): string {
  return by + cancelledEnding;
}

/** Returns those in progress, and those whose ends the records still have. */
export function operationsOn({
  name,
  app,
  placed,
  sets,
  workflows,
  olderRestore,
}: AppState): readonly OperationReport[] {
  const rollout = app?.rollout ? rolloutOperation(app, app.rollout, placed) : undefined;
  const runs = placed.runs.filter((run) => run.id !== rollout?.run);

  return [
    ...workflows.map(reportOfWorkflow),
    ...(olderRestore === undefined ? [] : [olderOperation(name, olderRestore)]),
    ...sets.flatMap((set) => dataOperations(name, app, set)),
    ...(rollout === undefined ? [] : [rollout]),
    ...runs.map((run) => runOperation(name, run)),
  ];
}

export function idOfRun(app: string, run: Pick<Run, 'id'>): string {
  return `${app}.${run.id}`;
}

export function idOfRestore(set: AnySet): string | undefined {
  return set.kind === 'database' ? (set.restore?.id ?? set.restore?.lineage) : set.restore?.id;
}

function olderOperation(app: string, { id, store }: NonNullable<AppState['olderRestore']>): OperationReport {
  const step = 'runs on a peer of an earlier version';

  return { id, kind: 'store-restore', app, title: `the restore of ${store}`, state: 'running', step };
}

function rolloutOperation(app: App, rollout: Rollout, { runs }: AppPlacements): OperationReport {
  const { to, by, rolledBackBy, undone, beganMs } = rollout;
  const isRollback = (rolledBackBy ?? undone) !== undefined;
  const run = runs.find(({ id }) => id === preparationOf(to));
  const hasOwnRun = rollout.phase === 'preparing' || (!isRollback && run !== undefined);

  return {
    id: `${app.name}.v${to}`,
    kind: isRollback ? 'rollback' : 'deployment',
    app: app.name,
    title: isRollback ? `the rollback of ${app.name} to v${to}` : `the deployment of ${app.name} v${to}`,
    by: rolledBackBy ?? by,
    beganMs,
    run: hasOwnRun ? preparationOf(to) : undefined,
    ...rolloutProgress(app, rollout, hasOwnRun ? run : undefined),
  };
}

function rolloutProgress(app: App, { phase, reason, probation }: Rollout, run: Run | undefined): Progress {
  if (run !== undefined && !hasEnded(run)) return runProgress(run);
  if (isSettling(app)) return { state: 'running', step: 'has failed, and waits until its data is saved or restored' };
  if (isUnproven(app)) return { state: 'running', step: 'serves, and must run without a restart' };
  if (phase === 'live') return probation?.crash === undefined ? { state: 'done' } : failed(probation.crash);
  if (phase === 'failing' || !isRollingOut(app)) return failed(reason);
  if (app.isStopped) return { state: 'waiting', step: `waits until ${app.name} is started` };

  return { state: 'running', step: rolloutSteps[phase] };
}

function runOperation(app: string, run: Run): OperationReport {
  const title = isPreparation(run) ? `the release command of ${app} v${run.release}` : `the job ${idOfRun(app, run)}`;

  return {
    id: idOfRun(app, run),
    kind: 'run',
    app,
    title,
    by: run.by,
    beganMs: run.atMs,
    run: run.id,
    ...runProgress(run),
  };
}

function runProgress(run: Run): Progress {
  if (run.state === 'done') return { state: 'done' };
  if (wasCancelled(run)) return { state: 'cancelled', problem: run.problem };
  if (hasEnded(run)) return failed(run.problem);

  const command = isPreparation(run) ? 'the release command' : 'its command';
  const verb = run.cancellation !== undefined ? 'stops' : run.state === 'placed' ? 'starts' : 'runs';

  return { state: 'running', step: `${verb} ${command}`, peer: run.peer || undefined };
}

function dataOperations(name: string, app: App | undefined, set: AnySet): readonly OperationReport[] {
  const conversion = set.kind === 'database' ? [] : conversionOperations(name, set);
  const { restore } = set;
  const isUnused = set.kind === 'database' && !(app && dataSpecsOf(app).some((spec) => spec.name === set.name));
  if (restore === undefined || restore.workflow !== undefined || isUnused) return conversion;

  const kind = set.kind === 'database' ? 'database-restore' : 'folder-restore';
  const origin = { id: idOfRestore(set)!, app: name, title: `the restore of ${set.name}`, by: restore.by };
  const progress = set.kind === 'database' ? databaseProgress(set) : folderProgress(set);

  return [{ ...origin, kind, beganMs: restore.beganMs, ...progress }, ...conversion];
}

function databaseProgress({ restore }: Database): Progress {
  const { outcome, isClosing, peer } = restore!;
  if (outcome !== undefined) return outcome.problem === '' ? { state: 'done' } : failed(outcome.problem);

  return { state: 'running', step: isClosing ? 'saves the last commits' : 'restores the backup', peer };
}

function folderProgress({ restore, primary: peer }: KeptFiles): Progress {
  const { phase, problem = '' } = restore!;
  if (phase === 'done') return { state: 'done' };
  if (phase === 'failed') return { ...failed(problem), isPastReturn: problem.endsWith(abandonedMidway) || undefined };

  return phase === 'fetching'
    ? { state: 'running', step: 'fetches the files', peer }
    : { state: 'running', step: 'replaces the files', peer, isPastReturn: true };
}

/** The record of a volume keeps nothing of its conversion. */
function conversionOperations(app: string, set: KeptFiles): readonly OperationReport[] {
  const origin = { id: set.id, kind: 'volume-conversion', app, title: `the conversion of ${set.name}` } as const;
  const running = { ...origin, state: 'running', peer: set.primary } as const;
  if (set.kind === 'volume') return set.former === undefined ? [] : [{ ...running, step: 'copies the files' }];
  if (set.isConverting) return [{ ...running, step: 'stops the service' }];

  return set.conversionProblem === undefined ? [] : [{ ...origin, ...failed(set.conversionProblem) }];
}

function failed(problem: string): Progress {
  return { state: problem.endsWith(cancelledEnding) ? 'cancelled' : 'failed', problem };
}
