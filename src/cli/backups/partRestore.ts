import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import type { PartFlags } from './partOptions.ts';

/** Whether an option selects one part, or applies only to one. */
export function isForPart({ database, folder, store, component, snapshot, as, to }: PartFlags): boolean {
  return (database ?? folder ?? store ?? component ?? snapshot ?? as ?? to) !== undefined;
}

/** Restores one database, kept folder, store or component. `usage` is the message unless exactly one is named. */
export async function restorePart(flags: PartFlags & PeerFlags, usage: string): Promise<void> {
  const { database, folder, store, component } = flags;
  if (component !== undefined && store === undefined)
    throw new Exit(2, '--component needs its store: --store APP.SERVICE.');
  if ([database, folder, store].filter((name) => name !== undefined).length !== 1) throw new Exit(2, usage);
  if (flags.takeOver && (flags.snapshot === undefined || (flags.as ?? flags.to) !== undefined))
    throw new Exit(2, 'For a database or a folder, --take-over needs --snapshot, and neither --as nor --to.');

  if (database !== undefined) await (await import('../apps/databaseRestore.ts')).restoreDatabase(database, flags);
  if (folder !== undefined) await (await import('../folders/folderRestore.ts')).restoreFolder(folder, flags);
  if (store !== undefined) await (await import('./storeRestore.ts')).restoreStore(store, flags);
}
