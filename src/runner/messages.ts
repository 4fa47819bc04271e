import type { Assignment, Route, RunnerReport } from '../hosting/index.ts';
import type { Admission } from '../security/index.ts';

/** An assignment with what only the peer knows: where the packed files are, and the values of its secrets. */
export interface Task extends Omit<Assignment, 'secrets'> {
  readonly archive: string;
  /** For a build: the folder in which it runs, and which it may change; otherwise empty. */
  readonly buildIn: string;
  readonly secrets: Readonly<Record<string, string>>;
  /** Addresses of stores, by the names of their services. */
  readonly stores: Readonly<Record<string, string>>;
}

/** What the peer tells the runner: all of it each time. */
export interface TaskOrder {
  readonly kind: 'order';
  readonly tasks: readonly Task[];
  /** Tasks whose releases are installed, but not started. */
  readonly standby: readonly Task[];
  /** Missing until the peer has read them. */
  readonly routes?: readonly Route[];
  readonly certificates: readonly HostCertificate[];
  /** What the authority for certificates is answered, by the names that it asks for. */
  readonly challenges: Readonly<Record<string, string>>;
  /** The peers that may send requests, and the id of their authority. Missing without TLS, and until they are known. */
  readonly admission?: Admission;
  readonly authority?: string;
}

/** A certificate for the host name of an application, and its key, as PEM. */
export interface HostCertificate {
  readonly domain: string;
  readonly certificate: string;
  readonly key: string;
}

/** A command that an operator runs once, beside the instances of an application. */
export interface CommandOrder {
  readonly kind: 'command';
  readonly task: Task;
  /** Whether the client sends input. Otherwise standard input is empty. */
  readonly hasInput: boolean;
}

/** The client of a command has taken a piece of its output, or has left: then the command ends. */
export interface ClientEvent {
  readonly kind: 'taken' | 'left';
  readonly id: string;
}

/** Input for a command. The next piece follows when the command has read this one. */
export interface CommandInput {
  readonly kind: 'input';
  readonly id: string;
  /** In base64; empty: the end of the input. */
  readonly bytes: string;
}

/** All messages from a peer to its runner. */
export type PeerMessage = TaskOrder | CommandOrder | ClientEvent | CommandInput;

/** A piece of the output of a command. */
export interface Output {
  /** In base64. */
  readonly bytes: string;
  readonly isError: boolean;
}

/** What a command of an operator prints, and how it ended. The next piece comes when the client has taken this one. */
export interface CommandReport {
  readonly kind: 'command';
  readonly id: string;
  readonly output?: Output;
  /** The command has read the last piece of input. */
  readonly hasRead?: true;
  /** Its exit code; missing while it runs. */
  readonly code?: number;
}

export type RunnerMessage = ({ readonly kind: 'report' } & RunnerReport) | CommandReport;

/** Settings of a runner, for its whole life. */
export interface RunnerSettings {
  readonly folder: string;
  /** Where it serves applications. */
  readonly ingress: readonly { readonly host: string; readonly port: number }[];
  /** Addresses and networks of proxies whose `X-Forwarded-*` headers are believed. */
  readonly trustedProxies?: readonly string[];
  /** Where it takes requests from other peers. */
  readonly relayHost: string;
  /** The folder with the keys of the peer; empty in a system without TLS. */
  readonly keys: string;
}
