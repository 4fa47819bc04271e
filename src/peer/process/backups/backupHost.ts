import type { Log } from '../../../foundation/world/index.ts';
import { folderBackupsOf } from '../../../management/autopilot/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { policyMsMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { MaintenanceTerm, SystemPolicy } from '../records/index.ts';
import type { BackupHost, RegularBackup } from './backupSchedule.ts';

/** The last complete regular backup, and the last failure since then. */
export interface BackupsRecord {
  readonly saved?: RegularBackup & { readonly by: string };
  readonly failed?: { readonly atMs: number; readonly by: string; readonly reason: string };
}

interface BackupHostInit extends Pick<BackupHost, 'status' | 'fetch'> {
  readonly manager: MaintenanceTerm;
  readonly records: RecordStore;
  readonly policy: SystemPolicy;
  readonly log: Log;
  /** The name of this peer. */
  readonly by: string;
}

/**
 * Connects the schedule to its peer. Only the manager begins backups, and records failures. A complete backup counts
 * also if its term has ended meanwhile, because the next manager sees its file and does not repeat it.
 */
export function backupHost({ manager, records, policy, log, by, status, fetch }: BackupHostInit): BackupHost {
  const { backups } = systemRecords;
  /** Fenced by the term in which the current backup began. */
  let fenced: RecordStore | undefined;
  return {
    status,
    fetch,
    settings: async () => {
      fenced = await manager.acquire();
      const found = fenced && (await policy.read(policyMsMax));
      return found?.ok ? folderBackupsOf(found.value?.values.backup) : undefined;
    },
    onSaved: async (saved) => {
      const { file, keys, tookMs, warnings } = saved;
      const text = (): string => [`${file} is complete: ${keys} keys in ${tookMs} ms.`, ...warnings].join(' ');
      log.note(warnings.length === 0 ? 'info' : 'warn', 'backup', text);
      await records.put(backups, { saved: { ...saved, by } });
    },
    onFailure: async (reason) => {
      log.note('warn', 'backup', () => `A regular backup has failed. ${reason}`);
      const failed = { atMs: Date.now(), by, reason };
      await fenced?.transact(async (tx) => tx.put(backups, { ...(await tx.get(backups)), failed }));
    },
  };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    backups: BackupsRecord;
  }
}
