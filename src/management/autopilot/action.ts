import type { PeerId } from '../../foundation/membership/index.ts';

/** An action of a loop, as it is stored in decisions. */
export type Action =
  /** Another member leads the cell. */
  | { readonly kind: 'lead'; readonly cell: string; readonly from: PeerId; readonly to: PeerId }
  /** A member of the cell is replaced by another peer. */
  | { readonly kind: 'move'; readonly cell: string; readonly from: PeerId; readonly to: PeerId }
  /** The cell is split; `for`: because of its size or its load. */
  | { readonly kind: 'split'; readonly cell: string; readonly for: 'bytes' | 'load' }
  /** The cell is merged with the one below it. */
  | { readonly kind: 'merge'; readonly cell: string; readonly into: string }
  /** Cells get another number of members. */
  | { readonly kind: 'copies'; readonly replicas: number }
  /** The leader of a cell adds and removes members, because peers joined, died or left. */
  | {
      readonly kind: 'repair';
      readonly cell: string;
      readonly added: readonly PeerId[];
      readonly removed: readonly PeerId[];
    }
  /** Replies to wrong passwords from this machine are delayed, each longer than the one before. */
  | { readonly kind: 'delay'; readonly host: string }
  /** The users of a peer take turns, because one of them has sent most of the commands. */
  | { readonly kind: 'turns'; readonly user: string }
  /** A service gets another number of instances. */
  | {
      readonly kind: 'instances';
      readonly app: string;
      readonly service: string;
      readonly before: number;
      readonly after: number;
    }
  /** Instances run elsewhere, because their peer is gone. */
  | { readonly kind: 'replace'; readonly app: string; readonly instances: readonly string[]; readonly peer: string }
  /** An instance leaves a peer that runs out of memory. */
  | {
      readonly kind: 'relieve';
      readonly app: string;
      readonly service: string;
      readonly instance: string;
      readonly peer: string;
      readonly to: string;
    }
  /** An instance ends, so that the service `favoured`, as `APP.SERVICE`, gets its memory. */
  | {
      readonly kind: 'evict';
      readonly app: string;
      readonly service: string;
      readonly instance: string;
      readonly peer: string;
      readonly favoured: string;
    }
  /** The instances and databases of an application stop, or start again. */
  | { readonly kind: 'sleep'; readonly app: string }
  | { readonly kind: 'wake'; readonly app: string; readonly reason: string }
  /** The address of a peer is added to names in DNS, or removed from them. */
  | {
      readonly kind: 'dns';
      readonly change: 'add' | 'remove';
      readonly peer: string;
      readonly address: string;
      readonly reason: string;
    }
  /** A machine is drained, and gets new packages or another Node. */
  | { readonly kind: 'maintenance'; readonly peer: string; readonly reason: string }
  /** Another release serves an application. */
  | {
      readonly kind: 'release';
      readonly app: string;
      readonly before: number;
      readonly after: number;
      readonly rolledBackBy?: string;
      /** The record is about the restart of an instance. Older peers show it as a failed start of the release. */
      readonly isRestart?: true;
    }
  /** Runs of a job are left out, because `run` has not ended. `lastSuccess`: a minute in UTC, or empty. */
  | {
      readonly kind: 'skip';
      readonly app: string;
      readonly job: string;
      readonly run: string;
      readonly lastSuccess: string;
    }
  /** The policy allows a service less than its file requests. */
  | {
      readonly kind: 'limit';
      readonly app: string;
      readonly service: string;
      readonly resource: 'instances' | 'memory';
      readonly allowed: number;
    }
  /** A peer gets a role for a database or a kept folder. */
  | {
      readonly kind: 'data';
      readonly app: string;
      readonly service: string;
      readonly change: DataChange;
      readonly isVolume?: true;
      readonly peer: string;
      readonly reason: string;
    }
  /** Another peer takes over a role for a video stream. */
  | {
      readonly kind: 'reassign';
      readonly stream: string;
      readonly role: 'ingest' | 'coordinator' | 'copy';
      readonly from: string;
      readonly to: string;
    }
  /** Another number of viewers gets each stripe of a stream from a peer. */
  | { readonly kind: 'seed'; readonly stream: string; readonly before: number; readonly after: number }
  /** New viewers are offered another number of renditions; with 0 they are refused. `peer` has the highest egress. */
  | {
      readonly kind: 'admit';
      readonly stream: string;
      readonly peer: string;
      readonly offered: number;
      readonly renditions: number;
    }
  /** A peer loses its roles, unless `peersMax` peers are in quarantine already. */
  | { readonly kind: 'quarantine'; readonly peer: PeerId; readonly cause: string; readonly peersMax: number }
  /** The quarantine of a peer ends. */
  | { readonly kind: 'readmit'; readonly peer: PeerId; readonly cause: string }
  /** An ingress refuses requests of a client. For `connections` the application and the service are empty. */
  | {
      readonly kind: 'throttle';
      readonly app: string;
      readonly service: string;
      readonly client: string;
      readonly reason: 'share' | 'slow' | 'connections' | 'rate' | 'body';
    }
  /** A peer gives load away only when it exceeds the mean by more. */
  | { readonly kind: 'damp'; readonly peer: PeerId; readonly band: number };

export type DataChange = 'lead' | 'standby' | 'alone' | 'wait' | 'hold' | 'copy';
export type ActionKind = Action['kind'];
export type ActionOf<K extends ActionKind> = Extract<Action, { readonly kind: K }>;

/** The cell of an action; undefined if it concerns all cells. */
export function cellOf(action: Action): string | undefined {
  return 'cell' in action ? action.cell : undefined;
}
