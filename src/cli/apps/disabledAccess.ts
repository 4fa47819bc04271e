import type { DisabledAccess } from '../../management/httpApi/index.ts';
import { counted } from '../core/format.ts';

/** Returns the sentence about the access that a restore has disabled in the database `name`; none if it had none. */
export function disabledLines(name: string, disabled: DisabledAccess | undefined): readonly string[] {
  const { subscriptions = 0, cronJobs = 0, userMappings = 0 } = disabled ?? {};
  const parts = [
    subscriptions > 0 && counted(subscriptions, 'subscription'),
    cronJobs > 0 && counted(cronJobs, 'pg_cron job'),
    userMappings > 0 && counted(userMappings, 'foreign server password'),
  ].filter(Boolean);

  return parts.length === 0
    ? []
    : [`Disabled in ${name}, so that it cannot act for its original: ${parts.join(', ')}.`];
}
