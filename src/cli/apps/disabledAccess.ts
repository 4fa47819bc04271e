import { levelFor } from '../../foundation/base/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { reachesLevel } from '../connection/levelCheck.ts';
import { Exit } from '../core/exit.ts';

/** Exits while a peer could start the subscriptions and jobs in a copy. `subject`: the kind of restore. */
export async function checkCanDisable(subject: string, flags: PeerFlags): Promise<void> {
  if (await reachesLevel(levelFor.detachedCopies, flags)) return;

  throw new Exit(
    1,
    `Nothing was restored: ${subject} needs the current version on all peers, to disable the subscriptions and jobs in a database. Upgrade them first.`,
  );
}
