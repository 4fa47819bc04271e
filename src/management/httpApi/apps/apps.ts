import { isLoopback, splitAddress } from '../../../foundation/base/index.ts';
import { type Condition, findingOf } from '../health.ts';
import type { Finding } from '../overview.ts';
import type { StreamReport } from '../streams.ts';
import type { DataReport } from './appData.ts';

/** An application, as `/apps` shows it. */
export interface AppReport {
  readonly name: string;
  readonly isStopped: boolean;
  /** The requester and the time of each stop, and its reason unless that is `apps stop`. Missing from older peers. */
  readonly stops?: readonly {
    readonly by?: string | undefined;
    readonly atMs?: number | undefined;
    readonly reason?: string | undefined;
  }[];
  /** Missing while it is awake. */
  readonly sleep?: 'asleep' | 'waking' | undefined;
  /** Its problems, the most severe first. Missing before version 0.5.0. */
  readonly conditions?: readonly Condition[];
  /** The release that serves; 0 before the first one. */
  readonly release: number;
  readonly deployedAtMs: number;
  /** The last replacement of a release; missing before the first one. */
  readonly rollout?: {
    readonly to: number;
    readonly phase: 'preparing' | 'first' | 'judging' | 'replacing' | 'live' | 'back' | 'failing';
    /** Its `release` command has not succeeded, so none of its instances and jobs starts. */
    readonly isUnprepared?: boolean;
    /** The requester, if it is a rollback. */
    readonly rolledBackBy?: string | undefined;
    /** It is a restore of only the data: the same release was live before, and not by a rollback. */
    readonly isDataOnly?: true;
    /** The unfinished releases that it has replaced, and whose files it has. */
    readonly includes?: readonly number[] | undefined;
    readonly tookMs: number;
    /** Why it went back, or fails. */
    readonly reason: string;
    /** The live release that the system has taken back by this rollout. */
    readonly undone?: { readonly release: number; readonly reason: string };
    /** Sentences about its restore points, and about the data after its failure. */
    readonly notes?: readonly string[];
    /** Its release serves, and has not yet run for long enough without a restart. */
    readonly isUnproven?: true;
    /** How its release has crashed after it became live. */
    readonly crash?: string | undefined;
    /** It is that of an update, which reports its own result. */
    readonly isUpdate?: true;
    /** Nothing of it runs before its restore point is taken. */
    readonly awaitsPoint?: true;
    /** It has failed, and it is still open what happens to the data. */
    readonly isSettling?: true;
    /** After its failure: the point before it, unless the data is back there, and why the system has not restored that. */
    readonly choice?: {
      readonly point: string;
      readonly obstacle: string | undefined;
      /** The data is back at a later point, after the first steps of the release. */
      readonly isUndone?: true | undefined;
    };
    /** Why nothing of its release has run, such as the lack of a restore point. */
    readonly refusal?: string;
  };
  /** The parts that its protected restore points have lost. */
  readonly lostPoints?: readonly { readonly point: string; readonly part: string; readonly reason: string }[];
  /** By service: a failed release that it keeps running, because that may have changed its volume. */
  readonly ahead?: Readonly<Record<string, number>> | undefined;
  /** The live release crashes, or has broken a path. `migration`: why the release before may no longer fit the data. */
  readonly regression?: { readonly problem: string; readonly migration?: string | undefined };
  /** Releases to which it can go back, the newest last. */
  readonly releases: readonly {
    readonly number: number;
    readonly atMs: number;
    readonly wasLive: boolean;
    /** The release that was live when it was deployed. Missing from older peers. */
    readonly replaces?: number | undefined;
    readonly commit?: Commit | undefined;
    /** The secrets whose change has made it. */
    readonly changedSecrets?: readonly string[] | undefined;
    /** Its requester, and why it was made. Missing if an older peer has made it. */
    readonly by?: string | undefined;
    readonly cause?: ReleaseCause | undefined;
    /** Why its last rollout has failed, if it was never live. */
    readonly failure?: string | undefined;
  }[];
  /** The end of a preview, in milliseconds since 1970. */
  readonly expiresMs?: number | undefined;
  /** The application from whose backups it began, and whether it still waits for them. */
  readonly dataFrom?: string | undefined;
  readonly awaitsData?: true | undefined;
  readonly areJobsHeld?: true | undefined;
  /** It is the copy in a rehearsal of `dataFrom`, and goes with that. */
  readonly isRehearsal?: true | undefined;
  /** It is a copy whose programs reach only each other. */
  readonly isOffline?: true | undefined;
  /** The names that it has kept from version 0.7.0, until its next deployment. */
  readonly inheritedNames?: readonly string[] | undefined;
  readonly services: readonly {
    readonly name: string;
    readonly kind: 'program' | 'files' | 'store';
    /** The database of a store; missing: keys in the system's own store. */
    readonly engine?: 'postgres';
    /** The prefix of the keys of a Redis store. */
    readonly keyPrefix?: string;
    /** The local access of its processes besides their own services: ports, `link-local` or `all`. */
    readonly localPorts?: readonly (number | string)[];
    /** Its database or kept folder; missing without one, and until that exists. */
    readonly data?: DataReport;
    /** The digest of the image that it runs, and the peers that have it. */
    readonly image?: string;
    readonly imageOn?: readonly string[];
    /** Its image as the file names it, with the tag, or the path of its archive. Missing for a build. */
    readonly imageName?: string;
    /** The memory that its instances use together; missing while no peer reports any. */
    readonly memoryBytes?: number;
    /** An instance would not fit on the other machines after the loss of those with these peers. */
    readonly shortage?: {
      readonly peers: readonly string[];
      readonly lacks: 'memory' | 'disk';
      readonly bytes: number;
    };
    /** It has no instance, because no peer has this much memory. */
    readonly lackingBytes?: number;
    /** The names of its variables. */
    readonly variables?: readonly string[];
    /** It has a volume or a kept folder, or runs to its end, so it cannot be scaled. */
    readonly hasOneInstance?: true;
    /** Commands run in its image unless they name another service. */
    readonly isDefaultForRuns?: boolean;
    /** Its visitors need a password. */
    readonly hasBasicAuth?: true;
    /** It takes that password without TLS. */
    readonly allowsPlainHttp?: true;
    /** It belongs to a copy, and only `APP.localhost` leads to it. */
    readonly isPrivate?: true;
    /** Its container ends TLS itself. */
    readonly hasOwnTls?: true;
    /** An operator has paused it. */
    readonly isPaused?: true;
    /** Its container has completed. */
    readonly isDone?: boolean;
    /** How that container has failed, with `restart: "no"`. */
    readonly failure?: string | undefined;
    /** The ports that lead to it, for TCP unless they name a protocol, and the peers that cannot open each. */
    readonly publicPorts?: readonly {
      readonly port: number;
      readonly protocol?: 'udp';
      readonly blockedOn: readonly string[];
    }[];
    /** The path at which clients reach it; empty if they do not. */
    readonly path: string;
    readonly domains: readonly string[];
    /** Its addresses with another path, or with another port of its container. */
    readonly extraAddresses?: readonly {
      readonly domain: string;
      readonly path: string;
      readonly port?: number | undefined;
    }[];
    /** How many instances should run, and the range for that. */
    readonly wanted: number;
    readonly min: number;
    readonly max: number;
    /** The latency goal: the 99th percentile of its responses; 0 if there is none. */
    readonly goalMs: number;
    readonly requestsPerSecond: number;
    readonly failuresPerSecond: number;
    readonly latencyMs: number;
  }[];
  readonly jobs: readonly {
    readonly name: string;
    readonly schedule: string;
    /** When its last successful run began; missing if none is known. */
    readonly succeededAtMs?: number;
    /** The run that has not ended although later ones were due, and how many of those were left out. */
    readonly stuck?: { readonly id: string; readonly sinceMs: number; readonly skipped: number };
  }[];
  /** The last runs of commands, the newest last. */
  readonly runs: readonly {
    readonly id: string;
    readonly peer: string;
    readonly state: 'placed' | 'begun' | 'done' | 'failed' | 'lost';
    readonly atMs: number;
    readonly problem: string;
    /** It has `failed` because an operator has ended it. */
    readonly isCancelled?: true;
  }[];
  /** Names of the secrets that have a value. */
  readonly secrets: readonly string[];
  /** The addresses of its live release whose requests go to another application; missing: none. */
  readonly conflicts?: readonly { readonly address: string; readonly owner: string }[];
  /** The services whose files outside volumes are being copied from a peer. */
  readonly leavingLayers?: readonly {
    readonly service: string;
    readonly peer: string;
    readonly problem?: string | undefined;
    readonly hasFailed: boolean;
  }[];
  /** Where the peers serve applications: `host:port`. */
  readonly ingresses: readonly { readonly peer: string; readonly address: string }[];
  readonly instances: readonly {
    readonly peer: string;
    readonly id: string;
    readonly service: string;
    readonly release: number;
    readonly state: string;
    readonly sinceMs: number;
    readonly restarts: number;
    /** How long it ran before its last restart. */
    readonly lastRunMs?: number | undefined;
    /** It is ready, although it refuses its explicit health check or fails its implied one. */
    readonly checkWarning?: string;
    /** The TCP ports on which its container listens. */
    readonly ports?: readonly number[] | undefined;
    /** It fails its implied check, and gets requests for lack of a better instance. `silent`: it answers none. */
    readonly failedCheck?: 'answering' | 'silent';
    /** Its start has missed a deadline, and continues because it may be working on its data. */
    readonly isOverdue?: true;
    /** How it last ended, or why it does not start. */
    readonly problem: string;
    /** `jail`: it sees only its own files. `user`: files of the peer are closed to it. `none`: nothing keeps it apart. */
    readonly isolation: 'container' | 'jail' | 'user' | 'none';
    /** Names the ports at which other machines reach it directly, as a predicate. */
    readonly portWarning?: string;
  }[];
}

/** `secrets` and `domains`: it differs from an earlier release only in those. `copy`: of another application. */
export type ReleaseCause = 'deployment' | 'secrets' | 'domains' | 'update' | 'database-upgrade' | 'copy' | 'rollback';

/** The name of a variable, without its value. */
export interface VariableReport {
  readonly name: string;
  /**
   * `generated`: a secret with a random value. `file`: the file of the application has the value. `local`: the
   * deployment has read it from `localSource`, which overrides a secret. `unset`: the file reads it, and it has no value.
   */
  readonly source: 'secret' | 'generated' | 'file' | 'local' | 'unset';
  /** Such as `.env` or `the shell`. */
  readonly localSource?: string | undefined;
  /** The application has a secret with this name. */
  readonly hasSecret: boolean;
  readonly isUsed: boolean;
  /** The secret has changed since the live release, so the next one gets another value or none. */
  readonly isPending: boolean;
  /** The services and jobs that are known to get it. */
  readonly users: readonly string[];
}

/** The state of the git repository from which a release was deployed. */
export interface Commit {
  readonly hash: string;
  /** The folder had changes that were not committed. */
  readonly hasChanges?: true | undefined;
  /** The name of its author, and the first line of its message. Missing from older clients. */
  readonly author?: string | undefined;
  readonly subject?: string | undefined;
}

/** A domain that `deploy --domain` has given to a service. `port`: in its container; missing: as without the option. */
export interface GivenDomain {
  readonly service: string;
  readonly domain: string;
  /** Missing: the path of the service. */
  readonly path?: string | undefined;
  /** Without `path` and `hasOwnPort`, it is the port of the whole service. */
  readonly port?: number | undefined;
  readonly hasOwnPort?: true | undefined;
  /** The service had it from its file or the policy. If the file names domains, those take its place. */
  readonly isInherited?: true | undefined;
}

/** The choices of one deployment that hold for the next ones too. */
export interface Remembered {
  readonly domains?: readonly GivenDomain[] | undefined;
  /** The domain of the policy, from when the application got its name. */
  readonly baseDomain?: string | undefined;
  /** Paths of the host in its Compose file are volumes. */
  readonly hasPathsAsVolumes?: true | undefined;
  /** Its containers run without the rights on the host that its Compose file asks for. */
  readonly dropsPrivileges?: true | undefined;
  /** The labels of proxies and the variables of Coolify count. Missing if it began before version 0.6.0. */
  readonly followsHints?: true | undefined;
}

/** The facts from which a client plans the next release of an application, which need not exist. */
export interface AppSetup {
  /** The names of its secrets. */
  readonly secrets: readonly string[];
  /** Missing while the system has peers that would forget them. */
  readonly remembered?: Remembered | undefined;
  /** The domain of the policy. */
  readonly baseDomain?: string | undefined;
  /** A live service gets the requests under the name of the application. */
  readonly hasDefaultRoute?: boolean;
  /** The domains of its live release. Missing from older peers. */
  readonly liveDomains?: readonly GivenDomain[] | undefined;
  /** The names that the next deployment drops, unless it names them. */
  readonly inheritedNames?: readonly string[] | undefined;
  /** This peer takes secrets with a deployment. */
  readonly takesSecrets?: true;
  /** The kind of its live or last release; `none` without one. Missing from older peers. */
  readonly format?: 'compose' | 'other' | 'none';
  /** The names of the volumes in its releases. */
  readonly volumes?: readonly string[];
  /** Its live release has a static site. */
  readonly hasSite?: boolean;
  /** The variables that have a value from the shell or from a file in its live release. */
  readonly localVariables?: readonly { readonly name: string; readonly isOfEnvFile: boolean }[];
  /** All variables and secrets of its current release, by name. Missing from older peers. */
  readonly variables?: readonly VariableReport[];
}

/** A secret that was just set, and that `deploy` has read from the shell or from a file instead. */
export interface OverriddenSecret {
  readonly name: string;
  /** Such as `.env` or `the shell`. */
  readonly source: string;
  /** The new release has the value of the secret. */
  readonly isApplied: boolean;
}

/** The log of an instance or a run on a peer. It stays for some time after the end of that. */
export interface LogReport {
  /** Such as `web.3`, `nightly@2026-12-21T03:00Z` or `prepare@v7`. */
  readonly id: string;
  readonly bytes: number;
  /** When it was last written. */
  readonly atMs: number;
  /** The offset at which the requested last lines begin. */
  readonly from: number;
}

/** A domain, or a path on one, with its owner. */
export interface DomainReport {
  /** Such as `shop.example.org` or `shop.example.org/blog`. */
  readonly address: string;
  readonly owner: string;
  /** The application that gets its requests; missing: none. After a transfer it is the former owner for a while. */
  readonly servedBy?: string;
  /** No file or option names it, so the next deployment drops it. */
  readonly isInherited?: true;
  /** In the response to a transfer: the application that got its requests before. */
  readonly takenFrom?: string;
}

/** A certificate for the host name of an application. */
export interface CertificateReport {
  readonly domain: string;
  /** 0 if the domain has none yet. */
  readonly expiresMs: number;
  /** An operator renews it; otherwise the system does. */
  readonly isGiven: boolean;
  /** Why the last order failed, and when the next one is due. */
  readonly problem?: string;
  readonly retryAtMs?: number;
}

/** The parts of the URL of a service, other than the address at which an operator reaches it. */
export interface TunnelReport {
  /** `http`, `tcp`, `postgres` or `redis`. */
  readonly scheme: string;
  /** The port in a container. */
  readonly port?: number | undefined;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
}

/** A line of the response to a deployment or a command: its output, or its outcome. */
export type DeployLine =
  /** An empty text is a heartbeat. */
  | { readonly kind: 'text'; readonly text: string }
  /** Output of a command, which may be binary. `bytes`: in base64. */
  | { readonly kind: 'output'; readonly bytes: string; readonly isError: boolean }
  /** The command with this ID accepts input from now on, or the operation with this ID has begun. */
  | { readonly kind: 'begun'; readonly id: string; readonly hasTerminal?: true }
  | { readonly kind: 'release'; readonly release: number }
  | { readonly kind: 'stream'; readonly stream: StreamReport }
  | { readonly kind: 'exit'; readonly code: number }
  | { readonly kind: 'error'; readonly error: string };

export function isRollingOut({ rollout }: AppReport): boolean {
  return rollout !== undefined && !['live', 'back', 'failing'].includes(rollout.phase);
}

/** Returns words such as `stopped by user ann`. */
export function stoppedText({ stops = [], awaitsData }: AppReport): string {
  const causes = stops.flatMap(
    ({ by, reason }) => [by && `by ${by}`, reason && `because ${reason}`].filter(Boolean).join(', ') || [],
  );

  return ['stopped', [...causes, ...(awaitsData ? ['until it has its data'] : [])].join(', and ')].join(' ').trimEnd();
}

/** Returns the worst condition of an application, or else its state in a few words. */
export function stateOfApp(app: AppReport): Finding {
  const worst = app.conditions?.find(({ severity }) => severity !== 'info');
  if (worst !== undefined) return { severity: findingOf(worst).severity, text: worst.cause };

  if (app.isStopped) return { severity: 'warn', text: stoppedText(app) };
  if (isRollingOut(app)) return { severity: 'warn', text: `v${app.rollout!.to} is being rolled out` };
  if (app.sleep !== undefined) return { severity: 'good', text: app.sleep };

  return app.release === 0 ? { severity: 'warn', text: 'not deployed yet' } : { severity: 'good', text: 'running' };
}

/** The values of `TERM` that a command may get. */
export const terminalTypePattern: RegExp = /^[\w.+-]{1,64}$/;

/** The outcome of a change. */
export interface Changed {
  /** A new release, which begins to replace the other one. */
  readonly release?: number;
  /** A new release that waits, because the application is stopped. */
  readonly waitingRelease?: number;
  /** The operation that has begun. */
  readonly operation?: string;
  /** How many instances a service may have now. */
  readonly instances?: { readonly min: number; readonly max: number };
  /** The secrets that were just set and reach no service and no job. */
  readonly unused?: readonly string[];
  readonly overridden?: readonly OverriddenSecret[];
  /** The secrets that have other values in `release` than in the one before it, or only in one of them. */
  readonly changedSecrets?: readonly string[];
  /** After a rollback or a return: the secrets that the next deployment gets with newer values. */
  readonly newerSecrets?: readonly string[];
  /** After a rollback: the databases that keep another major version than the release names. */
  readonly keptVersions?: readonly { readonly service: string; readonly major: number }[];
  /** The application is removed, and can be brought back. */
  readonly isRestorable?: true;
  /** It has generated secrets, which stay like all others. */
  readonly hasKeptSecrets?: true;
  /** The removed application was a preview, so its data is being deleted too. */
  readonly wasPreview?: true;
  /** After a rollback: the secrets that keep their present values. `release` is then a copy of the earlier one. */
  readonly keptSecrets?: readonly string[];
  /** After a rollback: the services that keep a `basic_auth` which the earlier release lacked. */
  readonly keptPasswords?: readonly string[];
  /** The services that lose their `basic_auth` by a rollback at a peer of version 0.7.0 or earlier. */
  readonly opened?: readonly string[];
  /** The addresses and public ports that the application loses. */
  readonly dropped?: readonly string[];
}

/** An application that can be brought back. */
export interface RemovedAppReport {
  readonly name: string;
  /** Who has removed it, and when, in milliseconds since 1970. */
  readonly by: string;
  readonly atMs: number;
  /** The release that was live; 0 for none. */
  readonly release: number;
  /** It stays at least this long. The time runs only while it has no data. */
  readonly hoursLeft: number;
}

/** The life of a preview after its last deployment. */
export const previewSecondsMax: number = 366 * 86_400;

/** Both ends of a command with a terminal give up after this time without a word from the other. */
export const terminalSilenceMsMax = 30_000;

/** Names each address that leads to a port at which no ready container of the live release listens. */
export function deafAddressesOf({
  release,
  services,
  instances,
}: AppReport): readonly { service: string; text: string }[] {
  return services.flatMap(({ name, extraAddresses = [] }) => {
    const ready = instances.filter((one) => one.service === name && one.release === release && one.state === 'ready');
    const isDeaf = (port: number): boolean => ready.length > 0 && ready.every(({ ports }) => !ports?.includes(port));

    return extraAddresses.flatMap(({ domain, path, port }) =>
      port !== undefined && isDeaf(port)
        ? { service: name, text: `${domain}${path} leads to port ${port} of ${name}, at which nothing listens` }
        : [],
    );
  });
}

/** Whether a system orders certificates for new domains. `unset`: no operator has chosen. */
export type CertificateOrders = 'on' | 'off' | 'unset';

/** The directory of the default certificate authority. */
export const letsEncrypt = 'https://acme-v02.api.letsencrypt.org/directory';

export function hasPublicIngress({ ingresses }: AppReport): boolean {
  return ingresses.some(({ address }) => address !== '' && !isLoopback(splitAddress(address).host));
}
