/** The body of a request to the webhook of the policy. */
export interface AlertNotification {
  /** The same for all notifications about one problem, such as `rollback/shop`. */
  readonly id: string;
  readonly status: 'firing' | 'resolved';
  /** A message for people. Chat services show a field with this name. */
  readonly text: string;
  readonly systemId: string;
  /** The peer that sends it. */
  readonly peer: string;
  /** When that peer noticed the problem, in ISO 8601. */
  readonly since: string;
}
