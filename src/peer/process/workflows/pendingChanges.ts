/** The deployments and changes of secrets that have not stored their release yet. Their list decides their order. */
import { mustWaitFor, type OperationReport, originOf } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { pendingKeptMs, pendingListKeptMs, pendingSilentMsMax } from './limits.ts';

export interface PendingChange {
  readonly id: string;
  readonly kind: 'deployment' | 'secrets';
  /** The requester. */
  readonly by: string | undefined;
  /** In milliseconds since 1970. Its peer renews the second time until its end. */
  readonly beganMs: number;
  readonly renewedMs: number;
  /** One that builds holds up no other. */
  readonly step: 'building' | 'waiting';
  readonly end?: ChangeEnd | undefined;
}

interface ChangeEnd {
  /** `done`: it has stored its release. */
  readonly state: 'done' | 'failed' | 'cancelled';
  readonly problem?: string;
  /** It was cancelled by a stop or a removal of the application, so it may be repeated. */
  readonly isPostponed?: true;
}

/** Whether it has neither ended nor lost its peer or its client. */
export function isPending({ end, renewedMs }: PendingChange, nowMs: number): boolean {
  return end === undefined && nowMs - renewedMs < pendingSilentMsMax;
}

/** OPS-12: returns why a release must wait for an earlier one. Without an id it comes after all. */
export function turnProblemOf(
  app: string,
  all: readonly PendingChange[],
  id: string | undefined,
  nowMs: number,
): string | undefined {
  const earlier = earlierThan(id, all).find((one) => one.step === 'waiting' && isPending(one, nowMs));

  return (
    earlier && `${mustWaitFor}${originOf(reportOf(app, earlier))}. To end that: selfman operations cancel ${earlier.id}`
  );
}

/** Returns why a change was cancelled, if it was. */
export function cancellationOf(all: readonly PendingChange[], id: string | undefined): string | undefined {
  const { end } = all.find((one) => one.id === id) ?? {};

  return end?.state === 'cancelled' ? end.problem : undefined;
}

/** Cancels the deployments that came before one, or without an id all. A silent one may still come back. */
export function withCancelledDeployments(
  all: readonly PendingChange[],
  problem: string,
  beforeId?: string,
): readonly PendingChange[] {
  const earlier = earlierThan(beforeId, all).filter(({ kind }) => kind === 'deployment');

  return withCancelledChanges(all, problem, (one) => earlier.includes(one));
}

/** Cancels all deployments for a stop or a removal. A followed branch repeats its own when the application is back. */
export function withPostponedDeployments(all: readonly PendingChange[], problem: string): readonly PendingChange[] {
  const next = withCancelledDeployments(all, problem);
  if (next === all) return all;

  return next.map((one, i) => (one === all[i] ? one : { ...one, end: { ...one.end!, isPostponed: true } }));
}

/** Ends a change in the transaction that stores it, so that no later cancellation can seem to succeed. */
export function withDoneChange(all: readonly PendingChange[], id: string | undefined): readonly PendingChange[] {
  return all.map((one) => (one.id === id ? { ...one, end: { state: 'done' } } : one));
}

/** Returns the same list if that changes nothing. */
export function withCancelledChanges(
  all: readonly PendingChange[],
  problem: string,
  selects: (change: PendingChange) => boolean,
): readonly PendingChange[] {
  const ends = (one: PendingChange): boolean => one.end === undefined && selects(one);

  return all.some(ends) ? all.map((one) => (ends(one) ? { ...one, end: { state: 'cancelled', problem } } : one)) : all;
}

export function putPendingChanges(tx: RecordTransaction, app: string, all: readonly PendingChange[]): void {
  tx.put(systemRecords.pendingChanges.at(app), all, { expiresAfterMs: pendingListKeptMs });
}

/** Returns those that are pending, and those that have just ended. */
export function pendingOperations(
  app: string,
  all: readonly PendingChange[],
  nowMs: number,
): readonly OperationReport[] {
  const isShown = (one: PendingChange): boolean =>
    one.end === undefined ? isPending(one, nowMs) : nowMs - one.renewedMs < pendingKeptMs;

  return all.filter(isShown).map((one) => reportOf(app, one));
}

function earlierThan(id: string | undefined, all: readonly PendingChange[]): readonly PendingChange[] {
  const place = all.findIndex((one) => one.id === id);

  return place < 0 ? all : all.slice(0, place);
}

function reportOf(app: string, { id, kind, by, beganMs, step, end }: PendingChange): OperationReport {
  const title = kind === 'deployment' ? `the next release of ${app}` : `the change of secrets in ${app}`;
  const progress =
    step === 'building'
      ? ({ state: 'running', step: 'builds' } as const)
      : ({ state: 'waiting', step: 'waits for its turn' } as const);

  return { id, kind: 'pending-change', app, title, by, beganMs, ...(end ?? progress) };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    pendingChanges: readonly PendingChange[];
  }
}
