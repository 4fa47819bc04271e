import type { HandoverMessage } from '../../foundation/network/index.ts';
import type { SelfTestProblem } from '../../management/httpApi/index.ts';
import type {
  DataOrder,
  Endpoint,
  MachineData,
  Owner,
  RequestCounts,
  Route,
  RunnerOrder,
  RunnerReport,
  Sleeper,
  WantedImage,
} from '../hosting/index.ts';
import type { HostCertificate } from './ingress/index.ts';
import type { Job, JobOutcome } from './jobs.ts';
import type { LocalAddress, PathOrder, SocketNote, StreamRequest, TrustedPeers, VideoRoute } from './links/index.ts';
import type { TerminalRequest, TerminalSize } from './machine/index.ts';
import type { ClientTask, PackedRelease, PlacedTask } from './workload/index.ts';

/** The desired state of the runner. The peer sends all of it each time. */
export interface TaskOrder extends TrustedPeers {
  readonly kind: 'order';
  readonly tasks: readonly PlacedTask[];
  /** Releases that are installed, but not started. */
  readonly standby: readonly PackedRelease[];
  /** The containers of databases. One is missing while the peer fetches its files. */
  readonly servers?: readonly PlacedTask[];
  /** Missing until the peer has read them. */
  readonly routes?: readonly Route[];
  readonly recipients?: readonly Owner[] | undefined;
  readonly failingData?: readonly string[] | undefined;
  readonly endpoints?: readonly Endpoint[] | undefined;
  readonly images?: readonly WantedImage[];
  readonly layers?: RunnerOrder['layers'];
  readonly sleepers?: readonly Sleeper[] | undefined;
  /** The peer has lost the store. */
  readonly isCut?: boolean | undefined;
  readonly isLeaving?: boolean | undefined;
  readonly certificates: readonly HostCertificate[];
  /** The responses to ACME challenges, by token. */
  readonly challenges: Readonly<Record<string, string>>;
  /** The entries of `proxies` in the policy. */
  readonly proxies?: readonly string[];
  /** Missing while this peer has no video process. */
  readonly video?: VideoRoute | undefined;
}

/** The place at which the peer takes the connections of commands; missing: the ingress refuses them. */
export interface CommandRoute {
  readonly kind: 'commandRoute';
  readonly address?: LocalAddress | undefined;
}

/** The answer to `webhookLookup`: the secrets of the followed branches by application; missing: they cannot be read. */
export interface WebhookSecrets {
  readonly kind: 'webhookSecrets';
  readonly secrets?: readonly (readonly [string, string])[] | undefined;
}

/** `webhook`: one with a valid signature has arrived. */
export type WebhookMessage = { readonly kind: 'webhookLookup' } | { readonly kind: 'webhook'; readonly app: string };

/** A command that an operator runs once, beside the instances of an application. */
export interface CommandOrder {
  readonly kind: 'command';
  readonly task: ClientTask;
  /** Whether the client sends input. Otherwise standard input is empty. */
  readonly hasInput: boolean;
  readonly terminal?: TerminalRequest | undefined;
}

export interface TerminalResize extends TerminalSize {
  readonly kind: 'resize';
  readonly id: string;
}

/** The client of a command has received a chunk of output, or has left. In that case the command is stopped. */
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

/** The desired state of databases and kept folders. The runner replies with its `DataReport`. */
export interface DataMessage extends DataOrder {
  readonly kind: 'data';
  /** The secret from which all peers derive the passwords of databases and the tokens of links. */
  readonly key: string;
}

export interface DataReport {
  readonly kind: 'data';
  readonly data: MachineData;
}

/** All messages from a peer to its runner. */
export type PeerMessage =
  | TaskOrder
  | CommandRoute
  | WebhookSecrets
  | CommandOrder
  | Job
  | ClientEvent
  | CommandInput
  | TerminalResize
  | DataMessage
  | PathOrder
  | HandoverMessage<SocketNote>;

/** A piece of the output of a command. */
export interface Output {
  /** In base64. */
  readonly bytes: string;
  readonly isError: boolean;
}

/**
 * The output and the exit code of an operator's command. The next chunk follows when the client has received this one.
 */
export interface CommandReport {
  readonly kind: 'command';
  readonly id: string;
  readonly output?: Output;
  /** The command has read the last piece of input. */
  readonly hasRead?: true;
  /** Its exit code; missing while it runs. */
  readonly code?: number;
}

/** A line of progress of a `Job`, or its outcome. */
export interface JobReport {
  readonly kind: 'job';
  readonly id: string;
  readonly news: string | JobOutcome;
}

export interface StateReport extends RunnerReport {
  /** The address through which the video process reaches other peers; missing or empty until it is open. */
  readonly tunnel?: string;
  /** The part of the confinement of processes that is missing, as a predicate about the peer. */
  readonly confinementGap?: string | undefined;
  readonly selfTestFailures?: readonly SelfTestProblem[];
}

export type RunnerMessage =
  | ({ readonly kind: 'report' } & StateReport)
  | CommandReport
  | JobReport
  | DataReport
  | StreamRequest
  | WebhookMessage
  | { readonly kind: 'heartbeat'; readonly requests: readonly RequestCounts[] }
  | { readonly kind: 'fault'; readonly text: string };

/** The settings of a runner. They do not change while it runs. */
export interface RunnerSettings {
  readonly folder: string;
  /** The addresses at which it serves applications. */
  readonly ingress: readonly { readonly host: string; readonly port: number }[];
  /** Addresses and networks of proxies whose `X-Forwarded-*` headers are trusted. */
  readonly trustedProxies?: readonly string[];
  /** The host of the peer port. Older peers reach the runner there. */
  readonly relayHost: string;
  /** The folder with the keys of the peer; empty in a system without TLS. */
  readonly keys: string;
}
