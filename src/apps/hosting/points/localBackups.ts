/** The backups that peers keep on their own disks, so that restore points need no repository. */

import type { View } from '../../../foundation/membership/index.ts';
import type { App } from '../app.ts';
import { hasRoomFor } from '../data/copyPlacement.ts';
import { type Database, type DataPeerReport, type MachineData, noPeer } from '../data/dataRecords.ts';
import { usedStoresOf } from '../rollout/leftData.ts';

/** The local backups of one database on one peer. Times are on the clock of the primary. */
export interface LocalBackupState {
  /** The times to which each base backup can be restored. One without an end still gets the log. */
  readonly spans: readonly { readonly fromMs: number; readonly toMs?: number | undefined }[];
  /** The ids of the points that they have. */
  readonly points: readonly string[];
  /** On the archiver: the base backup that will get each later commit of its lineage. */
  readonly current?: { readonly lineage: string; readonly fromMs: number } | undefined;
  /** On the archiver: the position in the log up to which it has fetched that. */
  readonly position?: number | undefined;
  readonly problem?: string | undefined;
  readonly lacksRoom?: true | undefined;
}

/** A base backup of the stores of all applications, with the versions that it and its changes can restore. */
export interface StoreBase {
  readonly id: string;
  readonly peer: string;
  readonly fromVersion: number;
  readonly toVersion: number;
}

/** The local backups of the stores. All peers record their changes while this record exists. */
export interface LocalStoreRecord {
  /** The peer that adds to them, and the id of its base backup that gets the changes. */
  readonly archiver: string;
  readonly current?: string | undefined;
  /** The oldest first. */
  readonly bases: readonly StoreBase[];
  readonly problem?: string | undefined;
  readonly lacksRoom?: true | undefined;
}

/** The peers of the system that have not left, and whether each is alive. */
export type PeerPresence = ReadonlyMap<string, boolean>;

export function presenceIn(view: View | undefined): PeerPresence {
  const members = view?.peers.filter(({ status }) => status !== 'left') ?? [];

  // A name may have had an earlier peer.
  const isPresent = (name: string): boolean => members.some((one) => one.name === name && one.status === 'alive');
  return new Map(members.map(({ name }) => [name, isPresent(name)]));
}

/** The data of a preview is thrown away anyway. */
export function needsLocalStores(app: App): boolean {
  return app.expiresMs === undefined && usedStoresOf(app).length > 0;
}

export function storeBasesWith(record: LocalStoreRecord | undefined, version: number): readonly StoreBase[] {
  return record?.bases.filter(({ fromVersion, toVersion }) => fromVersion <= version && version <= toVersion) ?? [];
}

/** Returns the peer whose local backups of a database have a point, or the last base backup that reaches a time. */
export function localHolderOf<Host extends MachineData>(
  { id }: Pick<Database, 'id'>,
  { point, atMs }: { readonly point?: string | undefined; readonly atMs: number },
  hosts: readonly Host[],
): Host | undefined {
  const stateOn = (host: Host): LocalBackupState | undefined => host.databases[id]?.local;
  if (point !== undefined) return hosts.find((host) => stateOn(host)?.points.includes(point));

  const lastMsOn = (host: Host): number => {
    const spans = stateOn(host)?.spans.filter(({ fromMs, toMs = atMs }) => fromMs <= atMs && atMs <= toMs) ?? [];
    return Math.max(0, ...spans.map(({ fromMs }) => fromMs));
  };
  return hosts.filter((host) => lastMsOn(host) > 0).sort((a, b) => lastMsOn(b) - lastMsOn(a))[0];
}

/** Returns the peers that may write the backups of a database that has only local ones. */
export function localArchiversOf<Host extends DataPeerReport>(
  { id, copies, archiver }: Database,
  bytes: number,
  hosts: readonly Host[],
): readonly Host[] {
  const holders = hosts.filter(({ peer, hasLocalBackups }) => hasLocalBackups && copies.includes(peer));
  const hasRoom = (host: Host): boolean =>
    host.peer === archiver ? !host.databases[id]?.local?.lacksRoom : hasRoomFor(host, bytes);

  return holders.some(hasRoom) ? holders.filter(hasRoom) : holders;
}

/** Returns the position from which a primary keeps its log for the local backups: 0 while unknown, undefined for none. */
export function localPositionOf({ id, archiver }: Database, report: MachineData | undefined): number | undefined {
  const local = report?.databases[id]?.local;
  if (archiver === noPeer || local?.lacksRoom || (report !== undefined && local === undefined)) return undefined;

  return local?.position ?? 0;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    localStores: LocalStoreRecord;
  }
}
