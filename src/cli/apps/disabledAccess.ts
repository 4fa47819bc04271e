import { levelFor } from '../../foundation/base/index.ts';
import { type DisabledAccess, disabledLines } from '../../management/httpApi/index.ts';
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

interface CopyFlags {
  readonly snapshot?: string | undefined;
  readonly as?: string | undefined;
  readonly takeOver?: boolean | undefined;
}

/** Whether a named backup gives a copy if it is that of other data, which may still run. */
export function sparesOthers({ snapshot, as, takeOver }: CopyFlags): boolean {
  return snapshot !== undefined && as === undefined && !takeOver;
}

export function printDisabled(name: string, disabled: DisabledAccess | undefined, flags: CopyFlags): void {
  const advice = sparesOthers(flags) ? ' If the original is gone, repeat this restore with --take-over.' : '';

  for (const line of disabledLines(name, disabled)) console.log(line + advice);
}
