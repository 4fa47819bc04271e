import { canRun, hasRoomFor } from './copyPlacement.ts';
import type { DataSpec } from './dataOrder.ts';
import { type Database, noPeer } from './dataRecords.ts';
import { copiesWanted, replaceCopyMs, restAfterMs, upkeepMax, upkeepWaitMsMax, wakingMsMax } from './limits.ts';
import { bestForBackups } from './restoreRules.ts';
import { isStaying, type Situation, type Step } from './situation.ts';

/** The decision of the primary about a database that runs and has nothing else to do. */
export function fallAsleep(database: Database, spec: DataSpec, situation: Situation): Step<Database> | undefined {
  const { id, primary, sync, next, copies, isMoving } = database;
  const { self, hosts, hasLasted } = situation;
  const own = self.databases[id];
  if (!spec.isIdle || primary !== self.peer || own?.role !== 'primary' || !own.isOpen) return undefined;

  const hasAllStandbys = copies.every((peer) => peer === primary || !hosts.has(peer) || own.standbys.includes(peer));
  const isQuiet = own.hasNoClients === true && next === noPeer && !isMoving && (sync === noPeer || hosts.has(sync));
  const isNeeded = isWantedByOperator(database) || needsUpkeep(database, spec, own.figures.bytes, situation);

  const isDue = hasLasted('at rest', hasAllStandbys && isQuiet && !isNeeded, restAfterMs);
  return isDue ? { record: { ...database, sleep: { phase: 'asleep', bytes: own.figures.bytes } } } : undefined;
}

/** SLEEP-3: the only decision of any copy while the servers are stopped or starting on purpose. */
export function wakeUp(database: Database, spec: DataSpec, situation: Situation): Step<Database> | undefined {
  const sleep = database.sleep!;
  if (sleep.phase === 'waking')
    return hasStarted(database, situation) ? { record: { ...database, sleep: undefined } } : undefined;

  const isDue = !spec.isIdle || isWantedByOperator(database) || isUpkeepDue(database, spec, situation);
  return isDue ? { record: { ...database, sleep: { ...sleep, phase: 'waking' } } } : undefined;
}

/** Whether the usual rules apply again: it is open, or something keeps it from opening. */
function hasStarted({ id, primary, sync }: Database, { self, hosts, hasLasted }: Situation): boolean {
  const needed = sync === noPeer ? [primary] : [primary, sync];
  const isBlocked = needed.some((peer) => !hosts.has(peer) || hosts.get(peer)!.databases[id]?.role === 'failed');
  const isOpen = self.peer === primary && self.databases[id]?.isOpen === true;

  return hasLasted('waking', true, wakingMsMax) || isBlocked || isOpen;
}

function isWantedByOperator({ restore, preferred, origin, sync, isAlone }: Database): boolean {
  const isRestoring = restore !== undefined && restore.outcome === undefined;
  const wasPromoted = origin !== '' || (sync === noPeer && !isAlone);

  return isRestoring || wasPromoted || preferred !== noPeer;
}

/** A peer that is gone for a moment wakes no database. After a lasting loss they wake in turns, because memory is short then. */
function isUpkeepDue(database: Database, spec: DataSpec, situation: Situation): boolean {
  const { hosts, hasLasted, upkeepCount = 0 } = situation;
  const isNeeded = needsUpkeep(database, spec, database.sleep!.bytes, situation);
  const isWhole = [...database.copies, database.archiver].every((peer) => peer === noPeer || hosts.has(peer));

  const isDue = hasLasted('upkeep', isNeeded, isWhole ? restAfterMs : replaceCopyMs);
  return isDue && (upkeepCount < upkeepMax || hasLasted('upkeep', true, upkeepWaitMsMax));
}

/** Whether a failover, a new standby or copy, or a backup needs the servers. */
function needsUpkeep(database: Database, spec: DataSpec, bytes: number, { hosts }: Situation): boolean {
  const { id, lineage, primary, sync, copies, archiver } = database;
  const present = copies.filter((peer) => hosts.has(peer));
  const able = [...hosts.values()].filter((host) => canRun(host, database) && !host.isLeaving);

  const holders = sync === noPeer ? [primary] : [primary, sync];
  const staying = copies.filter((peer) => isStaying(peer, { hosts }));
  const canHandOver = staying.length > 0 && !staying.includes(primary);
  const canNameStandby = !staying.includes(sync) && staying.some((peer) => peer !== primary);
  const lacksRole = canHandOver || canNameStandby || holders.some((peer) => !hosts.has(peer));

  const lacksFiles = present.some((peer) => hosts.get(peer)!.databases[id]?.lineage !== lineage);
  const canAddCopy = able.some((host) => !copies.includes(host.peer) && hasRoomFor(host, bytes));
  const hasBackups =
    !spec.isTemporary && (bestForBackups(able).length > 0 || able.some((host) => host.hasLocalBackups));
  const lacksBackup = hasBackups && !hosts.get(archiver)?.databases[id]?.isSaved;

  return lacksRole || lacksFiles || (present.length < copiesWanted && canAddCopy) || lacksBackup;
}
