import {
  type App,
  asLastDeployed,
  type DataRecord,
  dataOf,
  droppedAddresses,
  isAmong,
  isOnlyCopyPoint,
  lostPartsOf,
  pointNameOf,
  presentReleaseOf,
  releaseOf,
  servicesGuardedIn,
  setOf,
} from '../../../apps/hosting/index.ts';
import type { PointReport, RestorePlanReport } from '../../../management/httpApi/index.ts';
import type { AppState } from '../workflows/index.ts';
import type { BackupPlaces } from './coverage.ts';
import { backupGapMsMax } from './limits.ts';
import { isNeeded, pointsIn } from './pointRecords.ts';
import { namesText } from './pointTexts.ts';
import type { PlannedPart, RestorePlan } from './restorePlan.ts';

/** `records`: the reports of the peers, with their figures. */
export function pointReportsOf(
  state: AppState,
  records: readonly DataRecord[],
  places: Omit<BackupPlaces, 'app'>,
): readonly PointReport[] {
  const reports = new Map(records.flatMap((one) => (one.kind === 'peer' ? [[one.peer, one] as const] : [])));

  return pointsIn(state).points.map((point) => {
    const { id, number, atMs, cause, title, by, release, uncovered } = point;
    const sets = point.parts.flatMap((part) => setOf(part, state.sets) ?? []);
    const sizes = sets.map((set) => reports.get(set.primary)?.volumes?.[set.id]?.figures.points?.[id] ?? 0);

    return {
      app: state.name,
      name: pointNameOf(number),
      atMs,
      cause,
      title,
      by,
      release: release.number,
      parts: point.parts.map(({ kind, name }) => ({ kind, name })),
      uncovered,
      lost: lostPartsOf(point, { ...places, app: asLastDeployed(state.app!), sets: state.sets }).map(
        ({ kind, name, reason }) => ({ kind, name, reason }),
      ),
      bytes: sizes.reduce((sum, bytes) => sum + bytes, 0),
      isProtected: isOnlyCopyPoint(point) || isNeeded(point, state),
    };
  });
}

export function planReportOf(app: App, plan: RestorePlan, copy?: string): RestorePlanReport {
  const { atMs, point, release, uncovered } = plan;
  const parts = plan.parts.map(({ kind, name }) => ({ kind, name }));
  const time = new Date(atMs).toISOString();
  const source = point === undefined ? time : `${pointNameOf(point.number)} of ${time} (${point.title})`;
  const dropped = droppedAddresses(app, releaseOf(app, release)!);
  const backups = plan.parts.filter((part) => part.kind === 'folder' && part.snapshot !== undefined);

  const left = dataOf(app, presentReleaseOf(app)).filter((part) => !isAmong([...parts, ...uncovered], part));
  const gaps = plan.parts.flatMap((part) => gapWarningOf(part, atMs) ?? []);

  const ofCopy = [
    `${copy} gets the state of ${app.name} at ${source}, with the code and secrets of v${release}. ${app.name} stays as it is.`,
    ...gaps,
    ...uncovered.map(({ name, reason }) => `Warning: ${copy} does not get ${name}, because ${reason}.`),
  ];
  const inPlace = [
    `${app.name} goes back to ${source}, with the code, secrets and domains of v${release}. It is stopped meanwhile.`,
    ...(backups.length > 0 ? [`The backups of ${namesText(backups)} reach no later moment up to your time.`] : []),
    ...gaps,
    `All later changes of ${namesText(parts)} are discarded. A new restore point keeps them.`,
    ...(plan.lost ?? []).map(({ name, reason }) => `Warning: it cannot keep those of ${name}, because ${reason}.`),
    ...uncovered.map(({ name, reason }) => `Warning: ${name} keeps its present data, because ${reason}.`),
    ...left.map(({ name }) => `v${release} does not use ${name}. Its data stays as it is, also for a later release.`),
    ...(dropped.length > 0 ? [`Warning: with v${release} ${app.name} no longer serves ${dropped.join(', ')}.`] : []),
    ...servicesGuardedIn(app, release).map((service) => `${service} keeps its password.`),
  ];

  return {
    atMs,
    point: point && pointNameOf(point.number),
    release,
    parts,
    uncovered,
    lines: copy === undefined ? inPlace : ofCopy,
  };
}

function gapWarningOf(part: PlannedPart, atMs: number): string | undefined {
  const gapMs = part.kind === 'folder' ? (part.gapMs ?? 0) : 0;
  if (Math.abs(gapMs) <= backupGapMsMax) return undefined;

  const time = new Date(atMs + gapMs).toISOString();
  return `Warning: the nearest backup of ${part.name} is from ${time}, so its files may not fit the other data.`;
}
