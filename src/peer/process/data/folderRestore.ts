import {
  type AnySet,
  canHoldVolumes,
  chooseFolderBackup,
  type DataPeerReport,
  emptyVolume,
  type Folder,
  type FolderBackupQuery,
  type FolderRestore,
  hasRoomForCopy,
  idOfSet,
  type KeptFiles,
  obstacleTo,
  wantsVolume,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import type { Snapshot } from '../../../management/backup/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { SystemRepository } from '../repository/index.ts';
import type { DatabaseRestoreRequest } from './databaseRestore.ts';
import { type DataSnapshot, restoreReportOf } from './dataReports.ts';
import { claimProblemOf, isBegunBy, type Requester, restoreOriginOf } from './requester.ts';

export interface FolderRestoreHost {
  readonly root: Root;
  readonly repository: SystemRepository;
  read(): Promise<DataSnapshot | undefined>;
  /** Makes the peers report, which they do not while there is no data. */
  survey(): Promise<unknown>;
  newId(): string;
  allowsVolumes(): Promise<boolean>;
}

export interface FolderRestoreRequest
  extends Pick<FolderBackupQuery, 'atMs' | 'snapshot'>,
    Pick<DatabaseRestoreRequest, 'sparesOthers' | 'point'> {
  /** The folder whose backup is taken; missing: the restored one. */
  readonly from?: string | undefined;
}

/** Writes the record with which the restore of a folder begins. The folder need not exist. */
export async function beginFolderRestore(
  host: FolderRestoreHost,
  name: string,
  request: FolderRestoreRequest,
  requester: Requester,
): Promise<Result<KeptFiles, string>> {
  if (!(await reachesLevel(host.root, levelFor.repository)))
    return failure('this restore needs version 0.5.0 on all peers. Upgrade them first');

  const source = await chooseSource(host, name, request);
  if (!source.ok) return source;

  const { data, snapshot, original, isOwn } = source.value;
  const { from = name, point } = request;
  const pointOf = point === undefined ? undefined : { name: from, id: original!.id, term: original!.term };
  const hosts = new Map([...data.hosts].filter(([peer]) => pointOf === undefined || peer === original!.primary));

  const repository = await host.root.records.get(systemRecords.repository);
  if (!repository.ok) return repository;

  const isRehearsal = repository.value?.isRehearsal;
  const isCopy = from !== name || isRehearsal || (request.sparesOthers && !isOwn);
  const means = { allowsVolumes: await host.allowsVolumes(), lineage: host.newId(), hosts };
  const origin = await restoreOriginOf(host.root, requester);
  const record = systemRecords.data.at(idOfSet('folder', name));
  const done = await host.root.records.transact(async (tx) => {
    const present = (await tx.get(record)) as KeptFiles | undefined;
    const obstacle = await claimProblemOf(tx, name, requester);
    if (obstacle !== undefined) return failure(obstacle);
    if (present !== undefined && isBegunBy(present, requester)) return success(present);

    const target = targetOf(present ?? emptyFolder(name, host.newId()), snapshot, { ...data, ...means });
    if (!target.ok) return target;

    if (pointOf && (target.value.kind !== 'volume' || target.value.primary !== original!.primary))
      return failure(`${name} cannot become a volume on ${original!.primary}, which has that restore point`);

    const movedFrom = present?.kind === 'folder' ? formerPrimaryOf(present, target.value) : undefined;
    const previous = present?.restore && restoreReportOf(present);
    const folder: KeptFiles = {
      ...target.value,
      restore: {
        ...origin,
        previous,
        id: host.newId(),
        snapshot,
        pointOf,
        phase: 'fetching',
        movedFrom,
        isCopy,
        isRehearsal,
      },
    };
    tx.put(record, folder);

    return success(folder);
  });

  return done.ok ? done.value : done;
}

interface Source {
  readonly data: DataSnapshot;
  readonly snapshot: FolderRestore['snapshot'];
  /** The folder that has the name of the source now, and whether the files are its own or those of an ancestor. */
  readonly original: AnySet | undefined;
  readonly isOwn: boolean;
}

async function chooseSource(
  host: FolderRestoreHost,
  name: string,
  request: FolderRestoreRequest,
): Promise<Result<Source, string>> {
  const { from = name, point } = request;
  const listed = point === undefined ? await host.repository.list() : undefined;
  if (listed?.ok === false) return listed;

  await host.survey();
  const data = await host.read();
  if (data === undefined) return failure(unreachable);

  const original = data.sets.find((set) => set.kind !== 'database' && set.name === from);
  const owners = original === undefined ? [] : [original.id, ...(original.ancestors ?? [])];
  const chosen = listed
    ? chooseFolderBackup({ ...request, name: from, owners }, listed.value)
    : sourceIn(original, point!, data);
  if (!chosen.ok) return chosen;

  const { id, data: owner, toMs, bytes, holeBytes } = chosen.value;
  const snapshot = { id, data: owner, toMs, bytes, holeBytes };
  return success({ data, snapshot, original, isOwn: owners.includes(owner) });
}

/** Describes the restore point of a volume like a backup. Its size is taken to be the present one. */
function sourceIn(
  original: AnySet | undefined,
  point: string,
  { hosts }: DataSnapshot,
): Result<FolderRestore['snapshot'], string> {
  const state = original && hosts.get(original.primary)?.volumes?.[original.id];
  if (!state?.points?.includes(point))
    return failure('its volume does not answer, or no longer has that restore point');

  return success({ id: point, data: original!.id, toMs: Date.now(), bytes: state.figures.usage?.usedBytes ?? 0 });
}

/** Returns the peer that has the present files, if the restore runs on another one. */
function formerPrimaryOf({ primary, isNew, restore }: Folder, target: KeptFiles): string | undefined {
  return restore?.movedFrom ?? (isNew || target.primary === primary ? undefined : primary);
}

/** Returns the record of a folder that is on no peer yet. */
function emptyFolder(name: string, id: string): Folder {
  return { kind: 'folder', name, id, term: 0, primary: '', copies: [], isNew: true, openFor: '', current: [] };
}

/** A folder without files, or without a peer that has them, goes to the peer with the most room. */
function targetOf(
  folder: KeptFiles,
  { bytes }: Pick<Snapshot, 'bytes'>,
  { hosts, allowsVolumes, lineage }: DataSnapshot & { readonly allowsVolumes: boolean; readonly lineage: string },
): Result<KeptFiles, string> {
  const { name, id, term, primary, copies } = folder;
  const own = hosts.get(primary)?.volumes?.[id];
  const isWiped = own?.role === 'failed' && own.term === term && own.lacksData;
  // The damaged copies go to the replaced files.
  const isDamaged = own?.defect === 'rejected' && own.term === term;
  if (own?.mountProblem !== undefined && !isDamaged)
    return failure(`${name} cannot be mounted: ${own.mountProblem}. Restore it --as another folder`);
  if (hosts.has(primary) && !isWiped && !isDamaged) return success(folder);

  if (!isDamaged && copies.some((peer) => hasUsableCopy(hosts.get(peer), folder)))
    return failure(`${primary}, which holds ${name}, does not answer. selfman apps data shows how to go on`);

  // The backup may have volumes.
  const rankOf = ({ containers }: DataPeerReport): number => Number(obstacleTo({}, containers) !== undefined);
  const [best] = [...hosts.values()]
    .filter((host) => hasRoomForCopy(host, bytes) && (folder.kind === 'folder' || canHoldVolumes(host)))
    .sort((a, b) => rankOf(a) - rankOf(b) || b.freeBytes - a.freeBytes);
  if (best === undefined)
    return failure(`no peer reports 1 GB of free disk space beyond the ${Math.ceil(bytes / 2 ** 20)} MB of the backup`);

  const moved = { ...folder, term: term + 1, primary: best.peer, copies: [...new Set([...copies, best.peer])] };
  const isNewVolume = copies.length === 0 && allowsVolumes && wantsVolume(best, [...hosts.values()]);
  if (moved.kind === 'volume' || isNewVolume)
    return success({ ...emptyVolume(moved, lineage), wasLost: !isNewVolume, ancestors: folder.ancestors ?? [] });

  return success({ ...moved, failoverTerm: term + 1, openFor: '', current: [] });
}

/** The copies of a pinned folder are old. A copy of a volume that was not read may turn out to be whole. */
function hasUsableCopy(host: DataPeerReport | undefined, folder: KeptFiles): boolean {
  if (folder.kind === 'folder') return folder.pinnedBy === undefined && host?.folders[folder.id]?.hasData === true;

  return host !== undefined && !host.volumes?.[folder.id]?.lacksData;
}
