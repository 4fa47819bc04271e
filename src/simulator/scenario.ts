import type { Settings } from '../management/autopilot/index.ts';
import type { CommitWay } from '../store/router/index.ts';
import type { Seen } from './coverage.ts';
import type { NemesisOptions } from './faults/nemesis.ts';

/** A kind of run. Its seed decides the details: the number of peers, what clients do, and which faults happen. */
export interface Scenario {
  readonly name: string;
  readonly about: string;
  readonly peers: { readonly least: number; readonly most: number };
  readonly nemesis: NemesisOptions;
  /** Events that must occur for some of its seeds. Otherwise the scenario does not test what it is for. */
  readonly targets: readonly Seen[];
  /** Whether Redis clients take part. */
  readonly hasRedisClients: boolean;
  /** Number of transfers between the accounts of the bank that start at the same moment. */
  readonly tellers: number;
  /** Number of clients that work on single keys. Default: 5. */
  readonly clients?: number;
  /** Probability that a run splits cells. Default: 0. */
  readonly splits?: number;
  /** Probability that a run merges cells. Default: 0. */
  readonly merges?: number;
  /** Probability that a run splits cells early between keys that transactions use together. Default: 0. */
  readonly divides?: number;
  /** Duration of the phase with faults. Default: one minute. */
  readonly chaosMs?: number;
  /** How long clients continue after the last fault. Default: three seconds. */
  readonly afterMs?: number;
  /** Time after which a dead member is replaced. Default: `memberDeadMs` of the limits. */
  readonly memberDeadMs?: number;
  /** Maximum number of cells that a run splits off early. Most runs have only a few. Default: 1. */
  readonly cells?: number;
  /** Probability that a run moves members, transfers leadership and changes replication factors. Default: 0. */
  readonly arrangements?: number;
  /** Probability that the peers of a run are spread over several hosts and zones. Default: 0. */
  readonly stands?: number;
  /** Probability that a run has watch clients. Default: 0. */
  readonly watches?: number;
  /**
   * Number of clients that start a transaction over several cells at the same moment through the same peer. Default: 1.
   */
  readonly company?: number;
  /** How transactions over several cells are committed. Default: by the votes of the cells. */
  readonly commit?: CommitWay;
  /** Whether the workloads use the connection of `connect`, instead of embedding a peer. */
  readonly hasRemoteClients?: boolean;
  /** Whether instances of an application run feedback loops. */
  readonly hasAppLoops?: boolean;
  /** Whether instances of an application serve components that pay each other. */
  readonly hasComponents?: boolean;
  /** Whether Redis clients run scripts over streams and other types, in several databases. */
  readonly hasScripts?: boolean;
  /** Whether peers record their changes, as for a repository. */
  readonly hasChangeLog?: boolean;
  /** Whether Redis clients check the order of their pipelines over several keys. */
  readonly hasPipelines?: boolean;
  /** Whether some clients read slightly old data from the nearest member. */
  readonly hasStaleReaders?: boolean;
  /** Whether some clients send eventual writes, which are answered before they are done. */
  readonly hasEventualWriters?: boolean;
  /** Whether some clients reserve keys before they write them. */
  readonly hasEditors?: boolean;
  /**
   * Machines start one after the other with the same list of addresses and found the system together, while one of them
   * fails.
   */
  readonly beginsTogether?: boolean;
  /** Peers start with the program of the first release and are upgraded one by one. */
  readonly isUpgraded?: boolean;
  /** Whether applications are deployed, replaced and stopped, and run jobs. */
  readonly hasApps?: boolean;
  /** Settings of the loops, so that they find something to do in a short run. */
  readonly loops?: Partial<Settings>;
  /** The run has only ring peers, without a store and without clients. */
  readonly rings?: RingsOptions;
  /** The run has only the viewers of a video stream, as many as `peers` says, and the peers that serve it. */
  readonly hasViewers?: boolean;
  /** The run has only the copies of a database, with models of PostgreSQL and of the store. */
  readonly hasDatabase?: boolean;
  /** The run has only the copies of a block volume, with models of their disks and of the store. */
  readonly hasVolume?: boolean;
  /** The run has one application, no clients, and a peer that is harmful or only seems so. */
  readonly hasSuspect?: boolean;
}

/** Probabilities of the features of a run with rings. */
export interface RingsOptions {
  /** There is one ring at first, and not several. */
  readonly oneRing: number;
  /** All peers can communicate, or some are behind address translators. Otherwise some pairs can never communicate. */
  readonly allTalk: number;
  readonly translated: number;
  /** Peers average over all peers; they send messages to all peers; they have several virtual nodes each. */
  readonly gossip: number;
  readonly groups: number;
  readonly seats: number;
}

const links = { partition: 2, oneWay: 2, bridge: 3, clog: 2, storm: 2 } as const;
const processes = { crash: 3, kill: 1, flicker: 2, stall: 2 } as const;
const some = { least: 3, most: 5 } as const;

/** Mainly transactions over several cells, while processes, links and cells change. */
const overCells = {
  peers: some,
  nemesis: { weights: { ...links, ...processes, failpoint: 3 }, pauseMs: 2_500 },
  targets: ['leader change', 'transaction over cells', 'unknown outcome resolved'],
  hasRedisClients: false,
  tellers: 1,
  splits: 0.3,
  merges: 0.3,
  divides: 1,
  hasChangeLog: true,
} as const;

/** The scenarios of the product, as `selfman simulate` runs them. */
export const scenarios: readonly Scenario[] = [
  {
    name: 'calm',
    about: 'Minor faults only: brief slowness must not affect clients.',
    peers: { least: 3, most: 7 },
    nemesis: { weights: { clog: 2, storm: 1, slowDisk: 2, stall: 1, drift: 1 }, pauseMs: 4_000 },
    targets: [],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'churn',
    about: 'Processes come and go.',
    peers: some,
    nemesis: { weights: processes, pauseMs: 2_500 },
    targets: ['leader change', 'unknown outcome resolved'],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'partition',
    about: 'The network fails in every direction, and heals.',
    peers: some,
    nemesis: { weights: { ...links, crash: 1 }, pauseMs: 3_000 },
    targets: ['leader change', 'lease refusal'],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'disk',
    about: 'Disks are full, slow or corrupt, writes are torn, syncs fail, and power fails.',
    peers: some,
    nemesis: {
      weights: {
        crash: 3,
        flicker: 2,
        fullDisk: 2,
        slowDisk: 1,
        slowDisks: 2,
        failedSync: 2,
        corruptRecord: 2,
        damageRow: 2,
      },
      pauseMs: 2_500,
    },
    targets: ['torn-write recovery', 'leader change'],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'clock',
    about: 'Clocks drift and jump, machines sleep, while processes and links fail.',
    peers: some,
    nemesis: { weights: { drift: 3, jump: 3, sleep: 3, stall: 2, partition: 2, crash: 1 }, pauseMs: 2_500 },
    targets: ['leader change', 'lease refusal'],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'restart-all',
    about: 'All peers lose power at once, again and again.',
    peers: some,
    nemesis: { weights: { blackout: 4, slowDisks: 4, crash: 2, flicker: 2 }, pauseMs: 3_000 },
    targets: ['torn-write recovery', 'leader change'],
    hasRedisClients: false,
    tellers: 1,
  },
  {
    name: 'members',
    about: 'Peers join, leave, lose their disks and are replaced, while others fail.',
    peers: { least: 4, most: 6 },
    nemesis: { weights: { join: 3, leave: 3, wipe: 3, crash: 2, stall: 1, partition: 1, outvote: 2 }, pauseMs: 3_000 },
    targets: ['member replacement', 'snapshot catch-up', 'cell split'],
    hasRedisClients: false,
    tellers: 1,
    splits: 0.5,
    stands: 0.6,
    arrangements: 0.5,
    // The loops would hide what the placement of cells gets wrong.
    loops: { authority: { configure: 'off', heal: 'off', tune: 'off', protect: 'off' } },
  },
  {
    name: 'gateway',
    about: 'Redis clients pipeline, watch and transact while leaders change.',
    peers: some,
    nemesis: { weights: { ...processes, partition: 1, clog: 1 }, pauseMs: 3_000 },
    targets: ['leader change'],
    hasRedisClients: true,
    tellers: 1,
  },
  {
    name: 'transfers',
    about: 'Several clients transfer money between the same accounts at once, while processes and links fail.',
    peers: { least: 3, most: 3 },
    nemesis: { weights: { ...processes, partition: 2, clog: 2, storm: 1 }, pauseMs: 4_000 },
    targets: ['leader change', 'cell split', 'transaction over cells', 'cells merged'],
    hasRedisClients: false,
    tellers: 4,
    splits: 0.5,
    merges: 0.4,
    divides: 0.5,
    hasChangeLog: true,
  },
  {
    name: 'cells',
    about: 'Cells split and merge while processes, links, disks, clocks and members fail.',
    peers: some,
    nemesis: {
      weights: {
        ...links,
        ...processes,
        blackout: 2,
        fullDisk: 1,
        slowDisks: 2,
        failedSync: 1,
        corruptRecord: 1,
        damageRow: 1,
        drift: 1,
        sleep: 1,
        join: 2,
        wipe: 1,
      },
      pauseMs: 2_500,
    },
    targets: ['leader change', 'cell split', 'cells merged', 'transaction over cells', 'snapshot catch-up'],
    hasRedisClients: true,
    tellers: 2,
    splits: 1,
    merges: 0.8,
    divides: 0.5,
    watches: 0.7,
    stands: 0.4,
    arrangements: 0.4,
  },
  {
    name: 'failpoints',
    about:
      'A peer loses power in the middle of a split, a merge, a member change, a commit, a snapshot or a checkpoint.',
    peers: some,
    nemesis: { weights: { failpoint: 12, join: 2, leave: 2, wipe: 2, crash: 1, partition: 1 }, pauseMs: 1_500 },
    targets: ['leader change', 'cell split', 'transaction over cells', 'member replacement', 'snapshot catch-up'],
    hasRedisClients: false,
    tellers: 2,
    splits: 1,
    merges: 0.6,
    divides: 0.5,
    watches: 0.5,
  },
  {
    name: 'mixture',
    about: 'All kinds of faults together, among three to nine peers with up to forty cells.',
    peers: { least: 3, most: 9 },
    nemesis: {
      weights: {
        ...links,
        ...processes,
        blackout: 1,
        fullDisk: 2,
        slowDisk: 1,
        slowDisks: 1,
        failedSync: 1,
        corruptRecord: 1,
        damageRow: 1,
        drift: 1,
        jump: 1,
        sleep: 1,
        join: 2,
        leave: 2,
        wipe: 2,
        outvote: 1,
        failpoint: 3,
      },
      pauseMs: 750,
    },
    targets: ['leader change', 'cell split', 'cells merged', 'transaction over cells', 'member replacement'],
    hasRedisClients: true,
    tellers: 2,
    splits: 0.7,
    merges: 0.6,
    divides: 0.5,
    arrangements: 0.6,
    stands: 0.5,
    cells: 40,
    // Many short runs cover more combinations than a few long ones. So faults come at twice the pace, and waiting times
    // are shorter.
    chaosMs: 7_500,
    afterMs: 1_000,
    memberDeadMs: 3_000,
    watches: 0.7,
    hasStaleReaders: true,
    hasEditors: true,
  },
  {
    name: 'loops',
    about: 'The system splits, moves, leads and counts copies by itself, while everything fails.',
    peers: { least: 4, most: 7 },
    nemesis: {
      weights: {
        ...links,
        ...processes,
        blackout: 1,
        fullDisk: 1,
        slowDisk: 3,
        slowDisks: 1,
        failedSync: 1,
        corruptRecord: 1,
        damageRow: 1,
        drift: 1,
        jump: 1,
        sleep: 1,
        join: 3,
        leave: 1,
        wipe: 2,
        failpoint: 3,
      },
      pauseMs: 4_000,
    },
    targets: ['leader change', 'cell split', 'member replacement'],
    hasRedisClients: false,
    tellers: 1,
    stands: 0.5,
    chaosMs: 90_000,
    memberDeadMs: 10_000,
    loops: { cellBytesMax: 150, mergeBytesMax: 0 },
  },
  {
    name: 'apps',
    about: 'Applications are deployed, replaced and run jobs, while processes, links and disks fail.',
    peers: some,
    nemesis: {
      weights: { ...links, ...processes, stop: 2, blackout: 1, fullDisk: 2, slowDisk: 1, join: 1, wipe: 1 },
      pauseMs: 5_000,
    },
    targets: ['leader change'],
    hasRedisClients: false,
    tellers: 0,
    chaosMs: 75_000,
    hasApps: true,
  },
  {
    name: 'near',
    about: 'Clients read slightly old data from the nearest member, while processes, links, clocks and cells change.',
    peers: some,
    nemesis: {
      weights: { ...links, ...processes, drift: 1, jump: 1, sleep: 2, corruptRecord: 1, join: 1 },
      pauseMs: 2_500,
    },
    targets: ['leader change', 'read of a follower', 'transaction over cells', 'cells merged'],
    hasRedisClients: false,
    tellers: 1,
    splits: 0.5,
    merges: 0.4,
    divides: 0.5,
    hasStaleReaders: true,
  },
  {
    name: 'eventual',
    about: 'Writes are answered before they are done, while processes, links, disks and cells change.',
    peers: some,
    nemesis: {
      weights: { ...links, ...processes, slowDisks: 1, sleep: 1, join: 1, failpoint: 1 },
      pauseMs: 2_500,
    },
    targets: ['leader change', 'cell split', 'cells merged'],
    hasRedisClients: false,
    tellers: 1,
    splits: 0.7,
    merges: 0.5,
    hasEventualWriters: true,
  },
  {
    name: 'two-phase',
    about: 'Only the coordinator decides transactions over several cells, while processes, links and cells change.',
    ...overCells,
    commit: 'twoPhase',
  },
  {
    name: 'together',
    about: 'Several transactions over several cells start at once, while processes, links and cells change.',
    ...overCells,
    company: 3,
  },
  {
    name: 'eager',
    about:
      'Clients reserve what they read and write, some for too long, while processes, links, clocks and cells change.',
    peers: some,
    nemesis: { weights: { ...links, ...processes, drift: 1, jump: 1, failpoint: 2, join: 1 }, pauseMs: 2_500 },
    targets: ['leader change', 'cell split', 'transaction over cells', 'reserved and written'],
    hasRedisClients: false,
    tellers: 1,
    splits: 0.5,
    merges: 0.5,
    divides: 0.7,
    chaosMs: 30_000,
    watches: 0.5,
    hasEditors: true,
  },
  {
    name: 'clients',
    about: 'Programs that are not peers transact, reserve and watch, while their connections, peers and links fail.',
    ...overCells,
    targets: ['leader change', 'transaction over cells', 'reserved and written', 'write with a lost connection'],
    peers: { least: 3, most: 4 },
    nemesis: { ...overCells.nemesis, pauseMs: 1_500 },
    chaosMs: 12_000,
    afterMs: 1_000,
    watches: 1,
    hasEditors: true,
    hasRemoteClients: true,
  },
  {
    name: 'scripts',
    about: 'Lua scripts use streams and several databases, while cells split and merge, and peers and links fail.',
    peers: { least: 3, most: 3 },
    nemesis: { ...overCells.nemesis, pauseMs: 1_500 },
    targets: ['leader change', 'transaction over cells', 'script committed'],
    hasRedisClients: false,
    tellers: 0,
    clients: 1,
    chaosMs: 5_000,
    afterMs: 500,
    hasScripts: true,
    hasChangeLog: true,
  },
  {
    name: 'pipelines',
    about: 'Redis clients rely on the order of their pipelines, while cells split and merge, and peers and links fail.',
    peers: { least: 3, most: 3 },
    nemesis: { ...overCells.nemesis, pauseMs: 1_500 },
    targets: ['leader change', 'transaction over cells', 'cell split'],
    hasRedisClients: false,
    tellers: 0,
    clients: 1,
    chaosMs: 5_000,
    afterMs: 500,
    hasPipelines: true,
  },
  {
    name: 'app-loops',
    about: 'Instances run fenced loops while they stall and die, an operator holds loops, and peers and links fail.',
    peers: { least: 3, most: 3 },
    nemesis: { weights: { ...links, ...processes }, pauseMs: 3_000 },
    targets: ['loop taken over'],
    hasRedisClients: false,
    tellers: 0,
    divides: 0.5,
    chaosMs: 10_000,
    afterMs: 500,
    hasAppLoops: true,
  },
  {
    name: 'components',
    about: 'Callable components pay each other while instances stall, die and are released, and peers and links fail.',
    peers: { least: 3, most: 3 },
    nemesis: { weights: { ...links, ...processes }, pauseMs: 4_000 },
    targets: ['component called'],
    hasRedisClients: false,
    tellers: 0,
    clients: 0,
    chaosMs: 9_000,
    afterMs: 500,
    hasComponents: true,
  },
  {
    name: 'beginning',
    about:
      'Machines start late with one address list, links are cut, and one machine loses power or disk while founding.',
    peers: some,
    nemesis: { weights: { partition: 1, crash: 2, stall: 1, storm: 1 }, pauseMs: 8_000 },
    targets: ['leader change'],
    hasRedisClients: false,
    tellers: 1,
    chaosMs: 30_000,
    beginsTogether: true,
  },
  {
    name: 'upgrade',
    about: 'Peers are upgraded one by one, or back, while processes, links, disks and members fail.',
    peers: { least: 3, most: 5 },
    nemesis: {
      weights: { ...links, crash: 2, kill: 2, stop: 6, flicker: 2, corruptRecord: 1, join: 1, wipe: 1, failpoint: 2 },
      pauseMs: 1_500,
    },
    targets: ['leader change', 'feature level raised', 'cell split', 'snapshot catch-up'],
    hasRedisClients: false,
    tellers: 1,
    splits: 0.5,
    merges: 0.4,
    divides: 0.5,
    isUpgraded: true,
  },
  {
    name: 'rings',
    about:
      'Peers join and leave, rings split and merge, some pairs cannot talk; with gossip, multicast, virtual nodes.',
    peers: { least: 5, most: 50 },
    nemesis: { weights: { ...links, ...processes, join: 3, leave: 2 }, pauseMs: 1_500 },
    targets: ['rings merged', 'branch'],
    hasRedisClients: false,
    tellers: 0,
    rings: { oneRing: 0.6, allTalk: 0.6, translated: 0.15, gossip: 0.12, groups: 0.3, seats: 0.15 },
  },
  {
    name: 'tv',
    about: 'Viewers share a live stream or a file. They join, crash, forge pieces and are cut off, and a peer dies.',
    peers: { least: 4, most: 24 },
    nemesis: { weights: {}, pauseMs: 0 },
    targets: [],
    hasRedisClients: false,
    tellers: 0,
    hasViewers: true,
  },
  {
    name: 'postgres',
    about: 'The copies of a database crash, pause, stop, are cut off and fill their disks, while clients commit.',
    peers: { least: 2, most: 5 },
    nemesis: { weights: {}, pauseMs: 0 },
    targets: ['database failover', 'standby with another history'],
    hasRedisClients: false,
    tellers: 0,
    hasDatabase: true,
  },
  {
    name: 'volume',
    about:
      'The copies of a block volume lose power and disks, are damaged, pause and are cut off, also while they are repaired.',
    peers: { least: 2, most: 4 },
    nemesis: { weights: {}, pauseMs: 0 },
    targets: ['volume failover', 'repair undone'],
    hasRedisClients: false,
    tellers: 0,
    hasVolume: true,
  },
  {
    name: 'quarantine',
    about: 'A peer fails its instances, damages data or flaps; or a bad release, restarts or partitions look like it.',
    peers: { least: 3, most: 4 },
    nemesis: { weights: {}, pauseMs: 0 },
    targets: ['peer quarantined'],
    hasRedisClients: false,
    tellers: 0,
    hasSuspect: true,
  },
];

/** Finds a scenario by its name, or by the name that it had in version 0.1. */
export function scenarioNamed(name: string): Scenario | undefined {
  const current = name === 'milestones' ? 'failpoints' : name;
  return scenarios.find((one) => one.name === current);
}
