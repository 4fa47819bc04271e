import type { Context } from 'hono';
import type { Result } from '../../../foundation/base/index.ts';
import type { System } from '../../../foundation/component/index.ts';
import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import type { Permission } from '../../../redis/gateway/index.ts';
import type { Store } from '../../../sdk/client/index.ts';
import type { RepositoryService } from '../backupRounds/index.ts';
import type { BackupStatus } from '../backups/index.ts';
import type { LeaveOutcome } from '../core/leaveOutcome.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { HostedData } from '../data/index.ts';
import type { DiskSurvey } from '../disk/index.ts';
import type { HealthService } from '../health/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { LongOperations } from '../longOperations/index.ts';
import type { AppLoops, AppStores, LoopAdmin } from '../loops/index.ts';
import type { MachineUpdates } from '../machines/index.ts';
import type { Maintenance } from '../maintenance/index.ts';
import type { Monitor } from '../monitor/index.ts';
import type { NetworkService } from '../network/index.ts';
import type { SystemPolicy } from '../records/index.ts';
import type { PeerSecurity } from '../security/index.ts';
import type { Sources } from '../sources/index.ts';
import type { CachedReport } from '../status/index.ts';
import type { UpdateLoop } from '../updates/index.ts';
import type { HostedStreams } from '../video/index.ts';
import type { Parameter } from './parameters.ts';

/** The parts of a running peer that operations use. */
export interface PeerServices {
  readonly root: Root;
  readonly system: System;
  readonly store: Store<string, unknown>;
  readonly status: CachedReport;
  readonly policy: SystemPolicy;
  readonly loops: LoopAdmin;
  readonly appStores: AppStores;
  readonly appLoops: AppLoops;
  readonly apps: HostedApps;
  readonly data: HostedData;
  readonly longOperations: LongOperations;
  readonly updateLoop: UpdateLoop;
  readonly sources: Sources;
  readonly streams: HostedStreams;
  readonly backups: BackupStatus;
  readonly repository: RepositoryService;
  readonly seal: SecretSeal;
  readonly disk: DiskSurvey;
  readonly health: HealthService;
  readonly maintenance: Maintenance;
  readonly machine: MachineUpdates;
  readonly monitor: Monitor;
  readonly network: NetworkService;
  readonly fetch: PeerFetch;
  /** Missing in a system without TLS and passwords. */
  readonly security: PeerSecurity | undefined;
  /** Returns an empty text until the peer has joined a system. */
  systemId(): string;
  /** Whether `Peer.start` has resolved. Until then a signal ends the process without a graceful stop. */
  isStarted(): boolean;
  /** Whether the system has no TLS, and has run an application. */
  hasPeerKey(): boolean;
  leave(): Promise<LeaveOutcome>;
}

/** A row of the table of operations. Routes, permissions, the audit trail and docs/reference/http.md derive from it. */
export interface Operation<Input = unknown> {
  /** `METHOD /path`. A segment such as `:name` is a path parameter. */
  readonly route: `${'GET' | 'POST' | 'PUT' | 'DELETE'} /${string}`;
  /** The lowest role that may use it. `open`: no login is needed. */
  readonly role: Permission['role'] | 'open';
  /** The keys that the user needs access to: all, or those that the query parameter with this name selects. */
  readonly keys?: 'all' | 'key' | 'prefix';
  /**
   * Missing: tokens are refused. `app`: a token needs the application in the path parameter `name`. `filtered`: `run`
   * shows a token nothing of other applications.
   */
  readonly forTokens?: 'app' | 'filtered';
  /**
   * Completes "User ann asked to" in the audit trail. Each audited operation has one, such as
   * `restart [the service {service} of ]{name}`. `{x}` is a path or query parameter, which must hold no key or secret. A
   * part in brackets is left out if its parameter is missing. A flag has no text.
   */
  readonly action?: string;
  /** The query parameters that the audit trail shows. They must hold no keys or secrets. */
  readonly auditedInput?: readonly string[];
  /** In a system without passwords the request must have the deploy key. */
  readonly needsDeployKey?: true;
  /** Keeps a request other than GET out of the audit trail. */
  readonly isUnaudited?: true;
  /** The audit trail only counts its repetitions. */
  readonly auditKind?: 'connection';
  /** Puts a request that only reads into the audit trail, unless it has the login of a peer, which scheduled backups use too. */
  readonly isAuditedRead?: true;
  /** With `at=PEER` that peer answers this request. */
  readonly isForwardable?: true;
  /** This POST does not change the status report, so the cached one stays. */
  readonly keepsStatus?: true;
  /** The request may end the login of its user, who still gets the response. */
  readonly mayEndLogin?: true;
  /** The query parameters. They are checked before `run`. */
  readonly input?: { readonly [Name in keyof Input]: Parameter<Input[Name]> };
  /** A larger body gets status 413. */
  readonly bodyBytesMax?: number;
  /** Markdown for docs/reference/http.md; empty for the files that the page loads. */
  readonly summary: string;
  run(peer: PeerServices, input: Input, context: Context): Response | Promise<Response>;
}

/** Infers the type of the handler's input from the parameters. */
export function operation<Input>(row: Operation<Input>): Operation {
  return row;
}

/** Returns a response with one or more lines of text. */
export function reply(text: string, status = 200): Response {
  return new Response(`${text}\n`, { status, headers: { 'content-type': 'text/plain; charset=UTF-8' } });
}

/** Returns the value as JSON, or the sentence "`problem`: reason." with an error status. */
export function jsonOr(problem: string, result: Result<unknown, string>, status = 503): Response {
  return result.ok ? Response.json(result.value) : reply(`${problem}: ${result.error}.`, status);
}

/** Returns server-sent events. Without these headers proxies such as nginx would buffer them. */
export function eventStream(events: ReadableStream<Uint8Array>): Response {
  const headers = { 'content-type': 'text/event-stream', 'cache-control': 'no-cache', 'x-accel-buffering': 'no' };
  return new Response(events, { headers });
}

/** Returns the value of `:name` in the route. */
export function nameOf({ req }: Context): string {
  return req.param('name')!;
}
