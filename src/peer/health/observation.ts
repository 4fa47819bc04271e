import type { RequestCounts } from '../../apps/hosting/index.ts';
import type { PeerLoad, Quarantine, Settings } from '../../management/autopilot/index.ts';
import type {
  AppReport,
  AppUpdatesReport,
  BackupReport,
  CertificateOrders,
  CertificateReport,
  Condition,
  MaintenanceTurn,
  OperationReport,
  RepositoryReport,
  SelfTestProblem,
  ServerReport,
  SourceReport,
  StatusReport,
  StreamReport,
  SurgeReport,
  TokenReport,
  UpgradeReport,
} from '../../management/httpApi/index.ts';

/** The measurements of a peer over a few seconds. */
export interface Interval {
  readonly ms: number;
  /** The processor time of the peer, and the time that it waited for a core. */
  readonly cpuMs: number;
  readonly waitMs: number;
  /** The threads of the machine that could run at its end. */
  readonly runnable: number;
  /** `failed`: refused because of overload, or timed out. */
  readonly commands: { readonly ended: number; readonly failed: number; readonly slow: number };
  readonly lostWrites: number;
  readonly requests: readonly RequestCounts[];
}

/** The facts that only a peer itself knows. */
export interface MachineState {
  readonly peer: string;
  readonly cores: number;
  /** The newest last. */
  readonly intervals: readonly Interval[];
  /** How long the current sync has taken so far. */
  readonly pendingSyncMs: number;
  /** The free bytes of its disk after each hour of uptime, the newest last. */
  readonly diskSamples?: readonly number[] | undefined;
  /** Undefined while the peer needs no runner. */
  readonly runner:
    | { readonly silentMs: number; readonly problem: string; readonly confinementGap?: string | undefined }
    | undefined;
  readonly forwarded: readonly { readonly to: string; readonly via: string }[];
  readonly surges: readonly SurgeReport[];
  /** How far the clocks of the connected peers are ahead of its own. */
  readonly clocks: readonly { readonly peer: string; readonly aheadMs: number }[];
  /** How far the latest entry of its cells is ahead of its clock. */
  readonly logAheadMs: number;
  /** The largest cell with several keys that it leads, and its size as a share of the ceiling for splits. */
  readonly largestCell: { readonly cell: string; readonly ceilingShare: number } | undefined;
  /** The cells in which scrubbing has lately found different rows. */
  readonly differingCells: readonly string[];
  readonly undelivered: readonly { readonly receiver: string; readonly reason: string }[];
  /** A sentence if the certificate of the system expires soon. */
  readonly authorityWarning: string | undefined;
  readonly isDrained?: boolean | undefined;
  /** The limit of its systemd unit for processes and threads, if that is too low for applications. */
  readonly unitTasksMax?: number | undefined;
  /** The upgrade that it follows. */
  readonly upgrade?: Pick<UpgradeReport, 'phase' | 'version' | 'reason'> | undefined;
  /** The maintenance of any machine, as this peer has last read it. `stall`: why it takes too long. */
  readonly maintenance?: { readonly turn: MaintenanceTurn; readonly stall: string | undefined } | undefined;
  readonly selfTestFailures?: readonly SelfTestProblem[] | undefined;
  /** Missing unless the peer runs under its unit. */
  readonly aging?: Aging | undefined;
}

/** The age of the software on a machine. */
export interface Aging {
  readonly nowMs: number;
  readonly server: ServerReport;
  /** Why work has waited for too long. */
  readonly overdue: string | undefined;
  readonly databases: readonly { readonly name: string; readonly major: number }[];
}

/** The summary of its `MachineState` that a peer sends to all others. */
export interface MachineReport {
  /** Processor time, as a share of a core; missing before the first interval. */
  readonly cpu?: number | undefined;
  /** The receivers that it cannot call. */
  readonly undelivered: readonly string[];
  readonly forwarders: readonly string[];
  readonly conditions: readonly Condition[];
}

/** A running peer that stores data, with what it has published. */
export interface ObservedPeer {
  readonly name: string;
  readonly version: string;
  readonly load: PeerLoad | undefined;
  /** The median of all peers, if its disk is much slower than that. */
  readonly typicalSyncMs?: number;
  readonly report: MachineReport | undefined;
}

/** The last findings of the loop `dns`. */
export interface DnsState {
  /** Why the records cannot be read or changed. */
  readonly problem?: string | undefined;
  /** The peers that serve, and whose public address is unknown. */
  readonly unknownPeers?: readonly string[];
  /** The names and types whose records have no address of a peer, such as `example.org (AAAA)`. */
  readonly foreignSets?: readonly string[];
  /** The names that are proxied at Cloudflare, while a peer trusts no proxy. */
  readonly untrustedNames?: readonly string[];
}

/** The sources that are read from the store, and so need a majority. */
export interface StoredSources {
  readonly apps: readonly AppReport[];
  /** Null if the policy asks for none. */
  readonly backups: BackupReport | null;
  readonly repository: RepositoryReport | null;
  readonly certificates: readonly CertificateReport[];
  readonly certificateOrders: CertificateOrders;
  readonly tokens: readonly TokenReport[];
  readonly dns: DnsState;
  readonly streams: readonly StreamReport[];
  /** The number of failing loops and named components, by application. */
  readonly components: ReadonlyMap<string, number>;
  /** The active ones, with the names of their peers. */
  readonly quarantines: readonly Quarantine[];
  /** Only the workflows in progress. */
  readonly workflows: readonly OperationReport[];
  readonly updates: readonly AppUpdatesReport[];
  readonly sources: readonly SourceReport[];
}

/** The inputs of the table. Each row reads one. */
export interface Sources extends StoredSources {
  readonly status: StatusReport;
  readonly peers: readonly ObservedPeer[];
  readonly machine: MachineState;
  /** The names of the sources that could not be read. */
  readonly missing: readonly string[];
}

/** Undefined: the source could not be read. */
export type StoredObservation = { readonly [Name in keyof StoredSources]: StoredSources[Name] | undefined };

export const unknownSources: StoredObservation = {
  apps: undefined,
  backups: undefined,
  repository: undefined,
  certificates: undefined,
  certificateOrders: undefined,
  tokens: undefined,
  dns: undefined,
  streams: undefined,
  components: undefined,
  quarantines: undefined,
  workflows: undefined,
  updates: undefined,
  sources: undefined,
};

/** The sources of a system that has stored none. */
export const emptySources: StoredObservation = {
  apps: [],
  backups: null,
  repository: null,
  certificates: [],
  certificateOrders: 'unset',
  tokens: [],
  dns: {},
  streams: [],
  components: new Map(),
  quarantines: [],
  workflows: [],
  updates: [],
  sources: [],
};

/** The facts that all rows may use. */
export interface RowContext {
  /** The peers that answer late, as the observer measures it. They may be too slow to report that themselves. */
  readonly slowPeers?: readonly string[];
  readonly nowMs: number;
  readonly settings: Pick<Settings, 'loadMax' | 'diskMax' | 'backup'>;
  readonly status: Pick<StatusReport, 'peers' | 'cells' | 'backups'>;
  readonly certificates?: StoredObservation['certificates'];
  readonly certificateOrders?: StoredObservation['certificateOrders'];
}

/** The system as one peer sees it. */
export interface Observation extends StoredObservation, Omit<RowContext, keyof StoredObservation> {
  readonly status: StatusReport;
  readonly peers: readonly ObservedPeer[];
}
