/** The stops of an application that a workflow owns. One that does not exist needs none. */
import { type Stop, withCancelledRuns, withoutStop, withStop } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';

const { apps, placements } = systemRecords;

/** It also ends the runs. Returns whether the application was running. */
export async function addStop(
  tx: RecordTransaction,
  name: string,
  stop: Stop & { readonly by: string },
): Promise<boolean> {
  const [app, placed] = await Promise.all([tx.get(apps.at(name)), tx.get(placements.at(name))]);
  if (app === undefined) return false;

  const next = placed && withCancelledRuns(placed, `${stop.by} stopped its application`, () => true);
  if (next !== undefined && next !== placed) tx.put(placements.at(name), next);
  tx.put(apps.at(name), withStop(app, { ...stop, atMs: Date.now() }));

  return !app.isStopped;
}

/** Returns the sentence that says whether the application starts; undefined if it does not exist. */
export async function removeStop(tx: RecordTransaction, name: string, owner: string): Promise<string | undefined> {
  const app = await tx.get(apps.at(name));
  if (app === undefined) return undefined;

  const next = withoutStop(app, owner);
  tx.put(apps.at(name), next);

  return next.isStopped ? `${name} is stopped. To start it: selfman apps start ${name}` : `${name} starts again.`;
}
