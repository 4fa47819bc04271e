import {
  type AnySet,
  awaitsStandby,
  backupStateOn,
  canHoldVolumes,
  canRun,
  copiesWanted,
  copyOn,
  type Database,
  type DatabaseState,
  type DataPeerReport,
  type DataSpec,
  type Folder,
  type FolderRestore,
  hasOpened,
  hasRoomForCopy,
  isRestoring,
  newestCopyOf,
  noPeer,
  partsOfDataName,
  type Replicated,
  servedKindOf,
  type Volume,
} from '../../../apps/hosting/index.ts';
import type { DataReport, RestoreReport } from '../../../management/httpApi/index.ts';
import { idOfRestore } from '../workflows/index.ts';
import { findingsOf } from './volumeFindings.ts';

/** The records of all data, with the reports of the peers that are alive. */
export interface DataSnapshot {
  readonly sets: readonly AnySet[];
  readonly hosts: ReadonlyMap<string, DataPeerReport>;
  readonly specs: readonly DataSpec[];
  /** The backup folder of the policy, if it has one. */
  readonly backupFolder: string | undefined;
  readonly requiresStandby?: boolean;
}

type Details = Omit<DataReport, 'app' | 'service' | 'kind' | 'primary' | 'term'>;

export function isUsed(set: AnySet, specs: readonly DataSpec[]): boolean {
  return specs.some((spec) => spec.kind === servedKindOf(set) && spec.name === set.name);
}

export function dataReports(snapshot: DataSnapshot): readonly DataReport[] {
  return snapshot.sets.map((set) => {
    const { name, primary, term } = set;
    const details = detailsOf(set, snapshot);
    const unused = isUsed(set, snapshot.specs) ? {} : ({ state: 'unused', problem: '' } as const);
    return {
      ...partsOfDataName(name),
      kind: servedKindOf(set),
      primary,
      term,
      spareCopies: spareCopiesOf(set, details.bytes, snapshot),
      ...(snapshot.requiresStandby && set.kind !== 'folder' && { requiresStandby: true }),
      ...details,
      ...lastBackupOf(set, details, snapshot),
      ...unused,
    };
  });
}

function detailsOf(set: AnySet, snapshot: DataSnapshot): Details {
  if (set.kind === 'database') return { ...databaseDetails(set, snapshot), ...sleepDetails(set, snapshot) };

  return set.kind === 'volume' ? volumeDetails(set, snapshot) : folderDetails(set, snapshot);
}

/** The later one of those in the backup folder and in the repository. */
function lastBackupOf({ id }: AnySet, details: Details, { hosts }: DataSnapshot): Pick<Details, 'backupAtMs'> {
  const saved = [...hosts.values()].map((host) => backupStateOn(host, id)?.fullMs);
  const times = [details.backupAtMs, ...saved].filter((atMs) => atMs !== undefined);

  return times.length === 0 ? {} : { backupAtMs: Math.max(...times) };
}

function spareCopiesOf(set: AnySet, bytes: number, { hosts }: DataSnapshot): number {
  const canHold = (host: DataPeerReport): boolean =>
    set.kind === 'database' ? canRun(host, set) : set.kind === 'folder' || canHoldVolumes(host);

  const present = set.copies.filter((peer) => hosts.has(peer));
  const able = [...hosts.values()].filter(
    (host) => !present.includes(host.peer) && hasRoomForCopy(host, bytes) && canHold(host),
  );

  return Math.max(0, Math.min(copiesWanted - present.length, able.length));
}

/** Why no peer writes the backups of a database to the backup folder. Undefined if one does, or none has to. */
function archiverProblem(database: Database, { hosts, backupFolder }: DataSnapshot): string | undefined {
  const { archiver, major } = database;
  if (backupFolder === undefined || hosts.get(archiver)?.hasBackupFolder) return undefined;
  if (archiver !== noPeer && !hosts.has(archiver)) return `${archiver}, which writes them, does not answer`;

  const isAnyAble = [...hosts.values()].some((host) => host.hasBackupFolder && canRun(host, database));
  if (!isAnyAble) return `no peer with PostgreSQL ${major} has the folder ${backupFolder}`;

  return archiver === noPeer
    ? 'no peer has been chosen to write them yet'
    : `${archiver}, which writes them, does not have the folder ${backupFolder}`;
}

function lacksBackups(ofArchiver: DatabaseState | undefined): boolean {
  return ofArchiver?.local?.lacksRoom === true && !ofArchiver.hasBase;
}

function databaseDetails(database: Database, snapshot: DataSnapshot): Details {
  const { hosts } = snapshot;
  const { id, primary, sync, major, archiver, restore } = database;
  const stateOf = (peer: string) => hosts.get(peer)?.databases[id];
  const own = stateOf(primary);
  const copies = standbysOf(database, hosts, own?.figures.lag);

  const backup = stateOf(archiver)?.backup;
  const backupProblem = backup?.problem || archiverProblem(database, snapshot);
  const failed = copies.find(({ state }) => state === 'failed')?.peer;
  const [lostPages] = copies.flatMap(({ peer }) => {
    const path = stateOf(peer)?.lostByPrimary;
    return path === undefined ? [] : { path, peer };
  });
  const outage = outageOf(database, hosts);
  const problems = [
    outage,
    lostPages && `its primary has lost pages of the file ${lostPages.path}`,
    own?.isFull && `the disk of ${primary} is nearly full, so it accepts only reads`,
    own?.moveProblem && `it cannot move, because its unlogged tables cannot be copied: ${own.moveProblem}`,
    own?.isCrowded && 'all its connections are in use',
    own?.extensionProblem,
    own?.risk,
    failed && `the copy on ${failed} fails: ${stateOf(failed)!.problem}`,
    sync === '' && `only ${primary} has the last commits`,
    backupProblem && `backups fail: ${backupProblem}`,
  ];

  return {
    state: outage !== '' ? 'unavailable' : sync === '' || lostPages ? 'exposed' : 'ok',
    problem: problems.find(Boolean) || '',
    standby: sync,
    bytes: own?.figures.bytes ?? 0,
    major,
    needs: {
      architecture: database.architecture,
      extensions: database.extensions ?? [],
      hasImage: database.hasImage === true,
    },
    ...(database.owner && { owner: database.owner }),
    copies,
    backupOwners: [id, ...(database.ancestors ?? [])],
    ...(!hasOpened(database) && { isNew: true }),
    ...(own?.isFull && { isReadOnly: true }),
    ...(own?.isCrowded && { isCrowded: true }),
    ...(lostPages && { lostPages }),
    ...(database.hasImage && { hasImage: true }),
    ...(database.isConverted && { isConverted: true }),
    ...(own?.risk && { risk: own.risk }),
    ...(backupProblem && { backupProblem }),
    ...(lacksBackups(stateOf(archiver)) && { fullArchiver: archiver }),
    ...(backup?.atMs && { backupAtMs: backup.atMs }),
    ...(restore && { restore: restoreReportOf(database), previousRestore: restore.previous }),
  };
}

/** Returns the report of the last restore, as if its peer answered. The data must have had one. */
export function restoreReportOf(set: AnySet): RestoreReport {
  if (set.kind !== 'database') return folderRestoreOf(set.restore!, set.primary, true);

  const { peer, outcome, undoMs } = set.restore!;
  const state = outcome === undefined ? 'running' : outcome.problem === '' ? 'done' : 'failed';

  return { id: idOfRestore(set)!, peer, state, problem: '', ...outcome, undoMs };
}

/** A sleeping database is exposed while it would have to fail over, or to name another standby, at its next start. */
function sleepDetails(database: Database, snapshot: DataSnapshot): Partial<Details> {
  const { id, lineage, primary, sync, copies, sleep } = database;
  const { hosts } = snapshot;
  if (sleep === undefined || ![primary, sync].some((peer) => hosts.has(peer))) return {};

  const stateOf = (peer: string): DataReport['copies'][number]['state'] => {
    if (!hosts.has(peer)) return 'absent';
    return hosts.get(peer)!.databases[id]?.lineage === lineage ? 'stopped' : 'copying';
  };
  const holders = [primary, sync].filter((peer) => hosts.has(peer));
  const backupProblem = hosts.get(database.archiver)?.databases[id]?.backup?.problem;

  return {
    isAsleep: true,
    state: holders.length > 1 ? 'ok' : 'exposed',
    problem:
      holders.length > 1
        ? backupProblem
          ? `backups fail: ${backupProblem}`
          : ''
        : `only ${holders[0]} has the last commits`,
    bytes: sleep.bytes,
    copies: copies.filter((peer) => peer !== primary).map((peer) => ({ peer, state: stateOf(peer) })),
  };
}

function standbysOf(
  set: Replicated,
  hosts: DataSnapshot['hosts'],
  lags: Readonly<Record<string, number>> = {},
): DataReport['copies'] {
  const own = copyOn(hosts.get(set.primary), set);

  return set.copies
    .filter((peer) => peer !== set.primary)
    .map((peer) => {
      const { role = 'stopped', timeline } = copyOn(hosts.get(peer), set) ?? {};
      if (!hosts.has(peer)) return { peer, state: 'absent' };
      if (role === 'copying' || role === 'failed') return { peer, state: role };
      // For clients, a stopped copy of a folder is one that has everything.
      if (role === 'stopped' && set.kind === 'database') return { peer, state: role };

      const lag = lags[peer];
      const isFollowing = own?.standbys.includes(peer) && timeline === own.timeline;
      return { peer, state: isFollowing ? 'following' : 'behind', ...(lag !== undefined && { lag }) };
    });
}

function volumeDetails(volume: Volume, { hosts }: DataSnapshot): Details {
  const { id, primary, sync, ancestors = [], restore, former } = volume;
  const own = hosts.get(primary)?.volumes?.[id];
  const copies = standbysOf(volume, hosts);
  const failed = copies.find(({ state }) => state === 'failed')?.peer;
  const findings = findingsOf(volume, hosts);

  const outage = [
    former && 'it is being converted',
    outageOf(volume, hosts),
    own?.awaitedPeer && damagedSectorText(volume, own.awaitedPeer),
    own?.mountProblem && `it cannot be mounted on ${primary}: ${own.mountProblem}`,
    volume.isNew && volume.wasLost && 'its files were lost, and it waits for a restore',
    !own?.hasFiles && `it starts on ${primary}`,
  ].find(Boolean);
  const problems = [
    outage,
    findings.fullReason && `${findings.fullReason}, so its files cannot grow`,
    findings.defect,
    failed && `the copy on ${failed} fails: ${copyOn(hosts.get(failed), volume)!.problem}`,
    sync === noPeer && `only ${primary} has the last writes`,
    own?.isDisputed && 'its copies differ, and no two agree',
    findings.incident,
    findings.slowPeers && `the copy on ${findings.slowPeers.join(' and ')} is too slow for the writes`,
  ];

  return {
    isVolume: true,
    state: outage ? 'unavailable' : sync === noPeer ? 'exposed' : 'ok',
    problem: problems.find(Boolean) || '',
    standby: sync,
    bytes: own?.figures.bytes ?? 0,
    copies,
    backupOwners: [id, ...ancestors],
    ...findings,
    ...(former && { isConverting: true }),
    ...(own?.isFull && { isFull: true }),
    ...(own?.isDisputed && { isDisputed: true }),
    ...(restore && {
      restore: folderRestoreOf(restore, primary, hosts.has(primary)),
      previousRestore: restore.previous,
    }),
  };
}

function damagedSectorText({ name, primary }: Volume, peer: string): string {
  const way = `selfman apps promote ${name} ${primary} --lose-commits`;

  return `it waits for ${peer}, which may have a sector that is damaged on ${primary}. If that is lost for good: ${way}`;
}

/** Returns why a database or a volume accepts no clients; empty if it does. */
function outageOf(set: Replicated, hosts: DataSnapshot['hosts']): string {
  const { name, term, primary, sync, isMoving } = set;
  const own = copyOn(hosts.get(primary), set);
  if (isMoving) return `it moves to ${sync}`;
  if (!hosts.has(primary))
    return sync === '' || hosts.get(sync)?.volumes?.[set.id]?.lacksData
      ? waitingText(name, primary, set.kind === 'volume' ? 'writes' : 'commits') + bestCopyText(set, hosts)
      : `${primary} does not answer`;
  if (awaitsStandby(set, own)) return stalledText(set);
  if (own?.role === 'primary' && own.term === term) return own.isOpen ? '' : 'it waits for a standby';
  return own?.problem ? `it fails on ${primary}: ${own.problem}` : `it starts on ${primary}`;
}

function stalledText({ name, primary, copies }: Replicated): string {
  const standbys = copies.filter((peer) => peer !== primary).join(' or ');
  const ways = `run selfman apps promote ${name} ${primary} --alone, or set guardrails.standby: optional in the policy`;

  return `its writes wait for the standby on ${standbys}. To accept writes that only ${primary} has, ${ways}`;
}

/** Returns a further sentence about the best peer for a forced failover; empty if that is unknown. */
export function bestCopyText(set: Replicated, hosts: DataSnapshot['hosts']): string {
  const { primary, sync, lastWhole, copies, lineage } = set;
  if (sync !== noPeer || lastWhole === undefined || lastWhole === primary || !copies.includes(lastWhole)) return '';

  const text = `. The last copy that was up to date is on ${lastWhole}`;
  if (!hosts.has(lastWhole)) return `${text}, which does not answer`;

  return copyOn(hosts.get(lastWhole), set)?.lineage === lineage ? text : '';
}

function waitingText(name: string, primary: string, what: string): string {
  const { app, service } = partsOfDataName(name);
  const way = `selfman apps promote ${app}.${service} PEER --lose-commits`;
  return `it waits for ${primary}, which alone has the last ${what}. If that is lost for good: ${way}`;
}

function folderDetails(folder: Folder, { hosts }: DataSnapshot): Details {
  const { id, primary, copies: all, current, ancestors = [], restore } = folder;
  const stateOf = (peer: string) => hosts.get(peer)?.folders[id];
  const own = stateOf(primary);
  const copies = all
    .filter((peer) => peer !== primary)
    .map((peer): DataReport['copies'][number] => {
      const lag = own?.figures.lag[peer];
      if (!hosts.has(peer)) return { peer, state: 'absent' };
      if (lag !== undefined) return { peer, state: 'following', lag, fileLag: own?.figures.fileLag?.[peer] ?? lag };
      return { peer, state: stateOf(peer)?.problem ? 'failed' : own?.settled.includes(peer) ? 'stopped' : 'copying' };
    });

  const isExposed = !current.some((peer) => hosts.has(peer) && !own?.late?.includes(peer));
  const lags = copies.flatMap(({ fileLag }) => fileLag ?? []);
  const discardedOn = all.find((peer) => stateOf(peer)?.hasDiscardedFiles);
  const outage = folderOutageOf(folder, hosts);
  const failing = all.find((peer) => stateOf(peer)?.problem);
  const problems = [
    outage,
    failing && `on ${failing}: ${stateOf(failing)!.problem}`,
    isExposed &&
      own?.late?.length &&
      `only ${primary} has all writes of the last ${Math.round(Math.min(...lags) / 1_000)} s`,
    isExposed && `only ${primary} has the last writes`,
  ];
  return {
    state: outage !== '' ? 'unavailable' : isExposed ? 'exposed' : 'ok',
    problem: problems.find(Boolean) || '',
    standby: '',
    bytes: own?.figures.bytes ?? 0,
    copies,
    backupOwners: [id, ...ancestors],
    ...(own?.engine && !own.hasVolumes && { engine: own.engine }),
    ...(folder.pinnedBy && isExposed && pinnedDetails(folder, folder.pinnedBy, hosts.has(primary))),
    ...(folder.isConverting && { isConverting: true }),
    ...(folder.conversionProblem && { conversionProblem: folder.conversionProblem }),
    ...(all.every((peer) => hosts.has(peer) && canHoldVolumes(hosts.get(peer)!)) && { isConvertible: true }),
    ...(discardedOn && { discardedOn }),
    ...(restore && {
      restore: folderRestoreOf(restore, primary, hosts.has(primary)),
      previousRestore: restore.previous,
    }),
  };
}

/** KEEP-3: returns why a copied folder waits for its primary or an operator; empty if it does not. */
function folderOutageOf(folder: Folder, hosts: DataSnapshot['hosts']): string {
  const { id, name, term, primary, isNew } = folder;
  const newest = newestCopyOf(folder, hosts);
  const advice = newest === undefined ? '' : `. The newest copy is on ${newest}`;
  if (!hosts.has(primary)) return waitingText(name, primary, 'writes') + advice;

  const own = hosts.get(primary)!.folders[id];
  const isWiped = !isNew && !isRestoring(folder) && own?.term === term && !own.hasData;
  const way = `selfman apps promote ${name} PEER --lose-commits`;
  return isWiped ? `${primary} has lost its files. To go on with a copy: ${way}${advice}` : '';
}

function pinnedDetails({ name, primary }: Folder, engine: string, isPresent: boolean): Partial<Details> {
  const problem = isPresent
    ? `it has the files of ${engine}, so it does not survive a failure of ${primary}`
    : `it waits for ${primary}, which alone has the files of ${engine}. If that is lost for good: selfman backups restore --folder ${name} --at 0s`;

  return { engine, problem, isPinned: true, copies: [], spareCopies: 0 };
}

function folderRestoreOf(
  { id, phase, problem, warning, disabled }: FolderRestore,
  peer: string,
  isPresent: boolean,
): RestoreReport {
  if (phase === 'done' || phase === 'failed')
    return { id, peer, state: phase, problem: problem ?? warning ?? '', ...(disabled && { disabled }) };

  return { id, peer, state: 'running', problem: isPresent ? '' : `${peer} does not answer` };
}
