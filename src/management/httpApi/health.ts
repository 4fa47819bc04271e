import type { Finding } from './overview.ts';

/** `critical`: clients fail now. `warning`: it needs a person. `info`: it causes no alert, and the system stays green. */
export type ConditionSeverity = 'critical' | 'warning' | 'info';

export const severityLabels = { critical: 'Critical', warning: 'Warning', info: 'Note' } as const;

/** A problem that exists now. */
export interface Condition {
  /** `KIND` or `KIND/SUBJECT`. Its alerts have the same id. */
  readonly id: string;
  /** Its row in the table of conditions. */
  readonly kind: string;
  /** A peer, `APP`, `APP.NAME`, a domain or a stream; empty for the whole system. */
  readonly subject: string;
  readonly app?: string | undefined;
  readonly severity: ConditionSeverity;
  readonly cause: string;
  readonly nextStep: string;
}

/** The number of machines that can fail now while all keys, databases and folders stay available. */
export interface FaultTolerance {
  /** Negative if something is unavailable; null if that is unknown. */
  readonly failures: number | null;
  /** The same for keys that are configured to have a single copy, if there are others too. */
  readonly ofSingleCopies?: number;
  /** Peers that forward between others. Their failure may split the system. */
  readonly forwarders: readonly string[];
}

/** The response to `/conditions`. Its text is the health of the system in a sentence or two. */
export interface HealthReport extends Finding {
  readonly survives: FaultTolerance;
  /** The most severe first. */
  readonly conditions: readonly Condition[];
}

export function textOfCondition({ cause, nextStep }: Condition): string {
  return `${cause} ${nextStep}`;
}

export function findingOf(condition: Condition): Finding {
  return { severity: condition.severity === 'critical' ? 'bad' : 'warn', text: textOfCondition(condition) };
}
