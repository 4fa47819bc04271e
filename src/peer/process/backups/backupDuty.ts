import type { PeerFetch } from '../../../backup/writer/index.ts';
import { isReservedCell } from '../../../cell/index.ts';
import { json } from '../../../client/index.ts';
import type { StatusReport } from '../../../httpApi/index.ts';
import type { Log } from '../../../world/index.ts';
import { policyMsMax } from '../limits.ts';
import { recordName } from '../records/recordStore.ts';
import type { PolicyAdmin } from '../records/systemPolicy.ts';
import type { Hands } from '../root.ts';
import type { BackupHost, RegularBackup } from './backupSchedule.ts';

/** The name of the record about the regular backups. */
export const backupsName = 'backups';

/** What an operator wants to know of the regular backups: the last complete one, and the last failure since then. */
export interface BackupsRecord {
  readonly saved?: RegularBackup & { readonly by: string };
  readonly failed?: { readonly atMs: number; readonly by: string; readonly reason: string };
}

interface DutyParts {
  readonly hands: Pick<Hands, 'records' | 'report'>;
  readonly policy: Pick<PolicyAdmin, 'read'>;
  readonly log: Log;
  /** The name of this peer. */
  readonly by: string;
  status(): Promise<StatusReport>;
  readonly fetch: PeerFetch;
}

/** The duty to write the regular backups belongs to the peer that leads the cell of the system's own records. */
export function backupDuty({ hands, policy, log, by, status, fetch }: DutyParts): BackupHost {
  const records = hands.records.as(recordName, json<BackupsRecord>());
  return {
    status,
    fetch,
    settings: async () => {
      const { replicas } = await hands.report();
      if (!replicas.some((replica) => isReservedCell(replica) && replica.role === 'leader')) return undefined;
      const found = await policy.read(policyMsMax);
      return found.ok ? found.value?.values.backup : undefined;
    },
    onSaved: async (saved) => {
      const { file, keys, tookMs, warnings } = saved;
      const text = (): string => [`${file} is complete: ${keys} keys in ${tookMs} ms.`, ...warnings].join(' ');
      log.note(warnings.length === 0 ? 'info' : 'warn', 'backup', text);
      await records.put(backupsName, { saved: { ...saved, by } });
    },
    onFailure: async (reason) => {
      log.note('warn', 'backup', () => `A regular backup has failed. ${reason}`);
      const failed = { atMs: Date.now(), by, reason };
      await records.transact(async (tx) => tx.put(backupsName, { ...(await tx.get(backupsName)), failed }));
    },
  };
}
