/** Removes the previews of closed pull requests, and the records of branches that are no longer followed. */
import { isRemoved, type PullTarget, removalOf, type Target } from '../../../apps/hosting/index.ts';
import { isDeploying } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import type { HostedApps } from '../hosting/index.ts';
import { pendingSilentMsMax, wholeSystem } from '../workflows/index.ts';
import { isReportDue } from './forgeReports.ts';
import { changeSource, type SourceState, wake } from './sourceRecords.ts';

const { pendingChanges, workflows } = systemRecords;

export function hasCleanupDue(state: SourceState): boolean {
  const { isEnding, pulls } = state.source;

  return isEnding === true || isRemovedForGood(state) || pulls.some(({ isClosed }) => isClosed);
}

/** `isReporting`: the host takes reports, so a target waits for its last one. */
export async function cleanUp(
  records: RecordStore,
  apps: Pick<HostedApps, 'removePreview'>,
  { source, states }: SourceState,
  isReporting: boolean,
): Promise<void> {
  for (const { app } of source.pulls.filter(({ isClosed }) => isClosed))
    if (states.get(app)!.app?.expiresMs !== undefined) await apps.removePreview(app);

  await changeSource(records, source.main.app, async (state, tx) => {
    const { pulls, isEnding, main } = state.source;
    const mustWait = (target: Target): boolean => isReporting && owesReport(target, state);
    const kept: PullTarget[] = [];

    for (const pull of pulls) {
      const isDone = pull.isClosed && !mustWait(pull) && (await isGone(tx, pull, state));
      if (!isDone) kept.push(pull);
      else if (pull.attempts.length > 0) tx.delete(pendingChanges.at(pull.app));
    }

    const isOver = isEnding || (isRemovedForGood(state) && !(await isRecovering(tx)));
    if (isOver && kept.length === 0 && !mustWait(main)) return undefined;

    // One of them may be open again, and another may get its place.
    if (kept.length < pulls.length) await wake(tx, main.app);
    return { ...state.source, pulls: kept };
  });
}

/** The rollout of a stopped application may never end. */
function owesReport(target: Target, { states }: SourceState): boolean {
  const isEnding = target.attempts.some(isDeploying) && !states.get(target.app)!.app?.isStopped;

  return isEnding || isReportDue(target);
}

/** A peer that has not noticed the cancellation of its deployment yet could mark the preview again. */
async function isGone(tx: RecordTransaction, { app, attempts }: PullTarget, { states }: SourceState): Promise<boolean> {
  if (attempts.length === 0) return true;

  const changes = (await tx.get(pendingChanges.at(app))) ?? [];
  const isQuiet = changes.every(({ renewedMs }) => Math.abs(Date.now() - renewedMs) > pendingSilentMsMax);

  return isQuiet && states.get(app)!.app?.expiresMs === undefined;
}

/** A removed application keeps its source for as long as it can be brought back. */
function isRemovedForGood({ source, states }: SourceState): boolean {
  const { app } = states.get(source.main.app)!;

  return isRemoved(source, states) && (app === undefined || removalOf(app) === undefined);
}

/** A recovery may have restored the source before its application. */
async function isRecovering(tx: RecordTransaction): Promise<boolean> {
  return [...(await tx.list(workflows)).values()].some(({ app }) => app === wholeSystem);
}
