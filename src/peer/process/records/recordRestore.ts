import { failure, type Result } from '../../../foundation/base/index.ts';
import type { SystemRecord } from '../../../management/backup/index.ts';
import { bytes, text } from '../../../sdk/client/index.ts';
import { RecordRef, systemRecords } from '../../../store/records/index.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { isOfApps, isOfFiles, isOfPeers, mergedJson } from './savedRecord.ts';
import { hasRecordCell, noRecordCell } from './systemPolicy.ts';

/** Stores valid records of a backup in one transaction. The failure says why nothing was stored. */
export async function restoreRecords(
  root: Pick<Root, 'records' | 'state'>,
  records: readonly SystemRecord[],
  seal: SecretSeal,
): Promise<Result<unknown, string>> {
  if (!(await hasRecordCell(root))) return failure(noRecordCell);

  const nowMs = Date.now();
  // Files are found by their hash: it does no harm if only some are stored.
  for (const { name, value } of records.filter(isOfFiles)) {
    const stored = await root.records.byName(bytes).put(name, value);
    if (!stored.ok) return failure(stored.error.message);
  }

  const others = records.filter((record) => !isOfFiles(record) && !isOfPeers(record));
  const current = others.filter(({ expiresAtMs }) => expiresAtMs === undefined || expiresAtMs > nowMs);

  return root.records.transact(async (tx) => {
    const system = { apps: current.some(isOfApps) ? [...(await tx.list(systemRecords.apps)).values()] : [] };

    const restoreOne = async (record: SystemRecord): Promise<void> => {
      const { name, expiresAtMs } = record;
      const ref = new RecordRef(name, text);
      const present = await tx.get(ref);
      const json = seal.imported(mergedJson(record, present, system));
      if (json !== present) tx.put(ref, json, expiresAtMs === undefined ? {} : { expiresAfterMs: expiresAtMs - nowMs });
    };
    await Promise.all(current.map(restoreOne));
  });
}
