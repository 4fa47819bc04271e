/** The kinds that run as stored workflows. */
export type WorkflowKind =
  | 'store-restore'
  | 'component-restore'
  | 'database-conversion'
  | 'data-copy'
  | 'recovery'
  | 'restore-point'
  | 'app-restore'
  | 'rehearsal'
  | 'update'
  | 'database-upgrade';

/** A long operation, as `/operations` shows it. */
export interface OperationReport {
  /** Such as `shop.v7`, `shop.nightly@2026-12-21T03:00Z`, or hexadecimal digits. */
  readonly id: string;
  readonly kind:
    | WorkflowKind
    | 'pending-change'
    | 'deployment'
    | 'rollback'
    | 'run'
    | 'database-restore'
    | 'folder-restore'
    | 'volume-conversion'
    | 'upgrade';
  /** Missing if it concerns the whole system. */
  readonly app?: string | undefined;
  /** Such as `the deployment of shop v7`. */
  readonly title: string;
  /** The requester, and the time in milliseconds since 1970. Missing if an older peer or the system has begun it. */
  readonly by?: string | undefined;
  readonly beganMs?: number | undefined;
  /** `waiting`: it goes on when its application is started, or when its turn has come. */
  readonly state: 'running' | 'waiting' | 'done' | 'failed' | 'cancelled';
  /** Its current step, such as `runs the release command`. Missing after its end. */
  readonly step?: string | undefined;
  /** The peer that works on it, if that is a single one. */
  readonly peer?: string | undefined;
  /** Why it has failed or was cancelled, or why its current step is repeated. */
  readonly problem?: string | undefined;
  /** It can no longer be cancelled, or was abandoned after that point. */
  readonly isPastReturn?: true | undefined;
  /** The run whose log has its output. */
  readonly run?: string | undefined;
  /** The lines that a workflow has printed so far. */
  readonly messages?: readonly string[] | undefined;
}

export function isInProgress({ state }: Pick<OperationReport, 'state'>): boolean {
  return state === 'running' || state === 'waiting';
}

/** Returns words such as `the deployment of shop v7, begun by user ann`. */
export function originOf({ title, by }: OperationReport): string {
  return by === undefined ? title : `${title}, begun by ${by}`;
}

/** The start of the reason of each change that another operation holds up. */
export const mustWaitFor = 'it must wait for ';

/** The start of the reason of each change that may or may not have been stored. */
export const outcomeIsOpen = 'the outcome is open';

/** The status of a response to a change that must wait. */
export const mustWaitStatus = 423;

/** A client that repeats a waiting change names it in this header, by that many random bytes in hexadecimal. */
export const changeIdHeader = 'selfman-change';
export const changeIdBytes = 4;

/** A restore of a running application waits at most this long for another operation, because it discards newer writes. */
export const restoreWaitMsMax = 60_000;

/** Ends the problem of an operation that was given up past its point of no return. */
export const abandonedMidway = 'abandoned it midway';

/** Ends the problem of an operation that a requester has cancelled. */
export const cancelledEnding = ' cancelled it';
