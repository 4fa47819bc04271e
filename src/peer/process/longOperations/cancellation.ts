/** Cancels the operations that follow the records of applications and data. */

import {
  type App,
  idOfRecord,
  isRollingOut,
  isSettling,
  isUnproven,
  type KeptFiles,
  withCancelledRuns,
  withEndedRollout,
  withFailedConversion,
  withFailedRestore,
} from '../../../apps/hosting/index.ts';
import { abandonedMidway, type OperationReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import {
  type AppState,
  type Cancellation,
  cancelledBy,
  idOfRestore,
  pastReturnText,
  putPendingChanges,
  withCancelledChanges,
} from '../workflows/index.ts';

const { apps, data, placements } = systemRecords;

/** Returns why it cannot be cancelled; undefined after the change. */
export function cancelRecorded(
  tx: RecordTransaction,
  state: AppState,
  operation: OperationReport,
  { by, mayAbandon }: Cancellation,
): string | undefined {
  const { name, app, placed, sets } = state;
  const { id, kind, run } = operation;
  const reason = cancelledBy(by);
  if (kind === 'store-restore') return `${operation.title} runs on a peer of an earlier version. Wait for its end`;
  if (operation.isPastReturn && !mayAbandon) return pastReturnText(operation);

  if (kind === 'deployment' && isSettling(app!)) return `${operation.title} has failed already. See selfman operations`;

  if (kind === 'pending-change') {
    putPendingChanges(
      tx,
      name,
      withCancelledChanges(state.pending!, reason, (one) => one.id === id),
    );
    return undefined;
  }

  if (kind === 'database-restore' || kind === 'folder-restore') {
    const set = sets.find((one) => idOfRestore(one) === id)!;
    tx.put(
      data.at(idOfRecord(set)),
      withFailedRestore(set, operation.isPastReturn ? `${by} ${abandonedMidway}` : reason),
    );
    return undefined;
  }

  if (kind === 'volume-conversion') {
    const set = sets.find((one) => one.id === id) as KeptFiles;
    tx.put(data.at(idOfRecord(set)), withFailedConversion(set, reason));
    return undefined;
  }

  if (kind === 'deployment' && app !== undefined && isUnproven(app))
    return `v${app.live} of ${name} is live already. To take it back: selfman rollback ${name}`;

  const isRollout = kind !== 'run' && app !== undefined && isRollingOut(app);
  if (isRollout && app.live === 0 && app.rollout!.phase !== 'preparing')
    return `${name} has no earlier release to return to. To stop it: selfman apps stop ${name}`;

  const ending = withCancelledRuns(placed, reason, (one) => one.id === run);
  if (ending !== placed) tx.put(placements.at(name), ending);
  if (isRollout) tx.put(apps.at(name), withCancelledRollout(app, reason));

  return undefined;
}

function withCancelledRollout(app: App, reason: string): App {
  const ended = withEndedRollout(app, reason, Date.now());

  return app.live === 0 ? { ...ended, rollout: { ...ended.rollout!, isCancelled: true } } : ended;
}
