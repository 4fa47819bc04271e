/** An instance of a service, and the peer that is to run it. */
export interface Placement {
  /** Such as `web.3`. */
  readonly id: string;
  readonly service: string;
  readonly peer: string;
  readonly release: number;
  readonly restarts: number;
  /** The instance that ends when this one is ready, because its peer runs more than others; empty: none. */
  readonly instead: string;
}

/** A run of a command: a job, or the preparation of a release. */
export interface Run {
  /** Such as `nightly@2026-12-21T03:00Z` or `prepare@v7`. */
  readonly id: string;
  readonly release: number;
  readonly command: string;
  readonly peer: string;
  /** `begun` is written before the command starts, so it never starts twice. `lost`: its peer ended meanwhile. */
  readonly state: 'placed' | 'begun' | 'done' | 'failed' | 'lost';
  /** Drawn by the life of the peer that began it. */
  readonly life: string;
  readonly atMs: number;
  /** How it ended. */
  readonly problem: string;
  /** Later runs of its job that were left out because it had not ended; missing: none. */
  readonly skipped?: number;
}

/** What runs of an application, as its record has it. */
export interface AppPlacements {
  /** The number of the next instance. */
  readonly next: number;
  readonly instances: readonly Placement[];
  /** The last runs, the newest last. */
  readonly runs: readonly Run[];
  /** Jobs were considered up to this time. */
  readonly jobsUntilMs: number;
  /** The term of the manager that decided this. It never falls (HOST-1). */
  readonly term: number;
}

export const noPlacements: AppPlacements = { next: 1, instances: [], runs: [], jobsUntilMs: 0, term: 0 };

/** `preparing`: its files are unpacked. `ready`: it answers. `failing`: it ended and is started again. */
export type InstanceState = 'preparing' | 'starting' | 'ready' | 'failing' | 'stopping' | 'ended';

/** How an instance is kept apart from its peer and from others. */
export type Isolation = 'jail' | 'user' | 'none';

/** What a peer says of an instance, or of a run. */
export interface InstanceReport {
  readonly app: string;
  readonly id: string;
  readonly service: string;
  readonly release: number;
  readonly state: InstanceState;
  readonly sinceMs: number;
  readonly restarts: number;
  /** How it last ended, or why it could not start. */
  readonly problem: string;
  readonly isolation: Isolation;
}

/** A peer that is alive, with its report and its failure domains. */
export interface Host extends HostReport {
  readonly zone: string;
  readonly machine: string;
}

/** What an ingress has counted for the instances of a release on its peer, since its process began. */
export interface Traffic {
  readonly app: string;
  readonly service: string;
  readonly release: number;
  readonly requests: number;
  /** Answers with a status from 500 on, and missing ones. */
  readonly failures: number;
  /** Processor time of the instances. */
  readonly cpuMs: number;
  /** How long answers took (`latencyBuckets`), and those to requests that met an idle instance. */
  readonly latencies: readonly number[];
  readonly idleLatencies: readonly number[];
}

/** What a peer says of all that it runs. */
export interface HostReport {
  readonly peer: string;
  /** Drawn at each start of the peer. */
  readonly life: string;
  /** Where it serves applications: `host:port`. */
  readonly ingress: string;
  /** Where it takes requests from other peers. */
  readonly relay: string;
  /** It is about to stop, and its instances are to run elsewhere first. */
  readonly isLeaving: boolean;
  /** Memory that no instance has asked for, and whether its disk has room for a release. */
  readonly freeBytes: number;
  readonly hasRoom: boolean;
  readonly instances: readonly InstanceReport[];
  readonly traffic: readonly Traffic[];
  /** The files of the releases that it has installed in advance. */
  readonly installed?: readonly string[];
}

declare module '../records/index.ts' {
  interface RecordValues {
    placements: AppPlacements;
    hostReports: HostReport;
  }
}
