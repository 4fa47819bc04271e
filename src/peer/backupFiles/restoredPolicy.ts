import { documentOf } from '../../management/autopilot/document/index.ts';
import type { SystemRecord } from '../../management/backup/index.ts';
import { systemRecords } from '../../store/records/index.ts';

const { codec } = systemRecords.policy;

/** Returns the policy of another system without the settings of some groups, such as `backup` (BACKUP-2). `say` gets a note then. */
export function policyWithout(
  record: SystemRecord,
  groups: readonly string[],
  say: (text: string) => void,
): SystemRecord {
  const policy = codec.decode(record.value);
  const text = documentOf(policy.values, groups);
  const used = groups.filter((group) => documentOf(policy.values, [group]) !== documentOf(policy.values, []));
  if (used.length === 0) return record;

  say(
    `The restored policy has these sections commented out, because the original system may still be running: ${used.join(', ')}. In a rehearsal, leave them that way. After a real loss, save the policy with selfman policy --text > policy.yaml, uncomment the sections, and run: selfman policy set policy.yaml`,
  );
  return { ...record, value: codec.encode({ ...policy, text }) };
}

/** Returns the policy with the address at which the repository was found. */
export function policyWithRepository(record: SystemRecord, repository: string): SystemRecord {
  const policy = codec.decode(record.value);
  const { backup } = policy.values;
  if (backup === undefined || backup.repository === repository) return record;

  const text = documentOf({ ...policy.values, backup: { ...backup, repository } }, []);
  return { ...record, value: codec.encode({ ...policy, text }) };
}
