/** The most entries in one response of `/audit`. */
export const auditShownMax = 500;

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
  readonly what: string;
  /** How often it happened within a second, or for connections and failed logins within an hour. */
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
