import { restoreDatabase } from '../apps/databaseRestore.ts';
import { Exit } from '../exit.ts';
import { restoreFolder } from '../folders/folderRestore.ts';
import type { PartFlags } from './partOptions.ts';
import { type RecoveryFlags, recover } from './recovery.ts';

/** Restores the whole system with a recovery file, or else one database or kept folder. */
export async function restoreBackups(file: string | undefined, flags: RecoveryFlags & PartFlags): Promise<void> {
  const { database, folder, snapshot, as, to, from, system, takeOver, allowMissing } = flags;
  const isForPart = (database ?? folder ?? snapshot ?? as ?? to) !== undefined;
  const isForSystem = (file ?? from ?? system ?? takeOver ?? allowMissing) !== undefined;

  if (!isForPart && file !== undefined) return recover(file, flags);
  if (!isForSystem && database !== undefined && folder === undefined) return restoreDatabase(database, flags);
  if (!isForSystem && folder !== undefined && database === undefined) return restoreFolder(folder, flags);

  throw new Exit(
    2,
    'Name either the recovery file, to restore a whole system, or one of --database and --folder with APP.SERVICE. ' +
      'Only --at applies to both kinds of restore.',
  );
}
