import { type Database, type MachineData, type RestoreSource, withPrimary } from './dataRecords.ts';
import { ancestorsMax, catchUpMsMax } from './limits.ts';
import type { Situation, Step } from './situation.ts';

/** Returns the backups that a database may take without naming one (PG-7). */
export function ownBackupsOf({ name, id, lineage, ancestors = [] }: Database): RestoreSource {
  return { name, owners: [id, lineage], ancestors };
}

/** Returns the backups that the restore in a record may take. */
export function sourceOfRestore(database: Database): RestoreSource {
  return database.restore?.source ?? ownBackupsOf(database);
}

/**
 * Returns those of the peers that reach the most places of backups, in their order. The folder counts more, because it
 * may exist on one peer only. A peer without restic comes last, and reports that.
 */
export function bestForBackups<Host extends MachineData>(hosts: readonly Host[]): readonly Host[] {
  const repositoryRanks = { none: 0, 'no program': 1, ready: 2 };
  const rankOf = ({ hasBackupFolder, repositoryAccess }: Host): number =>
    (hasBackupFolder ? 3 : 0) + repositoryRanks[repositoryAccess ?? 'none'];

  const best = Math.max(1, ...hosts.map(rankOf));
  return hosts.filter((host) => rankOf(host) === best);
}

/** The decision of the peer that restores a backup. The database changes only after the restore has succeeded. */
export function finishRestore(database: Database, { self, hosts, hasLasted }: Situation): Step<Database> | undefined {
  const { id, restore, archiver } = database;
  const restored = self.databases[id]?.restored;
  if (restore?.peer !== self.peer || restore.outcome !== undefined || restored?.lineage !== restore.lineage)
    return undefined;

  const { lineage, major = database.major, owner = id, ...outcome } = restored;
  const ended = { ...database, restore: { ...restore, outcome } };
  if (outcome.problem !== '') return { record: ended };

  // An undo needs the commits before the restore in the backups.
  const isCatchingUp = hosts.get(archiver)?.databases[id]?.isCatchingUp === true;
  if (isCatchingUp && !hasLasted('catching up', true, catchUpMsMax)) return undefined;

  const ancestors = [...new Set([owner, ...(database.ancestors ?? [])])]
    .filter((one) => one !== id)
    .slice(0, ancestorsMax);
  const note = { change: 'lead', peer: self.peer, reason: 'a backup was restored there' } as const;
  return { record: { ...withPrimary(ended, self.peer), lineage, origin: '', major, ancestors }, note };
}
