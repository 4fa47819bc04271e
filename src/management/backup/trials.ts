import { trialAdvanceMsMax, trialBytesDefault, trialPeriodMs } from './limits.ts';
import { type BackupPart, beginningOf, type RepositoryState, type TrialOutcome } from './snapshot.ts';

/** The test restores of one part, as the manager has seen them. */
export interface TrialAccount {
  /** Identifies the last one. */
  readonly counted: string;
  /** The last series that has passed. */
  readonly verified?: string | undefined;
  /** The last round whose backup has had one. */
  readonly round?: number | undefined;
  /** The running time at which the budget has paid for all of them. */
  readonly paidRunMs: number;
  /** How long the next one has to wait after the last one. */
  readonly waitMs: number;
}

/** By the id of the data. */
export type TrialAccounts = Readonly<Record<string, TrialAccount>>;

/** Whether the last test restore was that of the last full backup. */
export function isChecked({ check, fullMs }: RepositoryState): boolean {
  return check !== undefined && beginningOf(check.series) === fullMs;
}

/**
 * Returns the accounts of the present parts, with their new test restores. Each part has a share of the budget by its
 * size, so one test restore of any part costs the time in which the budget pays for all data.
 */
export function countTrials(
  before: TrialAccounts,
  parts: readonly (BackupPart & RepositoryState)[],
  runMs: number,
  budgetBytes = trialBytesDefault,
): TrialAccounts {
  const bytes = parts.reduce((sum, part) => sum + (part.bytes ?? 0), 0);
  const costMs = Math.ceil(trialPeriodMs * Math.min(1, bytes / budgetBytes));

  const accounts = parts.flatMap((part) => {
    // The records are small, and each deployment saves them.
    const account = accountOf(part, before[part.data], runMs, part.kind === 'system' ? 0 : costMs);
    return account === undefined ? [] : [[part.data, account] as const];
  });
  return Object.fromEntries(accounts);
}

function accountOf(part: RepositoryState, before: TrialAccount | undefined, runMs: number, costMs: number) {
  const { check } = part;
  if (check === undefined) return before;

  const round = isChecked(part) ? (part.round ?? before?.round) : before?.round;
  const counted = identityOf(check);
  if (counted === before?.counted) return { ...before, round };

  const verified = check.problem === undefined ? check.series : before?.verified;
  const paidRunMs = Math.min(Math.max(before?.paidRunMs ?? 0, runMs) + costMs, runMs + trialPeriodMs);
  return { counted, verified, round, paidRunMs, waitMs: Math.max(0, paidRunMs - runMs - trialAdvanceMsMax) };
}

/** Only a test restore that has failed is repeated for the same series. */
function identityOf({ series, problem, atMs, runMs }: TrialOutcome): string {
  return `${series} ${problem === undefined ? (runMs ?? '') : atMs}`;
}

/** Returns the ids of the data whose next test restore waits for the budget. None waits in a requested round. */
export function deferredTrials(accounts: TrialAccounts, runMs: number, requestedRound: number | undefined): string[] {
  const mustWait = ({ paidRunMs, round }: TrialAccount): boolean =>
    paidRunMs - runMs > trialAdvanceMsMax && (requestedRound === undefined || round === requestedRound);

  return Object.keys(accounts).filter((data) => mustWait(accounts[data]!));
}
