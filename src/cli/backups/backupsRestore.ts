import { Exit } from '../core/exit.ts';
import type { PartFlags } from './partOptions.ts';
import { isForPart, restorePart } from './partRestore.ts';
import { type RecoveryFlags, recover } from './recovery.ts';

const usage =
  'Name either the recovery file, to restore a whole system, or one of --database, --folder and --store with APP.SERVICE. ' +
  'Only --at and --take-over apply to both kinds of restore.';

/** Restores the whole system with a recovery file, or else one part of it. */
export async function restoreBackups(file: string | undefined, flags: RecoveryFlags & PartFlags): Promise<void> {
  const { from, bucketAt, system, allowMissing } = flags;
  if (file !== undefined && !isForPart(flags)) return recover(file, flags);
  if ((file ?? from ?? bucketAt ?? system ?? allowMissing) !== undefined) throw new Exit(2, usage);

  return restorePart(flags, usage);
}
