import type { ServerReport } from '../../management/httpApi/index.ts';
import { advisedMsMax, searchMs } from './limits.ts';

type Debt = 'security' | 'reboot' | 'check' | 'packages' | 'node';

/** Since when each kind of work has been due on a machine, in milliseconds since 1970. */
export type Backlog = Readonly<Partial<Record<Debt, number>>>;

const urgent: readonly Debt[] = ['security', 'reboot', 'check'];

/** A time in the future comes from a wrong clock, and would hide the work until then. */
export function backlogAfter(before: Backlog, server: ServerReport, nowMs: number): Backlog {
  const isDue: Readonly<Record<Debt, boolean>> = {
    security: server.securityUpdates.length > 0,
    reboot: server.rebootReason !== undefined,
    check: server.checkProblem !== undefined,
    packages: server.updates > 0,
    node: server.newerNode !== undefined,
  };
  const debts = (Object.keys(isDue) as Debt[]).filter((debt) => isDue[debt]);

  // The updates that a repaired search finds, and the reboot after an update, are as old as their cause.
  const causes = (['check', 'security'] as const).flatMap((debt) => (isDue[debt] ? [] : (before[debt] ?? [])));
  const sinceMsOf = (debt: Debt): number => Math.min(nowMs, before[debt] ?? Math.min(...causes));

  return Object.fromEntries(debts.map((debt) => [debt, sinceMsOf(debt)]));
}

/**
 * MAINT-5: returns the time from which a condition must name the work that is left. `secondWindowEndAfter` is missing
 * unless the loop acts.
 */
export function deadlineOf(backlog: Backlog, secondWindowEndAfter?: (sinceMs: number) => number): number {
  const times =
    secondWindowEndAfter === undefined ? urgent.flatMap((debt) => backlog[debt] ?? []) : Object.values(backlog);
  if (times.length === 0) return Number.POSITIVE_INFINITY;

  const sinceMs = Math.min(...times);

  // An update may have come right after the search before.
  return secondWindowEndAfter?.(sinceMs - searchMs) ?? sinceMs + advisedMsMax;
}
