/** What the ends of rehearsals and updates change in the record of an application. */
import { type ImageChange, type RehearsalReport, textOfChanges } from '../../../management/httpApi/index.ts';
import { type App, isRollingOut, releaseOf } from '../app.ts';
import { isSettling, notBegun } from '../points/guard.ts';
import { pointNameOf } from '../points/restorePoint.ts';
import { isUnproven } from '../rollout/probation.ts';
import { type AppUpdates, type Attempt, hasImages, isSameChange, withOffer, withRefusal } from './offers.ts';

/** The start of the problem of a task that its peer cannot keep from the network. */
export const notOffline = 'its peer cannot keep it offline';
/** The start of the reason of a rollout that has ended because its workflow has. */
export const interrupted = 'its update has ended';

/** Whether the reason of a failed rollout lies in the system, and says nothing about its release. */
export function isCircumstance(reason: string): boolean {
  const isEnded = [notBegun, interrupted, 'no peer '].some((start) => reason.startsWith(start));

  return isEnded || reason.includes(notOffline) || /(its peer (stopped|was suspended)| cancelled it)$/.test(reason);
}

export function withRehearsal(
  name: string,
  record: AppUpdates,
  changes: readonly ImageChange[],
  rehearsal: RehearsalReport,
): AppUpdates {
  const { outcome, reason, atMs } = rehearsal;
  const former = record.offers.find((one) => isSameChange(one.changes, changes))?.rehearsal;
  const noted = withOffer(record, changes, { rehearsal, setback: undefined });
  if (outcome === 'passed' || outcome === former?.outcome) return noted;

  const verdict = outcome === 'failed' ? 'its rehearsal has failed' : 'its rehearsal has proved nothing';
  const text = `${name} was not updated ${textOfChanges(changes)}, because ${verdict}: ${reason}. Nothing has changed. See: selfman updates ${name}`;
  const told = withNotice(noted, text, false, atMs);

  return outcome === 'failed' ? withRefusal(told, changes, { reason: `${verdict}: ${reason}`, isFaulty: true }) : told;
}

/** `postponed`: it has ended without a verdict on its images. `text` has the sentences for the operator. */
export type AttemptEnd = { readonly text: string } & (
  | { readonly outcome: 'applied' }
  | { readonly outcome: 'rejected' | 'postponed'; readonly reason: string }
);

/** Returns undefined while the rollout of an update goes on. */
export function endOfAttempt(app: App, attempt: Attempt): AttemptEnd | undefined {
  const { release, changes } = attempt;
  const { name, rollout } = app;
  const isOwn = rollout?.to === release;
  if (isOwn && (isRollingOut(app) || isSettling(app) || isUnproven(app))) return undefined;

  const versions = textOfChanges(changes);
  const crash = isOwn ? rollout.probation?.crash : undefined;
  if (rollout?.undone?.release === release) {
    const { reason } = rollout.undone;
    return { outcome: 'rejected', reason, text: `${name} was not updated ${versions}: ${reason}.` };
  }
  if (crash !== undefined) {
    const text = `${name} was updated ${versions}, and v${release} crashes: ${crash}. ${undoText(app, attempt)}`;
    return { outcome: 'rejected', reason: crash, text };
  }

  if (releaseOf(app, release)?.wasLive || hasImages(releaseOf(app, app.live), changes, 'to'))
    return { outcome: 'applied', text: `${name} was updated ${versions}, as v${release}. ${undoText(app, attempt)}` };

  const reason = isOwn
    ? rollout.reason.replace(/\.$/, '')
    : `${interrupted}, because another release has taken its place`;
  const text = `${name} was not updated ${versions}: ${reason}.${isOwn ? ` ${aftermathText(app)}` : ''}`;
  return { outcome: isCircumstance(reason) ? 'postponed' : 'rejected', reason, text };
}

/** Notes the end of the rollout of an update. Returns the same record while that goes on. */
export function withEndedAttempt(app: App, record: AppUpdates, nowMs: number): AppUpdates {
  const end = record.attempt && endOfAttempt(app, record.attempt);
  if (end === undefined) return record;

  const { changes } = record.attempt!;
  const ended = { ...record, attempt: undefined };
  if (end.outcome === 'postponed') return withSetback(ended, changes, end, nowMs);

  const isFaulty = end.outcome === 'rejected';
  const reason = isFaulty ? `its update has failed: ${end.reason}` : 'it was applied, and taken back';
  return withNotice(withRefusal(ended, changes, { reason, isFaulty }), end.text, !isFaulty, nowMs);
}

/** The same obstacle causes only one message. */
export function withSetback(
  record: AppUpdates,
  changes: readonly ImageChange[],
  { reason, text }: Readonly<Record<'reason' | 'text', string>>,
  atMs: number,
): AppUpdates {
  const isRepeated = record.offers.some((one) => isSameChange(one.changes, changes) && one.setback?.reason === reason);
  const postponed = withOffer(record, changes, { setback: { reason, atMs } });

  return isRepeated ? postponed : withNotice(postponed, text, false, atMs);
}

function withNotice(record: AppUpdates, text: string, isGood: boolean, atMs: number): AppUpdates {
  return { ...record, notice: { text, atMs, isGood, receivers: [] } };
}

function undoText({ name, rollout }: App, attempt: Attempt): string {
  const point = rollout?.to === attempt.release ? rollout.guard?.point : attempt.point;
  if (point === undefined) return `To undo that: selfman rollback ${name}`;

  return `To undo that, with all later changes of its data: selfman apps restore ${name} --point ${pointNameOf(point)}`;
}

function aftermathText({ name, live, rollout }: App): string {
  const { point, lastPoint, obstacle } = rollout!.guard!;
  if (lastPoint === undefined) return `v${live} stays, and no data has changed.`;
  if (point === undefined) return `v${live} and its data are back, and no write was lost.`;

  return `Its data was not taken back, because ${obstacle}. To do that, and discard all later writes: selfman apps restore ${name} --point ${pointNameOf(point)}`;
}
