/** The most entries in one response of `/audit`. */
export const auditShownMax = 500;

/**
 * Why a request was not completed. The first four are refusals: by the rights of a user, by those of a token, for its
 * input, or for the state of the system. `failed`: it had begun, and has reported an error. `unconfirmed`: the peer could
 * not complete it in time, so it may still take effect.
 */
export type AuditProblem = 'permission' | 'token' | 'invalid' | 'conflict' | 'failed' | 'unconfirmed';

/** An entry of the audit trail, as `/audit` shows it. */
export interface AuditReport {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** The peer that saw it. */
  readonly peer: string;
  /** Empty if the client was not logged in. */
  readonly user: string;
  /** The machine that it came from. */
  readonly host: string;
  /** The route, the Redis command or the name of the event. */
  readonly what: string;
  /** The request in words, such as `deploy shop`. Missing for logins and joins, and in older versions. */
  readonly action?: string | undefined;
  /** Missing if the peer has seen none, and in older versions. */
  readonly problem?: AuditProblem | undefined;
  /** How often it happened within a second, or for connections, failed logins and problems within an hour. */
  readonly times: number;
  /** Its place in the trail, from 1 on. Missing in older versions. */
  readonly number?: number;
}

/** How far the last replacement of the system's key is, as `/authority` shows it. */
export interface RotationReport {
  /** Names of running peers that have not stored the new key yet. */
  readonly waitingFor: readonly string[];
  /** All peers that ran have the key, and all secrets are sealed with it. */
  readonly isDone: boolean;
}
