import type { BackupReport, PeerReport } from './status.ts';

export type Severity = 'good' | 'warn' | 'bad';

/** A statement about the system, in sentences. */
export interface Finding {
  readonly severity: Severity;
  readonly text: string;
  /** The problems that it causes, and that end with it. */
  readonly consequences?: readonly Finding[] | undefined;
}

/** The response to `/overview`. Its size does not depend on the number of cells. */
export interface OverviewReport {
  /** The name and the version of the peer that answers. */
  readonly self: string;
  readonly version: string;
  readonly health: Finding;
  /** The causes of current problems, the most severe first. */
  readonly findings: readonly Finding[];
  /** Missing if they cannot be read now. */
  readonly apps?: readonly OverviewApp[] | undefined;
  readonly peers: readonly OverviewPeer[];
  /** The cells in the order of their keys. In a large system neighbours share a group. */
  readonly cellGroups: readonly CellGroup[];
  readonly backups: BackupReport | undefined;
}

export interface OverviewApp {
  readonly name: string;
  readonly release: number;
  /** Its data has no backups, on purpose. */
  readonly isPreview?: true;
  readonly state: Finding;
  /** The numbers of instances over all its services. */
  readonly ready: number;
  readonly wanted: number;
  readonly requestsPerSecond: number;
  readonly data: readonly {
    readonly service: string;
    readonly kind: 'database' | 'folder' | 'keys';
    /** Both are missing for keys, and while the data is unavailable. The copies are those that keep up. */
    readonly bytes?: number;
    readonly copies?: number;
    readonly backupAtMs: number | undefined;
  }[];
}

export interface OverviewPeer extends Pick<PeerReport, 'id' | 'name' | 'status' | 'zone' | 'isExpelled'> {
  /** The severity of its worst condition; missing without one. */
  readonly severity?: Severity;
  /** The number of cells with a copy on it, and of those that it leads. */
  readonly copies: number;
  readonly leads: number;
  /** Missing if the peer has not published its load lately. `cpu` and `diskUsed` are shares from 0 on. */
  readonly load?: { readonly cpu: number; readonly diskUsed: number; readonly syncMs: number };
}

export interface CellGroup {
  readonly count: number;
  /** The state of its worst cell, and that cell with its leader. */
  readonly severity: Severity;
  readonly cell: string;
  readonly leader: string;
}
