import { canRun, placeCopies } from './copyPlacement.ts';
import { type Database, type DatabaseState, hasOpened, noPeer, withPrimary } from './dataRecords.ts';
import {
  aloneAfterMs,
  betterStandbyMs,
  firstStandbyMsMax,
  moveMsMax,
  roomBytesMin,
  standbySilentMs,
} from './limits.ts';
import { bestForBackups } from './restoreRules.ts';
import { isStaying, type Situation, type Step } from './situation.ts';
import { bestStandby } from './standbyChoice.ts';

/** A database, as its running primary sees it. */
interface Primary {
  readonly database: Database;
  readonly own: DatabaseState;
  /** The standbys that could be named now. */
  readonly followers: readonly string[];
  readonly situation: Situation;
}

/** The decision of the primary. `version`: that of the record. */
export function decideAsPrimary(database: Database, version: number, situation: Situation): Step<Database> | undefined {
  const own = situation.self.databases[database.id];
  if (own?.term !== database.term || own.lineage !== database.lineage) return undefined;
  if (database.origin !== '' || database.isWaiting) return confirmFiles(database);
  if (database.isMoving) return finishMove(database, own, situation);
  if (own.role !== 'primary') return undefined;

  const followers = database.copies.filter((peer) => isFollowing(peer, database, own, situation));
  const primary = { database, own, followers, situation };

  // Commits wait for the naming of a standby, and a move needs a named one. So that comes first.
  const naming = database.next === noPeer ? replaceStandby(primary) : confirmStandby(primary, version);
  return (
    naming ??
    beginMove(primary) ??
    noteExtensions(primary) ??
    improveStandby(primary) ??
    placeStandbys(primary) ??
    chooseArchiver(database, situation)
  );
}

/** The primary has the files of its lineage. */
function confirmFiles(database: Database): Step<Database> {
  const record = { ...database, origin: '', isWaiting: false };
  if (['', 'new'].includes(database.origin)) return { record };
  return { record, note: { change: 'lead', peer: database.primary, reason: 'an operator gave up the last commits' } };
}

/**
 * PG-4: only the standby's own report proves that it follows. The primary also shows a former primary as streaming,
 * although that has commits of its own and replays nothing.
 */
function isFollowing(peer: string, { id, lineage }: Database, own: DatabaseState, situation: Situation): boolean {
  const state = situation.hosts.get(peer)?.databases[id];
  if (state?.lineage !== lineage || !isStaying(peer, situation) || !own.standbys.includes(peer)) return false;
  return state.role === 'standby' && state.timeline === own.timeline;
}

/** PG-3: the next standby is named after it has confirmed all commits that did not wait for it. */
function confirmStandby({ database, own, situation }: Primary, version: number): Step<Database> | undefined {
  const { next, sync, isAlone } = database;
  if (own.confirmed === version) {
    const record = { ...database, sync: next, next: noPeer, isAlone: false };
    if (sync === noPeer && !isAlone) return { record };
    const cause = own.standbys.includes(sync) ? `it replaces ${sync}` : `${sync} does not answer any more`;
    return { record, note: { change: 'standby', peer: next, reason: isAlone ? 'it has caught up' : cause } };
  }
  const isSilent = situation.hasLasted(`silent ${next}`, !own.standbys.includes(next), standbySilentMs);
  return isSilent ? { record: { ...database, next: noPeer } } : undefined;
}

/** Begins to name a standby if none is named or the named one is lost. Without any, the primary goes on alone. */
function replaceStandby({ database, own, followers, situation }: Primary): Step<Database> | undefined {
  const { sync, preferred } = database;
  const { hosts, hasLasted } = situation;
  const isSilent = hasLasted(`silent ${sync}`, !own.standbys.includes(sync), standbySilentMs);
  const isLost = sync === noPeer || isSilent || hosts.get(sync)?.isLeaving === true;
  if (followers.includes(preferred) && sync !== preferred) return { record: { ...database, next: preferred } };
  if (!isLost) return undefined;

  const next = bestStandby(
    followers.filter((peer) => peer !== sync),
    situation,
  );
  if (next !== undefined) return { record: { ...database, next } };
  return goOnAlone(database, situation);
}

/**
 * PG-3: commits stop waiting only after this write, which also takes the right to take over from the named standby. If
 * that standby has taken over first, the version of the record has changed, and this write fails.
 */
function goOnAlone(database: Database, situation: Situation): Step<Database> | undefined {
  const { id, primary, copies } = database;
  const { self, hosts, hasLasted } = situation;
  if (database.isAlone || self.isLeaving) return undefined;

  // A copy of an existing database may take hours, so only a new database waits for one.
  const isNew = !hasOpened(database);
  const coming = isNew ? ['stopped', 'copying', 'starting', 'standby'] : ['stopped', 'starting', 'standby'];
  const isComing = (peer: string): boolean =>
    peer !== primary &&
    isStaying(peer, situation) &&
    coming.includes(hosts.get(peer)!.databases[id]?.role ?? 'stopped');
  const isPlanned = copies.some((peer) => hosts.get(peer)?.isLeaving);
  const isLate = hasLasted('no standby', true, isNew || isPlanned ? firstStandbyMsMax : aloneAfterMs);
  if (!isLate && copies.some(isComing)) return undefined;

  const note = { change: 'alone', peer: primary, reason: 'no standby follows it' } as const;
  return { record: { ...database, sync: noPeer, isAlone: true }, note };
}

/** Begins to name a standby that is nearer, or in another failure domain. The first one is named for being ready first. */
function improveStandby({ database, followers, situation }: Primary): Step<Database> | undefined {
  const { sync, next, preferred } = database;
  if (next !== noPeer || preferred !== noPeer || !followers.includes(sync)) return undefined;

  const best = bestStandby([sync, ...followers], situation) ?? sync;
  const isDue = situation.hasLasted(`better ${best}`, best !== sync, betterStandbyMs);
  const advice = { change: 'standby', peer: best, reason: `it is better placed than ${sync}` } as const;
  return isDue && situation.mayHeal(database, advice) ? { record: { ...database, next: best } } : undefined;
}

function beginMove({ database, followers, situation }: Primary): Step<Database> | undefined {
  const { sync, next, preferred } = database;
  if (situation.hasLasted('preferred', preferred !== noPeer, moveMsMax))
    return { record: { ...database, preferred: noPeer } };
  const isDue = next === noPeer && followers.includes(sync) && reasonToMove(database, situation) !== undefined;
  return isDue ? { record: { ...database, isMoving: true } } : undefined;
}

function reasonToMove(database: Database, { self, hosts, mayHeal }: Situation): string | undefined {
  const { sync, preferred } = database;
  if (self.isLeaving) return `${self.peer} stops or is drained`;
  if (preferred === sync) return 'an operator chose it';

  const standby = hosts.get(sync);
  if (standby === undefined || standby.freeBytes <= 2 * roomBytesMin) return undefined;

  const isFull = self.freeBytes < roomBytesMin;
  const mustYield = self.isQuarantined && !standby.isQuarantined;
  if (!isFull && !mustYield) return undefined;

  const reason = isFull ? `the disk of ${self.peer} is nearly full` : `${self.peer} is quarantined`;
  return mayHeal(database, { change: 'lead', peer: sync, reason }) ? reason : undefined;
}

/** The named standby takes over after the primary has shut down (PG-2). */
function finishMove(database: Database, own: DatabaseState, situation: Situation): Step<Database> | undefined {
  const { sync } = database;
  const reason = reasonToMove(database, situation);
  const isReady = isStaying(sync, situation) && situation.hosts.get(sync)!.databases[database.id]?.role === 'standby';
  if (reason === undefined || !isReady) return { record: { ...database, isMoving: false } };
  if (own.role !== 'stopped') return undefined;
  return { record: withPrimary(database, sync), note: { change: 'lead', peer: sync, reason } };
}

/** Instances wait for this, and it lets them start also while the primary is down. */
function noteExtensions({ database, own }: Primary): Step<Database> | undefined {
  const known = database.extensions ?? [];
  const added = own.extensions?.filter((name) => !known.includes(name)) ?? [];
  return added.length === 0 ? undefined : { record: { ...database, extensions: [...known, ...added] } };
}

function placeStandbys({ database, own, followers, situation }: Primary): Step<Database> | undefined {
  const { id, primary, sync, next, preferred, restore } = database;
  const restorer = restore?.outcome === undefined ? restore?.peer : undefined;
  const health: Parameters<typeof placeCopies>[1] = {
    bytes: own.figures.bytes,
    healthy: [primary, ...followers],
    pinned: [primary, sync, next, preferred, restorer ?? noPeer],
    isFailing: ({ databases }) => databases[id]?.role === 'failed',
    canHold: (host) => canRun(host, database),
  };
  return placeCopies(database, health, situation);
}

/** The archiver stays as long as it can, because the backup folder may exist on each peer apart. */
function chooseArchiver(database: Database, situation: Situation): Step<Database> | undefined {
  const { archiver, primary } = database;
  const staying = [...situation.hosts.values()].filter((host) => canRun(host, database) && !host.isLeaving);
  const able = bestForBackups(staying).map(({ peer }) => peer);
  const next = able.find((peer) => peer !== primary) ?? able[0];
  const isLost = situation.hasLasted('archiver', !able.includes(archiver), archiver === noPeer ? 0 : aloneAfterMs);
  return isLost && next !== undefined ? { record: { ...database, archiver: next } } : undefined;
}
