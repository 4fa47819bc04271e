import type { DisabledAccess } from '../../../management/httpApi/index.ts';
import {
  type AnySet,
  type Database,
  type MachineData,
  type Restore,
  type RestoreSource,
  withPrimary,
} from './dataRecords.ts';
import { ancestorsMax, baseDelayMsMax, catchUpMsMax, closingMsMax, primaryDownMs } from './limits.ts';
import type { Situation, Step } from './situation.ts';

/** Returns the backups that a database may take without naming one (PG-7). */
export function ownBackupsOf({ name, id, lineage, ancestors = [] }: Database): RestoreSource {
  return { name, owners: [id, lineage], ancestors };
}

/** Returns the backups that the restore in a record may take. */
export function sourceOfRestore(database: Database): RestoreSource {
  return database.restore?.source ?? ownBackupsOf(database);
}

/** Whether the restore in a record makes a copy, whose original may still run. `owner`: that of the backup. */
export function restoresCopy(database: Database, owner: string): boolean {
  const { isRehearsal = false, hasNewPasswords = false, sparesOthers = false } = database.restore ?? {};
  const { name, owners, ancestors } = sourceOfRestore(database);
  const isOfOther = ![...owners, ...ancestors].includes(owner);

  return name !== database.name || isRehearsal || hasNewPasswords || (sparesOthers && isOfOther);
}

/**
 * Returns the ancestors of data after a restore from a backup of `owner`. The original of a copy of PostgreSQL is
 * none, because its backups would then be restored unchanged. In a rehearsal each restore makes a copy.
 */
export function ancestorsAfter(
  { id, ancestors = [] }: Pick<Database, 'id' | 'ancestors'>,
  owner: string,
  restore: { readonly disabled?: DisabledAccess | undefined; readonly isRehearsal?: boolean | undefined },
): readonly string[] {
  if (restore.disabled !== undefined && !restore.isRehearsal) return ancestors;

  return [...new Set([owner, ...ancestors])].filter((one) => one !== id);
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

/** The decision about restored data that is ready, and waits for its workflow. */
export function whileStaged<T extends AnySet>(set: T): Step<T> | undefined {
  return set.restore!.staging === 'ready'
    ? undefined
    : { record: { ...set, restore: { ...set.restore, staging: 'ready' } } };
}

/** The decision of the peer that restores a backup. The database changes only after the restore has succeeded. */
export function finishRestore(database: Database, situation: Situation): Step<Database> | undefined {
  const { self, hosts, hasLasted } = situation;
  const { id, restore, archiver } = database;
  const restored = self.databases[id]?.restored;
  if (restore?.peer !== self.peer || restore.outcome !== undefined || restored?.lineage !== restore.lineage)
    return undefined;

  const { lineage, major = database.major, owner = id, ...outcome } = restored;
  if (outcome.problem !== '') return { record: { ...database, restore: { ...restore, outcome } } };
  if (restore.staging !== undefined) return whileStaged(database);

  // An undo needs the commits before the restore in the backups.
  const { isCatchingUp = false, caughtUp } = hosts.get(archiver)?.databases[id] ?? {};
  if (!restore.isClosing && isCatchingUp && !hasLasted('catching up', true, catchUpMsMax)) return undefined;

  const closing = restore.id === undefined ? 'ended' : advanceClosing(database, restore, situation);
  if (closing === 'waiting') return undefined;
  if (closing !== 'ended') return { record: { ...database, restore: closing } };

  const undoMs = caughtUp?.isSaved && caughtUp.closedMs === restore.closedMs ? restore.closedMs : undefined;
  const ended = { ...database, restore: { ...restore, outcome, undoMs } };
  const ancestors = ancestorsAfter(database, owner, { ...restore, ...outcome }).slice(0, ancestorsMax);
  const note = { change: 'lead', peer: self.peer, reason: 'a backup was restored there' } as const;

  return { record: { ...withPrimary(ended, self.peer), lineage, origin: '', major, ancestors }, note };
}

/**
 * PG-19: returns how long a base backup waits for its date, by the clock of the primary. The time that undoes the last
 * restore comes from another clock, and must select the backups of the replaced database.
 */
export function baseDelayMsOf({ restore }: Database, nowMs: number): number {
  const delayMs = restore?.undoMs === undefined ? 0 : restore.undoMs + 1 - nowMs;

  return delayMs > 0 && delayMs <= baseDelayMsMax ? delayMs : 0;
}

/** PG-19: the primary stops taking writes, and the backups get the rest of its log. A failed database delays nothing. */
function advanceClosing(
  { id, primary, archiver }: Database,
  restore: Restore,
  { hosts, hasLasted }: Situation,
): Restore | 'waiting' | 'ended' {
  const served = hosts.get(primary)?.databases[id];
  if (hasLasted('no primary to close', served?.role !== 'primary', primaryDownMs)) return 'ended';
  if (!restore.isClosing) return { ...restore, isClosing: true };
  if (hasLasted('closing', true, closingMsMax)) return 'ended';

  if (restore.closedMs === undefined)
    return served?.closedMs === undefined ? 'waiting' : { ...restore, closedMs: served.closedMs };

  const saver = hosts.get(archiver);
  return saver === undefined || saver.databases[id]?.caughtUp?.closedMs === restore.closedMs ? 'ended' : 'waiting';
}
