import { intersection, leftUntil, type Range } from '../../../foundation/base/index.ts';
import { type RecordClient, systemRecords } from '../../../store/records/index.ts';
import type { Action } from '../action.ts';
import { notAgainMs, restrictionsMax } from '../limits.ts';

/**
 * Forbids an action on a range of keys for a while. Cells get new names and leaders, so it is stored by range and in
 * the system's records.
 */
export interface Restriction extends Range {
  /** The restricted action, as `restrictedAs` names it. */
  readonly action: string;
  /** Milliseconds since 1970. */
  readonly untilMs: number;
}

/** The name of an action without its cell. A move is restricted for its target, whichever peer would give the copy. */
export function restrictedAs(action: Action): string {
  if (action.kind === 'move') return `move ${action.to}`;
  return action.kind === 'lead' ? `lead ${action.from} ${action.to}` : action.kind;
}

/** The time for which an action is still restricted for some key of a range; 0 if it is not. */
export function restrictedForMs(all: readonly Restriction[], action: Action, range: Range, wallMs: number): number {
  const name = restrictedAs(action);
  const matching = all.filter((one) => one.action === name && intersection(one, range) !== undefined);
  return Math.max(0, ...matching.map(({ untilMs }) => leftUntil(untilMs, wallMs, notAgainMs)));
}

/** Stores a restriction, and removes expired ones and, beyond the limit, the oldest. */
export function addRestriction(calls: RecordClient, added: Restriction, wallMs: number): void {
  const change = (known: readonly Restriction[] = []): readonly Restriction[] =>
    [...known, added].filter(({ untilMs }) => leftUntil(untilMs, wallMs, notAgainMs) > 0).slice(-restrictionsMax);
  calls.update(systemRecords.restrictions, change, [], () => undefined);
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    restrictions: readonly Restriction[];
  }
}
