import { levelFor } from '../../foundation/base/index.ts';
import type { DisabledAccess } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { reachesLevel } from '../connection/levelCheck.ts';
import { Exit } from '../core/exit.ts';
import { counted } from '../core/format.ts';

/** Exits while a peer could start the subscriptions and jobs in a copy. `subject`: the kind of restore. */
export async function checkCanDisable(subject: string, flags: PeerFlags): Promise<void> {
  if (await reachesLevel(levelFor.detachedCopies, flags)) return;

  throw new Exit(
    1,
    `Nothing was restored: ${subject} needs the current version on all peers, to disable the subscriptions and jobs in a database. Upgrade them first.`,
  );
}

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
