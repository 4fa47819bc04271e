import { isInFuture, minuteText } from '../../../foundation/base/index.ts';
import { obstacleTo } from '../containers/requirements.ts';
import { firstCopies, hasRoomFor, placeCopies } from './copyPlacement.ts';
import type { DataSet, Folder, FolderState, MachineData } from './dataRecords.ts';
import { advanceRestore, isRestoring } from './folderRestore.ts';
import { outdatedCopyMs } from './limits.ts';
import { isStaying, type Situation, type Step } from './situation.ts';

/** Returns the record of a new folder, on the peer whose instance waits for it. */
export function newFolder(name: string, situation: Situation): Folder | undefined {
  const { self, hosts } = situation;
  if (self.claims[name] === undefined) return undefined;
  const able = [...hosts.values()].filter((host) => hasRoomFor(host, 0));
  return {
    kind: 'folder',
    name,
    id: situation.newId(),
    term: 1,
    primary: self.peer,
    copies: firstCopies(self.peer, able, situation),
    isNew: true,
    openFor: '',
    current: [],
  };
}

/** Returns the record for the next primary, whose copies must catch up with it first. */
function withHolder(folder: Folder, primary: string): Folder {
  const copies = folder.copies.includes(primary) ? folder.copies : [...folder.copies, primary];
  return { ...folder, term: folder.term + 1, primary, copies, openFor: '', current: [] };
}

/** Returns the record for a primary that may lack the last writes of the one before. */
export function withFailover(folder: Folder, primary: string): Folder {
  const next = { ...withHolder(folder, primary), failoverTerm: folder.term + 1 };
  if (folder.restore?.phase !== 'installing') return next;

  return { ...next, restore: { ...folder.restore, phase: 'failed', problem: `${folder.primary} has failed` } };
}

/** The decision of one peer about a folder. The folder follows the instance that claims it. */
export function decideFolder(folder: Folder, situation: Situation): Step<Folder> | undefined {
  const { self } = situation;
  const { restore } = folder;

  // OPS-2: a restore that has failed leaves the folder with the peer that has its files.
  if (restore?.phase === 'failed' && restore.movedFrom !== undefined)
    return { record: { ...withHolder(folder, restore.movedFrom), restore: { ...restore, movedFrom: undefined } } };

  if (folder.primary !== self.peer) return takeNewFolder(folder, situation);

  const own = self.folders[folder.id];
  if (own?.term !== folder.term) return undefined;

  const restored = advanceRestore(folder, own);
  if (restored !== undefined || !own.hasData || restore?.movedFrom !== undefined) return restored;

  const openFor = self.claims[folder.name] ?? '';
  const { hasVolumes } = own;
  const pinnedBy = hasVolumes && own.engine;
  const isNews = folder.openFor !== openFor || folder.hasVolumes !== hasVolumes || folder.pinnedBy !== pinnedBy;
  if (folder.isNew || isNews) {
    const current = pinnedBy === undefined ? folder.current : [];
    return { record: { ...folder, isNew: false, openFor, hasVolumes, pinnedBy, current } };
  }

  // CONT-6: a pinned folder is copied only at rest, and moves only when its peer stops.
  if (pinnedBy !== undefined && openFor !== '') return undefined;
  const mayMove = openFor === '' && (pinnedBy === undefined || self.isLeaving);

  const health: Parameters<typeof placeCopies>[1] = {
    bytes: own.figures.bytes,
    healthy: [self.peer, ...own.linked, ...own.settled].filter((peer, i, all) => all.indexOf(peer) === i),
    pinned: [self.peer, claimantOf(folder, situation) ?? ''],
    isFailing: ({ folders }) => Boolean(folders[folder.id]?.problem),
    canHold: (host) => canUse(host, folder),
  };
  const handed = mayMove ? handOver(folder, own, situation) : undefined;
  return handed ?? updateCurrent(folder, own, situation) ?? placeCopies(folder, health, situation);
}

function canUse({ containers }: MachineData, { hasVolumes }: Folder): boolean {
  return !hasVolumes || obstacleTo({}, containers) === undefined;
}

/** Returns another peer whose instance waits for the folder. */
export function claimantOf({ name, primary }: DataSet, { hosts }: Situation): string | undefined {
  return [...hosts.values()].find(({ peer, claims }) => peer !== primary && claims[name] !== undefined)?.peer;
}

/** KEEP-2: a planned move goes only to a copy that has everything. */
function handOver(folder: Folder, { settled }: FolderState, situation: Situation): Step<Folder> | undefined {
  const { self } = situation;
  const claimant = claimantOf(folder, situation);
  if (claimant !== undefined && !folder.copies.includes(claimant))
    return { record: { ...folder, copies: [...folder.copies, claimant] } };

  const isFit = (peer: string): boolean => isStaying(peer, situation) && canUse(situation.hosts.get(peer)!, folder);
  const heir = self.isLeaving ? settled.find(isFit) : undefined;
  const peer = claimant !== undefined && settled.includes(claimant) ? claimant : heir;
  if (peer === undefined) return undefined;

  const current = [self.peer, ...settled].filter((other) => other !== peer && folder.copies.includes(other));
  const reason = self.isLeaving ? `${self.peer} stops or is drained` : 'the instance runs there';
  return { record: { ...withHolder(folder, peer), current }, note: { change: 'hold', peer, reason } };
}

/** A copy stays current while no instance writes. If a peer stops before a copy has everything, the folder waits for it. */
function updateCurrent(
  folder: Folder,
  { linked, settled }: FolderState,
  { self, hasLasted }: Situation,
): Step<Folder> | undefined {
  const isOpen = folder.openFor !== '';
  const isOutdated = (peer: string): boolean => hasLasted(`unlinked ${peer}`, isOpen, outdatedCopyMs);
  const isLeftBehind = (peer: string): boolean =>
    hasLasted(`unsettled ${peer}`, self.isLeaving && !isOpen && !settled.includes(peer), outdatedCopyMs);

  const current = folder.copies
    .filter((peer) => !isLeftBehind(peer))
    .filter(
      (peer) => linked.includes(peer) || settled.includes(peer) || (folder.current.includes(peer) && !isOutdated(peer)),
    );
  const isSame = current.length === folder.current.length && current.every((peer) => folder.current.includes(peer));
  return isSame ? undefined : { record: { ...folder, current } };
}

/** KEEP-3: a copy may lack acknowledged writes, so only a folder without data leaves its primary unasked. */
function takeNewFolder(folder: Folder, { self, hosts }: Situation): Step<Folder> | undefined {
  const { name, primary, isNew } = folder;
  if (!isNew || (isRestoring(folder) && hosts.has(primary))) return undefined;

  const isOnlyClaimant = self.claims[name] !== undefined && hosts.get(primary)?.claims[name] === undefined;
  return isOnlyClaimant ? { record: withHolder(folder, self.peer) } : undefined;
}

/** Returns the peer whose copy loses least if it replaces the primary; undefined if none of the current ones answers. */
export function newestCopyOf({ id, current }: Folder, hosts: ReadonlyMap<string, MachineData>): string | undefined {
  const stateOn = (peer: string): FolderState | undefined => hosts.get(peer)?.folders[id];

  return current
    .filter((peer) => stateOn(peer)?.hasData)
    .sort((a, b) => newestFirst(stateOn(a)!.figures, stateOn(b)!.figures))[0];
}

/**
 * Versions are times that never fall. After the primary's clock has gone back, each copy counts on by itself. Then the
 * copies that have heard from the primary since are the newer ones, and the time that they cover decides (CLOCK-1).
 */
function newestFirst(a: FolderState['figures'], b: FolderState['figures']): number {
  const coveredSinceStep = ({ version, coverage }: FolderState['figures']): number =>
    coverage !== undefined && isInFuture(version, coverage.commitsMs) ? coverage.commitsMs : 0;

  return coveredSinceStep(b) - coveredSinceStep(a) || b.version - a.version;
}

/** Says which writes a copy may lack, by the clock of its former primary. */
export function possibleLossOf({ figures: { version, coverage } }: FolderState): string {
  const { commitsMs = version, filesMs = version } = coverage ?? {};
  const [commits, files] = [commitsMs, filesMs].map(secondText);
  if (commitsMs === 0) return 'The last writes may be lost';

  return commits === files
    ? `Writes after ${commits} may be lost`
    : `SQLite commits after ${commits} and other writes after ${files} may be lost`;
}

function secondText(ms: number): string {
  const seconds = String(Math.floor(ms / 1_000) % 60).padStart(2, '0');
  return minuteText(ms).replace('Z', `:${seconds}Z`);
}
