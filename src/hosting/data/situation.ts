import type { DataChange } from '../../autopilot/index.ts';
import type { Host } from '../instance.ts';
import type { DataPeerReport } from './dataRecords.ts';

/** A peer that is alive, with its failure domains. */
export interface DataMember extends Pick<Host, 'peer' | 'zone' | 'machine'> {
  /** From the peer that decides; undefined if it is not known. */
  readonly roundTripMs?: number | undefined;
}

/** A member with a recent report. */
export type DataHost = DataPeerReport & DataMember;

/** The input of a peer's decision about one database or folder. */
export interface Situation {
  readonly self: DataHost;
  /** By name, including this peer. */
  readonly hosts: ReadonlyMap<string, DataHost>;
  /** Whether the policy and operators allow failovers and new copies. */
  readonly mayHeal: boolean;
  /** Whether a condition holds, and has held in each pass for this long. `key` names the condition. */
  hasLasted(key: string, holds: boolean, ms: number): boolean;
  newId(): string;
}

/** A new value of a record. `note` goes to the log of decisions. */
export interface Step<T> {
  readonly record: T;
  readonly note?: { readonly change: DataChange; readonly peer: string; readonly reason: string };
}

/** Whether a peer is alive and does not stop. */
export function isStaying(peer: string, { hosts }: Pick<Situation, 'hosts'>): boolean {
  return hosts.get(peer)?.isLeaving === false;
}

/** Measures how long conditions have held. A condition that a pass does not check starts again. */
export class Durations {
  #before = new Map<string, number>();
  #sinceMs = new Map<string, number>();
  #nowMs = 0;

  /** `isContinuous`: the last pass was recent enough to count. */
  beginPass(nowMs: number, isContinuous: boolean): void {
    this.#before = isContinuous ? this.#sinceMs : new Map();
    this.#sinceMs = new Map();
    this.#nowMs = nowMs;
  }

  hasLasted(key: string, holds: boolean, ms: number): boolean {
    if (!holds) return false;
    const sinceMs = this.#before.get(key) ?? this.#nowMs;
    this.#sinceMs.set(key, sinceMs);
    return this.#nowMs - sinceMs >= ms;
  }
}
