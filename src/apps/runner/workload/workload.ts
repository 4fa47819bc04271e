import type { Socket } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import type { Places, Print, ProcessGroup, Terminal } from '../machine/index.ts';
import type { CheckRequest, OnCheck } from './healthCheck.ts';
import type { VolumeUser } from './storage.ts';
import type { ExecTask, WorkloadTask } from './task.ts';

export interface WorkloadStart {
  readonly kept: Places['kept'];
  readonly print: Print;
  /** Standard input; missing: it is empty. */
  readonly input?: Readable | undefined;
  /** Missing: it gets pipes. */
  readonly terminal?: Terminal | undefined;
  /** Further variables of a process. */
  readonly variables?: Readonly<Record<string, string>> | undefined;
}

export type WorkloadEntry = Pick<WorkloadStart, 'print' | 'input' | 'terminal'> & Pick<ExecTask, 'words' | 'user'>;

/** One start of a command or a container, with all that it needs prepared. */
export interface Workload {
  /** The folder of its release. */
  readonly release: string;
  /** The values that no report may show. */
  readonly secretValues: readonly string[];
  /** The ports of a container that others can reach. */
  readonly ports?: readonly number[];
  readonly udpPorts?: readonly number[];
  readonly speaksHttp?: boolean;
  /** Names the ports at which other machines reach a process directly. */
  readonly portWarning?: string | undefined;
  readonly container?: VolumeUser;
  /** Whether it is done if it exits with code 0. */
  readonly mayComplete?: boolean;
  /** The reason for its end, if its output would not show that. */
  readonly fault: string | undefined;
  start(start: WorkloadStart): ProcessGroup;
  /** Starts a further program with the files, variables and network of the started one. */
  enter(entry: WorkloadEntry): ProcessGroup;
  /** Connects to a port of a container, or else to the one port. Undefined if it refuses. `caller`: as in `PortOfService`. */
  connect(port?: number, caller?: string): Promise<Socket | undefined>;
  /** Returns the datagrams to and from a port of a container. They end with the container. */
  connectUdp?(port: number, caller?: string): Promise<Duplex | undefined>;
  /** Ends new connections that bypass the runner, and waits up to `patienceMs` for the end of the open ones. */
  withdraw?(patienceMs: number): Promise<void>;
  /** Reports each result. Resolves with the reason only if it fails to start or hangs. */
  runChecks(request: CheckRequest, onResult: OnCheck): Promise<string>;
  /** Frees what was prepared, after its processes have ended or if it never starts. */
  close(): void;
}

/** A way to run tasks: as processes of the machine, or as containers. */
export interface Driver<T extends WorkloadTask> {
  /** Prepares one start. The caller closes the workload. */
  prepare(task: T, init: WorkloadInit): Promise<Workload>;
}

/** The input of all drivers. */
export interface WorkloadInit {
  /** For its temporary files. */
  readonly folder: string;
  readonly release: string;
  /** The local addresses of the services that it uses, by their names. */
  readonly services: ReadonlyMap<string, string>;
}
