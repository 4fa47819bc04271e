import type { AuthUser } from './basicAuth.ts';
import type { Container, PublicPort } from './container.ts';
import type { LocalPort } from './localPorts.ts';
import type { PostgresOptions } from './postgresOptions.ts';
import type { Replacement, StoreLogin } from './replacement.ts';
import type { RequestLimits } from './requestLimits.ts';

/** How many instances a service may have. */
export interface Count {
  readonly min: number;
  readonly max: number;
}

/** An address of a service whose path or port is not that of its `domains`. */
export interface ExtraAddress {
  readonly domain: string;
  readonly path: string;
  /** In the container; missing: the port of the service. */
  readonly port?: number | undefined;
}

/**
 * A part of an application, as records and HTTP have it. All kinds share these fields, and `specOf` interprets them.
 * A newer version may have added fields, so a changed service is a copy of the stored one.
 */
export interface StoredService extends RequestLimits {
  readonly name: string;
  /** `store`: keys or a database for the other services. It has no instances. */
  readonly kind: 'program' | 'files' | 'store';
  /** The database of a store; missing: keys in the system's own store. */
  readonly engine?: 'postgres' | undefined;
  readonly postgres?: PostgresOptions | undefined;
  /** The path in the release of a folder that outlives the one instance of a program. `.` for volumes. */
  readonly keep?: string | undefined;
  /** The most that the files in its volume may take. */
  readonly keepLimitBytes?: number | undefined;
  /** For a process that keeps several folders. `keep` is among `paths`. `former`: the single one that it kept before. */
  readonly keepList?: { readonly paths: readonly string[]; readonly former?: string | undefined } | undefined;
  /** The service after which that folder is named; missing: this one. Services with one keeper run on one peer. */
  readonly keeper?: string | undefined;
  /** It runs an image instead of `command`. For a database: the container of each of its servers. */
  readonly container?: Container | undefined;
  /** The `VOLUME` paths of its image that stay in the writable layer of each instance. */
  readonly temporaryPaths?: readonly string[] | undefined;
  /** Only in the plan of a client. */
  readonly replacement?: Replacement | undefined;
  /** Only in the plan of a client: it becomes a managed database if its image passes a trial. */
  readonly mayBeDatabase?: true | undefined;
  /** Only for a store that has replaced a container. */
  readonly login?: StoreLogin | undefined;
  /** The earlier release whose instance keeps running, because nothing of this service has changed since. */
  readonly unchangedSince?: number | undefined;
  /** The earlier release whose written layer its one container continues, because only its addresses may have changed. */
  readonly layerSince?: number | undefined;
  /** Further host names under which containers reach it. */
  readonly aliases?: readonly string[] | undefined;
  /** The protocol at its port; missing: HTTP. */
  readonly protocol?: 'tcp' | undefined;
  readonly publicPorts?: readonly PublicPort[] | undefined;
  /** Run by a shell in the folder of the release. */
  readonly command: string;
  /** The folder whose files are served. */
  readonly folder: string;
  /** Requests whose path begins with it go to this service. Empty: no client outside of the application reaches it. */
  readonly path: string;
  /** Host names besides that of the application. */
  readonly domains: readonly string[];
  /** In a rehearsal: the domains of the original, under which its checks and requests arrive. */
  readonly formerDomains?: readonly string[] | undefined;
  /** Only beside `domains`. */
  readonly extraAddresses?: readonly ExtraAddress[] | undefined;
  /** Clients must log in as one of these. */
  readonly basicAuth?: readonly AuthUser[] | undefined;
  /** Clients may send their password without TLS. */
  readonly allowsPlainHttp?: true | undefined;
  /** The ingress does not compress its responses. */
  readonly isUncompressed?: true | undefined;
  readonly instances: Count;
  /** The latency goal for autoscaling: the 99th percentile of its responses; 0 if there is none. */
  readonly goalMs: number;
  /** Autoscaling by the sum of these keys in its first store: one instance for each `perInstance`. */
  readonly backlog?: { readonly keys: readonly string[]; readonly perInstance: number } | undefined;
  /** The path of the health check. An instance is ready when it responds there with a status below 500. */
  readonly check: string;
  /** The file names `check`, so a status from 400 on fails a new release. */
  readonly isCheckExplicit?: true | undefined;
  /** Its Compose file says `restart: "no"`. */
  readonly hasNoRestart?: true | undefined;
  /** Services whose addresses it gets. */
  readonly uses: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Names of secrets that it gets as environment variables. */
  readonly secrets: readonly string[];
  /** With it, the values of `environment` are templates. It names the further secrets that they may use. */
  readonly references?: readonly string[] | undefined;
  readonly memoryBytes: number;
  /** The grace period of a graceful shutdown: the time between SIGTERM and SIGKILL. */
  readonly stopMs: number;
  /** Time for an instance to become ready; missing: the default. */
  readonly startMs?: number | undefined;
  readonly isolation: 'any' | 'none';
  /** The local ports that a process may use besides its own services. Read it with `localPortsOf`. */
  readonly localPorts?: readonly LocalPort[] | undefined;
  /** The file for paths that do not exist, of a service with files; empty: 404. */
  readonly fallback: string;
}

/** Returns the name of the kept folder of a service within its application. */
export function keeperOf({ name, keeper = name }: StoredService): string {
  return keeper;
}

/** Returns the paths of the kept folders of a process. */
export function keptPathsOf({ keep, keepList }: Pick<StoredService, 'keep' | 'keepList'>): readonly string[] {
  return keepList?.paths ?? (keep === undefined ? [] : [keep]);
}

/** The UDP ports are stored in the container, where earlier versions refuse them. They would take others for TCP. */
export function publicPortsOf({ publicPorts = [], container }: StoredService): readonly PublicPort[] {
  const ofUdp = container?.udpPorts?.flatMap(({ published, target }): PublicPort[] =>
    published === undefined ? [] : [{ published, target, protocol: 'udp' }],
  );

  return [...publicPorts, ...(ofUdp ?? [])];
}

/** Returns `53` or `53/udp`. */
export function nameOfPort({ published, protocol }: PublicPort): string {
  return protocol === undefined ? String(published) : `${published}/${protocol}`;
}
