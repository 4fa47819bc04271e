/** The decisions of the loop `updates`. */
import { minuteText } from '../../../foundation/base/index.ts';
import type { UpdateSettings } from '../../../management/autopilot/index.ts';
import type { AppUpdatesReport, ImageChange, UpdateReport } from '../../../management/httpApi/index.ts';
import { type App, isRollingOut } from '../app.ts';
import { isSettling } from '../points/guard.ts';
import { checkAgainMs, checkEveryMs, rehearsalValidMs, retryAfterMs, waitingPeriodsMax } from './limits.ts';
import {
  type AppUpdates,
  imageVersionOf,
  isSameChange,
  type Offer,
  offersFor,
  refusalOf,
  updatableReleaseOf,
} from './offers.ts';

/** An application that can be updated. */
export interface UpdateSubject {
  readonly app: App;
  readonly record: AppUpdates;
  readonly settings: UpdateSettings;
  /** Its rehearsal or its update in progress. A rehearsal of a deployment has no changes. */
  readonly work?: { readonly kind: UpdateWork; readonly changes?: readonly ImageChange[] | undefined } | undefined;
}

export type UpdateWork = 'rehearsal' | 'update';

export type UpdateStep =
  | { readonly kind: 'check'; readonly app: string }
  | { readonly kind: UpdateWork; readonly app: string; readonly changes: readonly ImageChange[] };

export interface UpdateSituation {
  readonly nowMs: number;
  readonly isWindowOpen: boolean;
  /** Why nothing may begin now, as a clause. */
  readonly obstacle: string | undefined;
}

/** Changes with the images of an application and its reach, after which a check is due. */
export function basisOf({ app, settings }: Pick<UpdateSubject, 'app' | 'settings'>): string {
  const versions = updatableReleaseOf(app)?.services.flatMap((service) => imageVersionOf(service) ?? []) ?? [];

  return [settings.reach, ...versions.flatMap(({ reference, digest }) => [reference, digest])].join(' ');
}

/** UPDATE-4: one rehearsal or update runs at a time. An update follows its rehearsal, and the longest wait goes first. */
export function nextUpdateStep(subjects: readonly UpdateSubject[], situation: UpdateSituation): UpdateStep | undefined {
  const { nowMs, isWindowOpen, obstacle } = situation;
  const followed = subjects.filter(({ settings }) => settings.mode !== 'off');

  const unchecked = followed.find((subject) => subject.work === undefined && isCheckDue(subject, nowMs));
  if (unchecked !== undefined) return { kind: 'check', app: unchecked.app.name };

  const isBusy = subjects.some(({ work, record }) => work !== undefined || record.attempt !== undefined);
  if (!isWindowOpen || obstacle !== undefined || isBusy) return undefined;

  const steps = followed.flatMap((subject) =>
    offersFor(subject.app, subject.record).flatMap((offer) => {
      const kind = workOn(offer, subject, nowMs);
      return kind === undefined ? [] : { kind, offer, app: subject.app.name };
    }),
  );

  const lastTryOf = ({ rehearsal, behindSinceMs }: Offer): number => Math.max(behindSinceMs, rehearsal?.atMs ?? 0);
  const oldestFirst = steps.toSorted((a, b) => lastTryOf(a.offer) - lastTryOf(b.offer));
  const step = oldestFirst.find(({ kind }) => kind === 'update') ?? oldestFirst[0];
  return step && { kind: step.kind, app: step.app, changes: step.offer.changes };
}

/** CLOCK-1: a time in the future comes from a wrong clock, and delays nothing. */
function isWithin(durationMs: number, sinceMs: number, nowMs: number): boolean {
  return Math.abs(nowMs - sinceMs) < durationMs;
}

function isCheckDue(subject: UpdateSubject, nowMs: number): boolean {
  const { check } = subject.record;
  const pauseMs = check?.problem === undefined ? checkEveryMs : checkAgainMs;

  return check?.basis !== basisOf(subject) || !isWithin(pauseMs, check.atMs, nowMs);
}

function dueMsOf({ seenMs, behindSinceMs }: Offer, { waitMs }: UpdateSettings, nowMs: number): number {
  const dueMs = Math.min(seenMs + waitMs, behindSinceMs + waitingPeriodsMax * waitMs);

  return seenMs > nowMs + checkEveryMs ? nowMs : dueMs;
}

/** Whether its rehearsal has passed, and is recent, and has begun with the release that is still live. */
export function isRehearsed({ rehearsal }: Offer, app: App, nowMs: number): boolean {
  const isCurrent = rehearsal?.release === app.live && isWithin(rehearsalValidMs, rehearsal.atMs, nowMs);

  return isCurrent && rehearsal.outcome === 'passed';
}

/** Returns why an application cannot be rehearsed or updated now, as a clause. */
export function obstacleOfApp(app: App): string | undefined {
  if (app.isStopped) return `${app.name} is stopped`;
  if (isRollingOut(app) || isSettling(app)) return `v${app.rollout!.to} is being rolled out`;

  return app.ahead && `a part of ${app.name} still runs a failed release. selfman apps ${app.name} shows the choices`;
}

function workOn(offer: Offer, { app, record, settings }: UpdateSubject, nowMs: number): UpdateWork | undefined {
  const { rehearsal, setback } = offer;
  const failedMs = setback?.atMs ?? (rehearsal?.outcome === 'unknown' ? rehearsal.atMs : undefined);
  if (failedMs !== undefined && isWithin(retryAfterMs, failedMs, nowMs)) return undefined;
  if (refusalOf(offer, record) !== undefined || obstacleOfApp(app) !== undefined) return undefined;
  if (nowMs < dueMsOf(offer, settings, nowMs)) return undefined;

  if (settings.mode === 'advise') return rehearsal?.outcome === 'passed' ? undefined : 'rehearsal';
  return isRehearsed(offer, app, nowMs) ? 'update' : 'rehearsal';
}

export function updatesReportOf(
  subject: UpdateSubject,
  situation: Omit<UpdateSituation, 'isWindowOpen'>,
): AppUpdatesReport {
  const { app, record, settings } = subject;
  const check = record.check?.basis === basisOf(subject) ? record.check : undefined;

  const updates = offersFor(app, record).map((offer) => ({
    changes: offer.changes,
    ...stateOf(offer, subject, situation),
    behindSinceMs: offer.behindSinceMs,
    dueMs: dueMsOf(offer, settings, situation.nowMs),
    rehearsal: offer.rehearsal,
    isRehearsed: isRehearsed(offer, app, situation.nowMs),
  }));

  return {
    app: app.name,
    mode: settings.mode,
    checkedMs: check?.atMs,
    problem: check?.problem,
    updates,
    announcements: check === undefined ? [] : record.announcements,
    last: record.notice && { text: record.notice.text, atMs: record.notice.atMs },
  };
}

function stateOf(
  offer: Offer,
  { app, record, settings, work }: UpdateSubject,
  { nowMs, obstacle }: Omit<UpdateSituation, 'isWindowOpen'>,
): Pick<UpdateReport, 'state' | 'reason'> {
  const { rehearsal, setback } = offer;
  if (work?.changes !== undefined && isSameChange(work.changes, offer.changes))
    return { state: work.kind === 'update' ? 'applying' : 'rehearsing', reason: `its ${work.kind} is in progress` };

  const refusal = refusalOf(offer, record);
  if (refusal !== undefined) return { state: 'rejected', reason: refusal.reason };
  if (setback !== undefined) return { state: 'blocked', reason: setback.reason };
  if (rehearsal?.outcome === 'unknown')
    return { state: 'blocked', reason: `its rehearsal has proved nothing: ${rehearsal.reason}` };
  if (settings.mode !== 'act') return { state: 'available', reason: `its mode in the policy is ${settings.mode}` };

  const dueMs = dueMsOf(offer, settings, nowMs);
  if (nowMs < dueMs) return { state: 'waiting', reason: `it waits until ${minuteText(dueMs)}` };

  const reason = obstacleOfApp(app) ?? obstacle;
  return reason === undefined
    ? { state: 'due', reason: 'it waits for its turn in the window' }
    : { state: 'blocked', reason };
}
