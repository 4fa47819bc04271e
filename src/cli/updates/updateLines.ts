import { type AppUpdatesReport, type UpdateReport, versionsOf } from '../../management/httpApi/index.ts';
import { table, timeText } from '../core/format.ts';

export function overviewLines(reports: readonly AppUpdatesReport[]): readonly string[] {
  if (reports.length === 0) return ['No application has an image that follows a tag.'];

  const rows = reports.flatMap(({ app, updates }) =>
    updates.flatMap(({ changes, rehearsal, state }) =>
      changes.map((change) => [`${app}.${change.service}`, ...versionsOf(change), rehearsal?.outcome ?? '-', state]),
    ),
  );
  const header = ['SERVICE', 'RUNS', 'AVAILABLE', 'REHEARSAL', 'STATE'];

  return [...(rows.length > 0 ? [table(header, rows)] : []), ...reports.flatMap(notesOn), ...summaryLines(reports)];
}

function notesOn({ app, updates, announcements, problem }: AppUpdatesReport): readonly string[] {
  return [
    ...updates.map(({ changes, reason }) => `${app}.${changes[0]!.service}: ${reason}.`),
    ...announcements.map(
      ({ service, reference, reason }) => `${app}.${service}: ${reference} is left to you, because ${reason}.`,
    ),
    ...(problem === undefined ? [] : [`${app}: its updates are not known: ${problem}.`]),
  ];
}

function summaryLines(reports: readonly AppUpdatesReport[]): readonly string[] {
  const unchecked = reports.filter(({ checkedMs }) => checkedMs === undefined);
  const current = reports.filter((one) => !unchecked.includes(one) && one.updates.length === 0 && !one.problem);
  const namesOf = (some: readonly AppUpdatesReport[]): string => some.map(({ app }) => app).join(', ');
  const oldestMs = Math.min(...current.map(({ checkedMs }) => checkedMs!));

  return [
    current.length > 0 && `No update as of ${timeText(oldestMs)}: ${namesOf(current)}.`,
    unchecked.length > 0 &&
      `Not checked with the present images: ${namesOf(unchecked)}. To ask the registries now: selfman updates check`,
    reports.every(({ mode }) => mode === 'off') &&
      'Nothing is updated by itself. To change that, set updates.mode in the policy.',
  ].filter((line) => line !== false);
}

/** Returns the rehearsals of one application with their output, and its last message. */
export function detailLines({ updates, last }: AppUpdatesReport): readonly string[] {
  return [
    ...updates.flatMap(rehearsalLines),
    ...(last === undefined ? [] : ['', `${timeText(last.atMs)}: ${last.text}`]),
  ];
}

function rehearsalLines({ changes, rehearsal }: UpdateReport): readonly string[] {
  if (rehearsal === undefined) return [];

  const { outcome, reason, atMs, release, startMs, output = [] } = rehearsal;
  return [
    '',
    `Rehearsal of ${changes[0]!.service} after v${release}, ${timeText(atMs)}: ${outcome}, because ${reason}.`,
    ...(startMs === undefined ? [] : [`The new release was ready after ${Math.round(startMs / 1_000)} s.`]),
    ...output,
  ];
}
