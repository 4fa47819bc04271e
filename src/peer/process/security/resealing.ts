import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { text } from '../../../sdk/client/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';

/** Records with sealed values. */
const prefixes = [
  systemRecords.apps.prefix,
  systemRecords.certificates.prefix,
  systemRecords.acmeAccount.name,
  systemRecords.streams.prefix,
  systemRecords.repository.name,
  systemRecords.sources.prefix,
];

/** Seals values of earlier authorities again, one record at a time. Resolves with the number of changed records. */
export async function resealRecords(records: RecordStore, seal: SecretSeal): Promise<Result<number, string>> {
  const texts = records.byName(text);
  let changed = 0;
  for (const prefix of prefixes) {
    for await (const row of texts.scan({ prefix })) {
      if (!row.ok) return failure(row.error.message);

      const { key, value } = row.value;
      if (seal.resealed(value) === value) continue;

      const stored = await texts.transact(async (tx) => {
        const latest = await tx.get(key);
        if (latest !== undefined) tx.put(key, seal.resealed(latest));
      });

      if (!stored.ok) return failure(stored.error.message);
      changed++;
    }
  }
  return success(changed);
}
