import type { ConditionSeverity } from './health.ts';

/** The body of a request to the webhook of the policy. */
export interface AlertNotification {
  /** The same for all notifications about one problem, such as `rollback/shop`. */
  readonly id: string;
  readonly status: 'firing' | 'resolved';
  /** Missing before version 0.5.0. */
  readonly severity?: ConditionSeverity;
  /** A message for people. Chat services show a field with this name. */
  readonly text: string;
  readonly systemId: string;
  /** The peer that sends it. */
  readonly peer: string;
  /** When that peer noticed the problem, in ISO 8601. */
  readonly since: string;
}

/** An element of the response to `POST /alerts/test`. */
export interface AlertTestReport {
  /** Its name below `alerts` in the policy. */
  readonly receiver: string;
  readonly peer: string;
  /** Missing if the receiver has accepted the message. */
  readonly problem?: string;
}
