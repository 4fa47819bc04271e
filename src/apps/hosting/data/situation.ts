import type { DataChange } from '../../../management/autopilot/index.ts';
import type { Host } from '../instance.ts';
import type { AnySet, DataPeerReport, Replicated } from './dataRecords.ts';

/** A peer that is alive, with its failure domains. */
export interface DataMember extends Pick<Host, 'peer' | 'zone' | 'machine' | 'isQuarantined'> {
  /** From the peer that decides; undefined if it is not known. */
  readonly roundTripMs?: number | undefined;
  /** How much longer a usual round trip takes. */
  readonly jitterMs?: number;
  /** A slow command keeps it from reporting, so its last report stays valid. */
  readonly isBehind?: boolean | undefined;
}

/** A member with a recent report. */
export type DataHost = DataPeerReport & DataMember;

/** The input of a peer's decision about one database or folder. */
export interface Situation {
  readonly self: DataHost;
  /** By name, including this peer. */
  readonly hosts: ReadonlyMap<string, DataHost>;
  /** The peers for whose copies commits wait, also absent ones (PG-21). Missing: a primary may go on alone. */
  readonly awaitedPeers?: ReadonlySet<string> | undefined;
  /** Whether the policy and operators allow a repair that is due. If the loop only advises, the note is recorded. */
  mayHeal(set: AnySet, note?: Note): boolean;
  /** Whether a condition holds, and has held in each pass for this long. `key` names the condition. */
  hasLasted(key: string, holds: boolean, ms: number): boolean;
  newId(): string;
  /** Milliseconds since 1970. */
  readonly wallMs: number;
  /** The other databases and volumes of its application, in the order of their names. */
  readonly siblings?: readonly Replicated[];
  /** The number of databases that run although their applications sleep. */
  readonly upkeepCount?: number;
}

/** An entry for the log of decisions. */
export interface Note {
  readonly change: DataChange;
  readonly peer: string;
  readonly reason: string;
}

/** A new value of a record. */
export interface Step<T> {
  readonly record: T;
  readonly note?: Note;
}

/** Returns the step of a repair; undefined if it is not allowed. */
export function ifAllowed<T extends AnySet>(step: Step<T>, situation: Situation): Step<T> | undefined {
  return situation.mayHeal(step.record, step.note) ? step : undefined;
}

/** Whether a peer is alive and does not stop. */
export function isStaying(peer: string, { hosts }: Pick<Situation, 'hosts'>): boolean {
  return hosts.get(peer)?.isLeaving === false;
}
