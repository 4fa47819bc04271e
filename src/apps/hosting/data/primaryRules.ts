import { localArchiversOf } from '../points/localBackups.ts';
import { canHoldVolumes, canRun, placeCopies } from './copyPlacement.ts';
import { hasDefect, lostPagesText, yieldToSoundStandby } from './damageRules.ts';
import {
  awaitsStandby,
  type CopyState,
  copyOn,
  type Database,
  hasOpened,
  isYielding,
  noPeer,
  type Replicated,
  type Volume,
  withoutStandby,
  withPrimary,
} from './dataRecords.ts';
import { claimantOf } from './folderRules.ts';
import {
  aloneAfterMs,
  betterStandbyMs,
  firstStandbyMsMax,
  moveMsMax,
  replaceCopyMs,
  roomBytesMin,
  standbySilentMs,
  unmountableMsMax,
  volumeAloneAfterMs,
} from './limits.ts';
import { bestForBackups } from './restoreRules.ts';
import { sharedStandbyOf } from './siblings.ts';
import { isStaying, type Situation, type Step } from './situation.ts';
import { bestStandby, mustAwaitStandby } from './standbyChoice.ts';

/** A database or a volume, as its running primary sees it. */
interface Primary {
  readonly set: Replicated;
  readonly own: CopyState;
  /** The standbys that could be named now. */
  readonly followers: readonly string[];
  readonly situation: Situation;
}

/** The decision of the primary. `version`: that of the record. */
export function decideAsPrimary(set: Replicated, version: number, situation: Situation): Step<Replicated> | undefined {
  const own = copyOn(situation.self, set);
  if (own?.term !== set.term || own.lineage !== set.lineage) return undefined;
  if (set.origin !== '' || set.isWaiting) return confirmFiles(set);
  if (set.isMoving) return finishMove(set, own, situation);
  if (own.role !== 'primary') return undefined;
  // VOL-13: the other copies keep their rights until this one has passed its check.
  if (situation.self.volumes?.[set.id]?.isUnchecked) return undefined;

  const followers = set.copies.filter((peer) => isFollowing(peer, set, own, situation));
  const primary = { set, own, followers, situation };

  // Commits wait for the naming of a standby, and a move needs a named one. So that comes first.
  const naming = set.next === noPeer ? replaceStandby(primary) : confirmStandby(primary, version);
  return (
    (set.kind === 'database' ? yieldToSoundStandby(set, followers, situation) : undefined) ??
    naming ??
    beginMove(primary) ??
    noteExtensions(primary) ??
    improveStandby(primary) ??
    placeStandbys(primary) ??
    (set.kind === 'database' ? chooseArchiver(set, own.figures.bytes, situation) : undefined)
  );
}

/** The primary has the files of its lineage. */
function confirmFiles(set: Replicated): Step<Replicated> {
  const record = { ...set, origin: '', isWaiting: false };
  if (['', 'new'].includes(set.origin)) return { record };
  return { record, note: { change: 'lead', peer: set.primary, reason: 'an operator gave up the last commits' } };
}

/**
 * PG-4: only the standby's own report proves that it follows. The primary also shows a former primary as streaming,
 * although that has commits of its own and replays nothing.
 */
function isFollowing(peer: string, set: Replicated, own: CopyState, situation: Situation): boolean {
  const state = copyOn(situation.hosts.get(peer), set);
  if (state?.lineage !== set.lineage || !own.standbys.includes(peer)) return false;
  // A drained peer may run for days, and is better than commits that wait.
  if (!isStaying(peer, situation) && !awaitsStandby(set, own)) return false;

  return state.role === 'standby' && state.timeline === own.timeline && !hasDefect(peer, set, situation);
}

/** PG-3: the next standby is named after it has confirmed all commits that did not wait for it. */
function confirmStandby({ set, own, situation }: Primary, version: number): Step<Replicated> | undefined {
  const { next, sync, isAlone } = set;
  // A standby that stops may exit before it learns of its role. If all peers stop, the last writes need the named one.
  if (situation.hosts.get(next)?.isLeaving && !awaitsStandby(set, own)) return { record: { ...set, next: noPeer } };

  if (own.confirmed === version) {
    const record = { ...set, sync: next, next: noPeer, isAlone: false, isStalled: undefined, lastWhole: undefined };
    if (sync === noPeer && !isAlone) return { record };
    const cause = own.standbys.includes(sync) ? `it replaces ${sync}` : `${sync} does not answer any more`;
    return { record, note: { change: 'standby', peer: next, reason: isAlone ? 'it has caught up' : cause } };
  }
  const isSilent = situation.hasLasted(`silent ${next}`, !own.standbys.includes(next), standbySilentMs);
  return isSilent ? { record: { ...set, next: noPeer } } : undefined;
}

/** Begins to name a standby if none is named or the named one is lost. Without any, commits wait or go on alone. */
function replaceStandby({ set, own, followers, situation }: Primary): Step<Replicated> | undefined {
  const { sync, preferred } = set;
  const { hosts, hasLasted } = situation;
  const isSilent = hasLasted(`silent ${sync}`, !own.standbys.includes(sync), standbySilentMs);
  const isLost = sync === noPeer || isSilent || hosts.get(sync)?.isLeaving === true || hasDefect(sync, set, situation);
  if (followers.includes(preferred) && sync !== preferred) return { record: { ...set, next: preferred } };
  if (!isLost) return withStall(set, false);

  const next = bestStandby(
    followers.filter((peer) => peer !== sync),
    situation,
    sharedStandbyOf(set, situation),
  );
  if (next !== undefined) return { record: { ...set, next } };
  return goOnAlone(set, own, situation);
}

/**
 * PG-3: commits stop waiting only after this write, which also takes the right to take over from the named standby. If
 * that standby has taken over first, the version of the record has changed, and this write fails.
 */
function goOnAlone(set: Replicated, { standbys }: CopyState, situation: Situation): Step<Replicated> | undefined {
  const { primary, copies } = set;
  const { self, hosts, hasLasted } = situation;
  if (set.isAlone) return undefined;

  // A copy of an existing database may take hours, so only a new database waits for one.
  const isNew = !hasOpened(set);
  const coming = isNew ? ['stopped', 'copying', 'starting', 'standby'] : ['stopped', 'starting', 'standby'];
  const isComing = (peer: string): boolean =>
    peer !== primary && isStaying(peer, situation) && coming.includes(copyOn(hosts.get(peer), set)?.role ?? 'stopped');
  const isPlanned = set.kind === 'database' && copies.some((peer) => hosts.get(peer)?.isLeaving);
  const hasLostStandby = set.kind === 'volume' && set.sync !== noPeer && !standbys.includes(set.sync);
  const usualMs = isNew || isPlanned ? firstStandbyMsMax : aloneAfterMs;
  const isLate = hasLasted('no standby', true, hasLostStandby ? volumeAloneAfterMs : usualMs);
  if (!isLate && copies.some(isComing)) return undefined;

  if (mustAwaitStandby(set, situation)) return withStall(set, !standbys.includes(set.sync));
  if (self.isLeaving) return undefined;

  return { record: withoutStandby(set), note: { change: 'alone', peer: primary, reason: 'no standby follows it' } };
}

function withStall(set: Replicated, isStalled: boolean): Step<Replicated> | undefined {
  return isStalled === Boolean(set.isStalled) ? undefined : { record: { ...set, isStalled: isStalled || undefined } };
}

/** Begins to name a standby that is nearer, in another failure domain, or that of a sibling. The first one is named for being ready first. */
function improveStandby({ set, followers, situation }: Primary): Step<Replicated> | undefined {
  const { sync, next, preferred } = set;
  if (next !== noPeer || preferred !== noPeer || !followers.includes(sync)) return undefined;

  const best = bestStandby([sync, ...followers], situation, sharedStandbyOf(set, situation)) ?? sync;
  const isDue = situation.hasLasted(`better ${best}`, best !== sync, betterStandbyMs);
  const advice = { change: 'standby', peer: best, reason: `it is better placed than ${sync}` } as const;
  return isDue && situation.mayHeal(set, advice) ? { record: { ...set, next: best } } : undefined;
}

function beginMove({ set, followers, situation }: Primary): Step<Replicated> | undefined {
  const { sync, next, preferred } = set;
  if (situation.hasLasted('preferred', preferred !== noPeer, moveMsMax))
    return { record: { ...set, preferred: noPeer } };
  if (set.kind === 'volume' ? mustStay(set, situation) : wouldLoseRows(set, situation)) return undefined;

  const isDue = next === noPeer && followers.includes(sync) && reasonToMove(set, situation) !== undefined;
  return isDue ? { record: { ...set, isMoving: true } } : undefined;
}

/** On a peer that stops, the instance first answers its open requests. A conversion needs the files on its peer. */
function mustStay({ name, former }: Volume, { self }: Situation): boolean {
  return former !== undefined || (self.isLeaving && self.claims[name] !== undefined);
}

/** PG-23: its unlogged tables have not reached the standby. Only damage is a reason to go without them. */
function wouldLoseRows(database: Database, { self }: Situation): boolean {
  return self.databases[database.id]?.moveProblem !== undefined && !isYielding(database);
}

function reasonToMove(set: Replicated, { self, hosts, mayHeal, hasLasted }: Situation): string | undefined {
  const { sync, preferred } = set;
  if (set.kind === 'database' && isYielding(set) && preferred === sync)
    return lostPagesText(self.peer, set.damage!.path);
  if (self.isLeaving) return `${self.peer} stops or is drained`;

  const standby = hosts.get(sync);
  if (preferred === sync)
    return set.kind === 'volume' && standby?.claims[set.name] ? 'the instance runs there' : 'an operator chose it';
  if (standby === undefined || standby.freeBytes <= 2 * roomBytesMin) return undefined;

  // In a quarantine a volume follows its instance, which moves only if another peer can run it (QUAR-2).
  const mustYield = set.kind === 'database' && self.isQuarantined && !standby.isQuarantined;
  const isUnmountable = hasLasted('unmountable', self.volumes?.[set.id]?.mountProblem !== undefined, unmountableMsMax);
  const reason = [
    self.freeBytes < roomBytesMin && `the disk of ${self.peer} is nearly full`,
    mustYield && `${self.peer} is quarantined`,
    self.volumes?.[set.id]?.defect === 'deleted' && `the image on ${self.peer} was deleted`,
    isUnmountable && `${self.peer} cannot mount it`,
  ].find(Boolean);

  return reason && mayHeal(set, { change: 'lead', peer: sync, reason }) ? reason : undefined;
}

/** The named standby takes over after the primary has shut down (PG-2). */
function finishMove(set: Replicated, own: CopyState, situation: Situation): Step<Replicated> | undefined {
  const { sync } = set;
  const reason = reasonToMove(set, situation);
  const isReady = isStaying(sync, situation) && copyOn(situation.hosts.get(sync), set)?.role === 'standby';
  // A volume cannot be unmounted while its flushes wait for a standby that is cut off.
  const isBlocked = set.kind === 'volume' ? !own.standbys.includes(sync) : wouldLoseRows(set, situation);
  if (reason === undefined || !isReady || isBlocked || hasDefect(sync, set, situation))
    return { record: { ...set, isMoving: false } };
  if (own.role !== 'stopped') return undefined;
  return { record: withPrimary(set, sync), note: { change: 'lead', peer: sync, reason } };
}

/** Instances wait for this, and it lets them start also while the primary is down. */
function noteExtensions({ set, situation }: Primary): Step<Database> | undefined {
  if (set.kind !== 'database') return undefined;

  const known = set.extensions ?? [];
  const added = situation.self.databases[set.id]?.extensions?.filter((name) => !known.includes(name)) ?? [];
  return added.length === 0 ? undefined : { record: { ...set, extensions: [...known, ...added] } };
}

function placeStandbys({ set, own, followers, situation }: Primary): Step<Replicated> | undefined {
  const { primary, sync, next, preferred } = set;
  const restore = set.kind === 'database' ? set.restore : undefined;
  const restorer = restore?.outcome === undefined ? restore?.peer : undefined;
  const claimant = set.kind === 'volume' ? claimantOf(set, situation) : undefined;
  const health: Parameters<typeof placeCopies>[1] = {
    bytes: own.figures.bytes,
    healthy: [primary, ...followers],
    pinned: [primary, sync, next, preferred, restorer ?? claimant ?? noPeer],
    isFailing: (host) => copyOn(host, set)?.role === 'failed',
    canHold: (host) => (set.kind === 'database' ? canRun(host, set) : canHoldVolumes(host)),
  };
  return placeCopies(set, health, situation);
}

/** The archiver stays as long as it can, because it has the local backups, and perhaps the backup folder. */
function chooseArchiver(database: Database, bytes: number, situation: Situation): Step<Database> | undefined {
  const { archiver, primary, hold } = database;
  const staying = [...situation.hosts.values()].filter((host) => canRun(host, database) && !host.isLeaving);
  const offSite = bestForBackups(staying);
  const able = (offSite.length > 0 ? offSite : localArchiversOf(database, bytes, staying)).map(({ peer }) => peer);
  const next = able.find((peer) => peer !== primary) ?? able[0];

  // Its successor needs a base backup, so local backups wait for a restart, unless a restore point waits for them.
  const patienceMs = offSite.length > 0 || hold !== undefined ? aloneAfterMs : replaceCopyMs;
  const isLost = situation.hasLasted('archiver', !able.includes(archiver), archiver === noPeer ? 0 : patienceMs);
  return isLost && next !== undefined ? { record: { ...database, archiver: next } } : undefined;
}
