import { sinceMsOf } from '../apps/appLogs.ts';
import { runWorkflow } from '../apps/operationFollower.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { withoutPointQuery } from '../core/withoutPoint.ts';
import type { PartFlags } from './partOptions.ts';

/** Lets the peers restore a store, or one component in it. `store`: `APP.SERVICE`. */
export async function restoreStore(store: string, flags: PartFlags & PeerFlags): Promise<void> {
  const { at, component, as, snapshot, to } = flags;
  if ((snapshot ?? to) !== undefined) throw new Exit(2, '--snapshot and --to are for databases and folders.');
  if (at === undefined) throw new Exit(2, 'Name the time with --at, such as --at 2026-12-22T13:00Z or --at 10m.');

  const time = new Date(Math.max(0, sinceMsOf(at, Date.now(), '--at'))).toISOString();
  const query = new URLSearchParams({ store, at: time, ...withoutPointQuery(flags) });
  if (component !== undefined) query.set('component', component);
  if (as !== undefined) query.set('as', as);

  await runWorkflow(`/backups/store?${query}`, 'The restore', 'Nothing was restored', flags);
}
