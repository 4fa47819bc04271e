import type { ContainerSupport } from './containers/requirements.ts';
import type { Regression } from './rollout/pathWatch.ts';
import type { AppUse } from './sleep/sleepers.ts';

/** An instance of a service, and the peer that is to run it. */
export interface Placement {
  /** Such as `web.3`. */
  readonly id: string;
  readonly service: string;
  readonly peer: string;
  readonly release: number;
  readonly restarts: number;
  /** The instance that ends when this one is ready, because its peer is crowded, harmful or far from the data; empty: none. */
  readonly instead: string;
  /** Its container has completed, and does not run again, not even after the loss of its peer. */
  readonly isDone?: true;
  /** How that container has failed; missing after a success. */
  readonly failure?: string;
}

/** A run of a command: a job, or the preparation of a release. */
export interface Run {
  /** The service whose kept folder it uses. */
  readonly keeper?: string;
  /** Such as `nightly@2026-12-21T03:00Z` or `prepare@v7`. */
  readonly id: string;
  readonly release: number;
  readonly command: string;
  readonly peer: string;
  /** `begun` is written before the command starts, so it never starts twice. `lost`: its peer ended meanwhile. */
  readonly state: 'placed' | 'begun' | 'done' | 'failed' | 'lost';
  /** The boot id of the peer that began it. */
  readonly life: string;
  readonly atMs: number;
  /** How it ended. */
  readonly problem: string;
  /** Later runs of its job that were left out because it had not ended; missing: none. */
  readonly skipped?: number;
  /** The requester of a run outside the schedule. */
  readonly by?: string;
  /** An operator has requested its end. This becomes its problem. */
  readonly cancellation?: string;
}

/** The files that the only container of a service has written outside its volumes. */
export interface WrittenLayer {
  /** No other layer has ever had it. */
  readonly name: string;
  /** See `layerVersionOf`. */
  readonly version: string;
  /** The peer that has the files. */
  readonly peer: string;
  readonly transfer?: LayerTransfer;
}

export interface LayerTransfer {
  readonly to: string;
  readonly id: string;
  /** No instance is placed on the peer of the layer any more. */
  readonly isFinal?: true;
}

/** A transfer at its target. `copied`: all but the last changes. `taken`: everything, after the end of the container. */
export interface LayerReport {
  readonly name: string;
  readonly transfer: string;
  readonly state: 'copying' | 'copied' | 'taken' | 'failed';
  readonly problem?: string | undefined;
}

/** The instances and runs of an application, as its record has them. */
export interface AppPlacements {
  /** The number of the next instance. */
  readonly next: number;
  readonly instances: readonly Placement[];
  /** The last runs, the newest last. */
  readonly runs: readonly Run[];
  /** Jobs were considered up to this time. */
  readonly jobsUntilMs: number;
  /** By service: the most memory that one instance has lately used, with a margin. */
  readonly usedBytes?: Readonly<Record<string, number>> | undefined;
  /** The same for the first minute of an instance. */
  readonly startBytes?: AppPlacements['usedBytes'];
  /** By service. */
  readonly layers?: Readonly<Record<string, WrittenLayer>> | undefined;
  /** The term of the manager that decided this. It never falls (HOST-1). */
  readonly term: number;
}

export const noPlacements: AppPlacements = { next: 1, instances: [], runs: [], jobsUntilMs: 0, term: 0 };

/**
 * `preparing`: its files are unpacked. `ready`: it has passed its health check. `failing`: it ended and is restarted.
 */
export type InstanceState = 'preparing' | 'starting' | 'ready' | 'failing' | 'stopping' | 'ended';

/** Whether an instance that fails its implied check still responds to anything. */
export type FailedCheck = 'answering' | 'silent';

/** How an instance is kept apart from its peer and from others. */
export type Isolation = 'container' | 'jail' | 'user' | 'none';

/** The state of an instance or a run, as its peer reports it. */
export interface InstanceReport {
  readonly app: string;
  readonly id: string;
  readonly service: string;
  readonly release: number;
  readonly state: InstanceState;
  readonly sinceMs: number;
  readonly restarts: number;
  /** How long it ran before its last restart. */
  readonly lastRunMs?: number | undefined;
  /** It is ready, although it refuses its explicit health check or fails its implied one. */
  readonly checkWarning?: string;
  /** It fails its implied check, and gets requests for lack of a better instance. */
  readonly failedCheck?: FailedCheck;
  /** Its start has missed a deadline, and continues because it may be working on its data. */
  readonly isOverdue?: true;
  /** How it last ended, or why it could not start. */
  readonly problem: string;
  readonly isolation: Isolation;
  /** Names the ports at which other machines reach it directly, as a predicate. */
  readonly portWarning?: string;
  /** The TCP ports on which its container listens. */
  readonly ports?: readonly number[] | undefined;
  /** Its container has answered an HTTP request at the port for the ingress. */
  readonly speaksHttp?: true | undefined;
  /** Missing if it has none. */
  readonly udpPorts?: readonly number[] | undefined;
}

/** Whether an instance is ready by its own merit. */
export function isHealthy({ state, failedCheck }: InstanceReport): boolean {
  return state === 'ready' && failedCheck === undefined;
}

/** A peer that is alive, with its report and its failure domains. */
export interface Host extends HostReport {
  readonly zone: string;
  readonly machine: string;
  /** It gets only the roles that no other peer can take. */
  readonly isQuarantined?: boolean;
}

/** Stands for the release in the counters of requests that no instance has taken. */
export const noRelease = 0;

/** The counters of an ingress for the instances of a release on its peer, since its process started. */
export interface Traffic {
  readonly app: string;
  readonly service: string;
  readonly release: number;
  readonly requests: number;
  /** Responses with a status from 500 on, and missing ones. */
  readonly failures: number;
  /** Processor time of the instances. */
  readonly cpuMs: number;
  /** Histograms (`latencyBuckets`) of all responses, and of those from an instance that was idle. */
  readonly latencies: readonly number[];
  readonly idleLatencies: readonly number[];
}

/** The requests of clients to a service, at the ingress of one peer. */
export interface RequestCounts {
  readonly app: string;
  readonly service: string;
  /** The number of ended requests. It includes the failed ones, and the ones whose client gave up waiting. */
  readonly ended: number;
  readonly failed: number;
  readonly abandoned: number;
  /** The number of open requests that have waited longer than a long poll. */
  readonly stalled: number;
  /** The number of requests that this peer has refused, because their instance was saturated. */
  readonly shed?: number;
}

/** The memory that one instance uses. */
export interface InstanceMemory {
  readonly app: string;
  readonly service: string;
  readonly bytes: number;
  /** Its id, and the part that the kernel cannot take back. Missing in older versions, and until it was measured. */
  readonly id?: string;
  readonly ownBytes?: number | undefined;
}

/** The memory of a machine, or of the container in which its peer runs. Caches count as available. */
export interface MachineMemory {
  readonly totalBytes: number;
  readonly availableBytes: number;
}

/** The public IP addresses of a peer, in their canonical form. */
export interface ReportedAddresses {
  /** From `--public-address`. */
  readonly given: readonly string[];
  /** The public addresses of its interfaces at which its ingress listens. */
  readonly onInterfaces: readonly string[];
}

/** A peer's report about its instances. */
export interface HostReport {
  readonly peer: string;
  /** The boot id: a random value for each start of the peer. */
  readonly life: string;
  /** Where it serves applications: `host:port`. */
  readonly ingress: string;
  readonly publicAddresses?: ReportedAddresses | undefined;
  /** It has the option `--trusted-proxies`. Missing in older versions. */
  readonly trustsProxies?: boolean | undefined;
  /** Where it takes requests from other peers. */
  readonly relay: string;
  /** It is about to stop, and its instances are to run elsewhere first. */
  readonly isLeaving: boolean;
  /** Memory that no instance has reserved, and whether its disk has room for a release. */
  readonly freeBytes: number;
  readonly hasRoom: boolean;
  readonly instances: readonly InstanceReport[];
  readonly traffic: readonly Traffic[];
  readonly memory?: readonly InstanceMemory[] | undefined;
  readonly machineMemory?: MachineMemory | undefined;
  /** The files of the releases that it has installed in advance. */
  readonly installed?: readonly string[];
  /** Its copies of kept folders, by their names. */
  readonly folders?: Readonly<Record<string, 'primary' | 'current'>>;
  /** The names of its folders that do not follow an instance. */
  readonly pinned?: readonly string[] | undefined;
  readonly cannotMount?: boolean | undefined;
  /** Its self-test could not start an isolated process. */
  readonly cannotJail?: boolean | undefined;
  /** The names of the volumes whose primary it is. */
  readonly volumes?: readonly string[] | undefined;
  /** The same for databases. Missing in older versions. */
  readonly databases?: readonly string[] | undefined;
  readonly containers?: ContainerSupport;
  /** The images that it has, by `shortDigest`. */
  readonly images?: readonly string[];
  /** Those that can start at once. Missing from peers that do not prepare for a rollback. */
  readonly unpacked?: readonly string[];
  readonly regressions?: readonly Regression[];
  /** The public ports that it cannot open. */
  readonly blockedPorts?: readonly number[];
  /** By application, for those that may sleep. One with recent clients has no entry. */
  readonly appUse?: Readonly<Record<string, AppUse>> | undefined;
  /** For applications that await their migration: the names that its ingress has served by their first label. */
  readonly servedNames?: readonly { readonly app: string; readonly names: readonly string[] }[] | undefined;
  /** The written layers that it copies. Missing if it cannot keep or copy any. */
  readonly layers?: readonly LayerReport[] | undefined;
  /** It does not run as root. */
  readonly lacksRoot?: true | undefined;
}

declare module '../../store/records/index.ts' {
  interface RecordValues {
    placements: AppPlacements;
    hostReports: HostReport;
    hostStates: HostReport;
  }
}
