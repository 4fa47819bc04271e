import { type AppUpdatesReport, textOfChanges, type UpdateReport } from '../../../management/httpApi/index.ts';
import { dayMs } from '../limits.ts';
import { type Occurrence, type Row, row } from '../row.ts';

/** A registry that fails for this long causes an alert. By then it has been asked twice. */
const checkOverdueMs = 50 * 60_000;
/** An update that has been due for this long causes an alert. */
const updateOverdueMs = 15 * dayMs;

export const updateRows: readonly Row[] = [
  row({
    id: 'update-overdue/APP.NAME',
    severity: 'warning',
    alert: { name: 'UpdateOverdue', afterMs: 0 },
    when: `\`updates.mode\` is \`act\`, and an update that was not rejected has been due for ${updateOverdueMs / dayMs} days`,
    nextStep: 'Remove the obstacle, or run `selfman updates apply APP`.',
    source: 'updates',
    find: (all, { nowMs }) => occurrencesIn(all, (report, update) => isOverdue(report, update, nowMs)),
  }),
  row({
    id: 'registry/APP',
    severity: 'warning',
    alert: { name: 'RegistryUnreadable', afterMs: checkOverdueMs },
    when: 'the last question to a registry of an application has failed, so its updates are not known',
    nextStep: 'Correct the image or the login, and run `selfman updates check APP`.',
    source: 'updates',
    *find(all) {
      for (const { app, mode, problem } of all)
        if (mode !== 'off' && problem !== undefined)
          yield { app, cause: `The updates of ${app} are not known: ${problem}` };
    },
  }),
  row({
    id: 'new-image/APP.NAME',
    severity: 'info',
    when: 'a service has a newer image, which waits, was rejected, or is left to an operator',
    nextStep: '`selfman updates APP` shows its rehearsal.',
    source: 'updates',
    find: (all, { nowMs }) => occurrencesIn(all, (report, update) => !isOverdue(report, update, nowMs)),
  }),
];

function isOverdue({ mode }: AppUpdatesReport, { state, dueMs }: UpdateReport, nowMs: number): boolean {
  return mode === 'act' && state !== 'rejected' && nowMs - dueMs > updateOverdueMs;
}

function* occurrencesIn(
  all: readonly AppUpdatesReport[],
  isMeant: (report: AppUpdatesReport, update: UpdateReport) => boolean,
): Iterable<Occurrence> {
  for (const report of all.filter(({ mode }) => mode !== 'off'))
    for (const { changes, reason } of report.updates.filter((update) => isMeant(report, update))) {
      const { app } = report;
      yield { app, name: changes[0]!.service, cause: `${app} is not updated ${textOfChanges(changes)}: ${reason}` };
    }
}
