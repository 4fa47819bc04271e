/** Removes the local backups of the stores that nothing needs, or that a disk has no room for. */

import { existsSync } from 'node:fs';
import { readdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import {
  isChanging,
  type PeerPresence,
  pointRoomBytesMin,
  type StoreBase,
  surplusBaseOf,
} from '../../../apps/hosting/index.ts';
import { type DiskSpace, usableSpaceIn } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { StoreBaseFolder } from './storeBaseFolder.ts';

interface Retention {
  readonly peer: string;
  readonly folder: string;
  readonly records: RecordStore;
  readonly peers: PeerPresence;
}

/** Makes the record and the folder of this peer agree, and removes one surplus base backup. */
export async function tidyLocalStores(retention: Retention): Promise<void> {
  const { peer, folder, records, peers } = retention;
  const names = existsSync(folder) ? await readdir(folder) : [];
  const sizes = new Map<string, number>();
  for (const name of names) {
    const measured = await new StoreBaseFolder(join(folder, name)).measure().catch(ifMissing);
    if (measured !== undefined) sizes.set(name, measured.baseBytes + measured.changeBytes);
  }
  const space = names.length === 0 ? undefined : usableSpaceIn(await statfs(folder));

  const kept = await records.transact(async (tx) => {
    const record = await tx.get(systemRecords.localStores);
    if (record === undefined) return [];

    const present = record.bases.filter((base) => (base.peer === peer ? sizes.has(base.id) : peers.has(base.peer)));
    const own = present.filter((base) => base.peer === peer).map((base) => ({ ...base, bytes: sizes.get(base.id)! }));
    const surplus = space && (await surplusIn(tx, own, record.current, space));

    const bases = present.filter(({ id }) => id !== surplus?.id);
    const current = bases.some(({ id }) => id === record.current) ? record.current : undefined;
    if (bases.length < record.bases.length) tx.put(systemRecords.localStores, { ...record, bases, current });
    return bases.map(({ id }) => id);
  });

  for (const name of names)
    if (kept.ok && !kept.value.includes(name)) await rm(join(folder, name), { recursive: true, force: true });
}

/** Any other error may pass, and must not remove a backup. */
function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
}

async function surplusIn(
  tx: RecordTransaction,
  own: readonly (StoreBase & { readonly bytes: number })[],
  current: string | undefined,
  space: DiskSpace,
): Promise<StoreBase | undefined> {
  const isShort = space.freeBytes < pointRoomBytesMin.protected;
  if (!isShort && own.every(({ id }) => id === current)) return undefined;

  const points = await storePointsIn(tx);
  const bases = own.map((base) => {
    const within = points.filter(({ version }) => base.fromVersion <= version && version <= base.toVersion);
    const isProtected = within.some((point) => point.isProtected);
    const toMs = timeOfVersion(base.toVersion);
    return { ...base, toMs, hasPoints: within.length > 0, isProtected, isCurrent: base.id === current };
  });

  // A point is listed only when its workflow ends.
  if ((await tx.list(systemRecords.workflows)).size > 0) return undefined;

  const keepsProtected = isShort && [...(await tx.list(systemRecords.apps)).values()].some(isChanging);
  return surplusBaseOf(bases, { ...space, keepsProtected }, Date.now());
}

/** Returns the versions of the stores in all restore points. */
export async function storePointsIn(tx: RecordTransaction) {
  const points = [...(await tx.list(systemRecords.points)).values()].flatMap((all) => all.points);

  return points.flatMap(({ parts, isProtected }) =>
    parts.flatMap((part) => (part.kind === 'store' ? { version: part.version, isProtected } : [])),
  );
}
