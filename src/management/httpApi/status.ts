/** The system as one peer sees it: the response to `/status`, which `selfman status` and the console show. */
export interface StatusReport {
  readonly version: string;
  /**
   * The feature level of the system. It rises when every peer runs a version that knows a higher level. From then on
   * peers with an older version are refused.
   */
  readonly featureLevel: number;
  /** Empty until the peer has joined a system. */
  readonly systemId: string;
  readonly self: SelfReport;
  /** Sorted by position on the ring. */
  readonly peers: readonly PeerReport[];
  /** Number of hidden peers that `/status` leaves out; `/status?all` has them. */
  readonly hiddenPeers: number;
  readonly cells: readonly CellReport[];
  /**
   * The cell of the system's own records, which no command of a user reaches; undefined until every peer runs a version
   * that knows it.
   */
  readonly reservedCell: CellReport | undefined;
  readonly figures: FigureReport;
  /** Why the peer does not work, or only with problems; empty if all is well. */
  readonly troubles: readonly string[];
  /** Problems of backups, links and the system's certificate. `/conditions` has all. Missing before version 0.4.0. */
  readonly warnings?: readonly string[];
  /** Missing if the policy asks for no regular backups. */
  readonly backups?: BackupReport | undefined;
}

/** The regular backups of a system. Times are in milliseconds since 1970. */
export interface BackupReport {
  /** When the last complete one began; missing if there is none. */
  readonly savedAtMs?: number;
  /** The last failure since then. */
  readonly failed?: { readonly atMs: number; readonly by: string; readonly reason: string };
  /** None has completed for more than twice the interval of the policy. */
  readonly isOverdue: boolean;
}

export interface SelfReport {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly redis: string;
  readonly http: string;
  readonly data: string;
  readonly processId: number;
  readonly uptimeMs: number;
  /**
   * It accepts connections from other machines, although there is no TLS between peers and no password for clients yet.
   */
  readonly isInsecure: boolean;
  /** A member that is dead for longer than this is replaced. */
  readonly memberDeadMs: number;
  /** Those of `--public-address`, and those of the interfaces at which its ingress listens. Missing in older versions. */
  readonly publicAddresses?: { readonly given: readonly string[]; readonly onInterfaces: readonly string[] };
}

export interface PeerReport {
  readonly id: string;
  readonly name: string;
  /** The process that runs this peer. Peers of one process fail together. */
  readonly program: string;
  readonly address: string;
  readonly redis: string;
  readonly http: string;
  /** Its failure domains: its zone, and its machine in this zone. */
  readonly zone: string;
  readonly host: string;
  /** Its position on the ring, in hexadecimal digits. */
  readonly seat: string;
  readonly status: 'alive' | 'suspected' | 'dead' | 'leaving' | 'left';
  /** It was removed with `selfman expel`, and cannot come back. Missing before version 0.4.0. */
  readonly isExpelled?: boolean;
  /** The version that it runs or last ran; empty for a peer that is away and whose version is not known. */
  readonly version: string;
  /** It is dead or has left, and a newer peer has the same name because its disk was replaced. */
  readonly isReplaced: boolean;
  /** It stores no data and only sends requests (`holds: false`). */
  readonly isWithoutData: boolean;
  /**
   * It has been dead or gone for more than an hour, or stored no data, and no cell has a replica there. `/status` omits
   * it.
   */
  readonly isHidden: boolean;
}

/** The number of replicas configured for the keys with a prefix. */
export interface DegreeReport {
  readonly prefix: string;
  readonly replicas: number;
  /** The cells with these keys. */
  readonly cells: readonly string[];
}

/** The state of one replica of a cell. Counters start at 0 when its peer starts. */
export interface CopyReport {
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner' | 'installing' | 'damaged';
  /** Number of log entries that are known to be chosen but not applied here yet. */
  readonly entriesBehind: number;
  /** How far its log time is ahead of the local clock. */
  readonly timeAheadMs: number;
  /** Transactions over several cells with a yes vote that are not decided yet, and reserved keys. */
  readonly undecided: number;
  readonly reserved: number;
  /** Number of yes votes in such transactions. */
  readonly votes: number;
  /** Number of entries that it proposed, and of groups of operations in them. */
  readonly entries: number;
  readonly groups: number;
  readonly elections: number;
  readonly readsByLease: number;
  readonly readsByQuorum: number;
  readonly readsNear: number;
  /** Gets that it answered as a follower, at the log index of its leader. Missing before version 0.4.0. */
  readonly readsByIndex?: number;
  /** Candidates that were refused because this replica was bound by a lease. */
  readonly leaseRefusals: number;
  readonly snapshotsSent: number;
  readonly snapshotsInstalled: number;
  readonly checkpoints: number;
  /** Number of comparisons of all rows between the members, and of comparisons that found different rows. */
  readonly scrubs: number;
  readonly differences: number;
}

export interface CellReport {
  readonly cell: string;
  readonly epoch: number;
  /** The range in words, such as `database 3`, if a bound belongs to a Redis database from 1 on. */
  readonly databaseRange?: string | undefined;
  /** The range of its keys as readable text. `to` is undefined for the end of the key space. */
  readonly from: string;
  readonly to: string | undefined;
  /** The configured number of members. There are fewer if there are too few peers. */
  readonly replicas: number;
  /** Names of peers. */
  readonly members: readonly string[];
  readonly learners: readonly string[];
  readonly leader: string;
  /** The disk of its leader is full, so it accepts no writes. */
  readonly isFull: boolean;
  /**
   * Number of processes, with all their peers, that can fail now while the cell stays available. Negative if it is
   * unavailable.
   */
  readonly survivesFailuresNow: number;
  /** Number of keys and bytes; undefined if this peer has no replica. */
  readonly keys: number | undefined;
  readonly bytes: number | undefined;
  /** The replica of this peer, if it has one. */
  readonly copy: CopyReport | undefined;
  /** The repairs in progress, as sentences. */
  readonly repairs: readonly string[];
  /** Avoidable shared failure domains of its members, and missing peers, as sentences. */
  readonly warnings: readonly string[];
}

export interface FigureReport {
  readonly clients: number;
  readonly commands: number;
  readonly errors: number;
  readonly unknown: number;
  /** Eventual writes: answered at once, of these still pending, and given up. */
  readonly eventualTaken: number;
  readonly eventualOwed: number;
  readonly eventualLost: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly events: number;
  readonly framesDropped: number;
  readonly journalBytes: number;
  readonly engineBytes: number;
  readonly memoryBytes: number;
}
