/**
 * The feature level from which all peers support each feature (docs/internals/upgrade.md). Below it, a peer sends and
 * computes only what the released programs do (UP-3). A released number never changes.
 */
export const levelFor = {
  /** Leaders give no copy of a cell to a peer without data. */
  peersWithoutData: 1,

  /** The reserved keys, which hold the records of the system, have a cell of their own. */
  reservedCell: 2,

  /** The command `wait`, for blocked clients. */
  waiters: 3,
  /** More than 1,024 sessions in use. */
  manySessions: 3,
  /** Decimal sums round a half to the even digit. */
  evenRounding: 3,
  /** A large collection is removed as one write. */
  bulkRemoval: 3,
  /** Resume tokens name their system, and ids of operations are signed for their user. */
  boundIds: 3,
  /** Decisions about stuck jobs. */
  jobDecisions: 3,
  /** Autoscaling by a backlog. */
  backlog: 3,
  /** Video streams, and decisions about them. */
  video: 3,
  /** The authority of a system can be replaced. */
  authorityRotation: 3,

  /** Redis streams, and the effects of scripts. */
  scripts: 4,
  /** PostgreSQL and kept folders. */
  dataTier: 4,
  /** Peers write their state beside their report. */
  hostStates: 4,

  /** Backups to a repository, and restores from it. */
  repository: 5,
  /** A leader can decline votes, so that a backup has each transaction wholly. */
  votePauses: 5,

  /** Long names, the rank index of sorted sets, and renaming without a copy. */
  largeCollections: 6,
  /** Pipelined commands over several cells are executed as runs. */
  runs: 6,
  /** The commands `countLowest` and `clearLowest`. */
  lowestCell: 6,
  /** Answers above the size of a message. */
  largeAnswers: 6,
  /** CLIENT, SLOWLOG and MONITOR reach the other peers. */
  inspection: 6,
  /** The manager waits for a busy peer before it replaces a worker. */
  busyPeers: 6,

  /** Containers, TCP services, references and lists of kept folders. */
  containers: 7,

  /** Peers are quarantined. */
  quarantine: 8,
  /** Private streams, named sites, titles, captions, SRT, and the end and recording of a stream. */
  videoEvents: 8,
  /** The request limits of a service, and decisions about clients. */
  overload: 8,

  /** Peers can prove the peer key. */
  peerKey: 9,

  /** Folders on replicated block volumes. */
  volumes: 10,

  /** Databases whose programs come from an image. */
  imageDatabases: 11,
  /** UDP, internal networks, and proxies with TLS of their own. */
  containerNetworks: 11,
  /** Options of `deploy` that are remembered, and generated values. */
  deploySetup: 11,

  /** A password before a service. */
  basicAuth: 12,
  /** Applications that expire, and copies whose jobs are held. */
  previews: 12,
  /** `files put` keeps the owners in an archive. */
  archivedOwners: 12,
  /** The restart of one service. */
  serviceRestarts: 12,

  /** Priorities and sleep, and the decisions about memory, sleep and DNS. */
  resourceLoops: 13,

  /** An entry has the net change of its scripts in place of their commands. */
  netChanges: 14,
  /** Keys above 1,024 bytes. */
  longKeys: 14,
  /** Fields of hashes that expire. */
  fieldExpiries: 14,
  /** Libraries of Lua functions. */
  functions: 14,
  /** A large collection goes to another cell page by page. */
  stagedCopies: 14,
  /** Replicas record their changes for the repository. */
  changeLog: 14,

  /** A volume can have a size limit. */
  volumeLimits: 15,
  /** `selfman files` keeps extended attributes, ACLs and hard links. */
  fileAttributes: 15,
  /** Stored workflows, cancelled runs, paused services, and restores that move to another peer. */
  workflows: 15,
  /** Each restore of a database to another name or in a rehearsal disables its access to other servers. */
  detachedCopies: 15,
  /** Restore points, and rollouts that wait for them. */
  restorePoints: 15,
  /** Protected, weekly and monthly backups, and a recovery from the past state of a bucket. */
  lastingBackups: 15,
  /** `compress`, `dns`, domains with their own path or port, and more than 100 public ports. */
  serviceSettings: 15,
  /** DNS follows the addresses that peers report. An older manager would remove them. */
  publicAddresses: 15,
  /** Machines are patched and rebooted in turn. */
  maintenance: 15,
  /** `proxies` in the policy. */
  policyProxies: 15,
  /** `alerts.email`. An older peer may be the sender of alerts. */
  mailAlerts: 15,
  /** Rehearsals, updates of images, and upgrades of PostgreSQL. An older peer would give a copy a way out. */
  updates: 15,
  /** Followed branches. An older manager would not deploy them. */
  sources: 15,

  /** Local backups of stores, and changes that wait for their restore points. */
  requiredPoints: 16,
  /** The settings and migrations of safe defaults. An older peer would ignore them, and expose what they protect. */
  safeDefaults: 16,
  /** `transact` writes nothing if one of its changes fails. */
  successChecks: 16,
  /** The writes of applications carry the epoch of their store, and a restore fences earlier epochs. */
  storeEpochs: 16,
  /** The manager notes when the repository has last answered. An older one would leave that time standing. */
  repositoryProbes: 16,
  /** A planned move keeps unlogged tables. An older standby would refuse their files, and so the move. */
  unloggedTables: 16,
} as const;
