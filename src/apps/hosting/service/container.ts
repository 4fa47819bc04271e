/** Where an image comes from. Paths are relative to the folder of the application. */
export type ImageSource =
  | { readonly kind: 'registry'; readonly reference: string }
  | { readonly kind: 'archive'; readonly format: 'oci-archive' | 'docker-archive'; readonly path: string }
  | {
      readonly kind: 'build';
      readonly context: string;
      /** The text of the Dockerfile. */
      readonly dockerfile: string;
      readonly args: Readonly<Record<string, Template>>;
      readonly target?: string | undefined;
      /** The `build.secrets` of a Compose file, by the ids of their mounts. */
      readonly secrets?: Readonly<Record<string, Template>> | undefined;
    };

/** A text in which `${NAME}` is replaced and `$$` is a dollar sign, if its service has `references`. */
export type Template = string;

/** An image that the peers have. A release never follows a tag that has moved. */
export interface PinnedImage {
  /** `sha256:` and the hash of its manifest. */
  readonly digest: string;
  /** The digest under which its registry has it. */
  readonly origin?: string | undefined;
  /** Such as `amd64`. */
  readonly architecture: string;
  /** The size of its packed layers. */
  readonly bytes: number;
  /** The TCP ports of `EXPOSE`, and the paths of `VOLUME`. */
  readonly ports: readonly number[];
  readonly volumes: readonly string[];
  /** Its application had a login for registries, and has none now. */
  readonly isPrivate?: true;
  /** An update has chosen it, so the file of its application may name an older one. */
  readonly isUpdated?: true;
  /** Only if a trial has shown that it can run a managed database. */
  readonly postgres?: PostgresBuild | undefined;
}

export interface PostgresBuild {
  readonly major: number;
  /** Names the libraries that sort text, with their versions. */
  readonly collations: string;
}

/** A file or a folder of the release. The hash of its content tells whether a new release changes it. */
export interface DeployedPath {
  readonly path: string;
  readonly hash: string;
}

/** `target` is an absolute path in the container. */
export type Mount = { readonly target: string } & (
  | {
      /** A subfolder of the kept folder. It follows the files of `deployed`, or else begins with those of the image. */
      readonly kind: 'volume';
      readonly name: string;
      readonly isReadOnly: boolean;
      readonly deployed?: DeployedPath | undefined;
      /** Only this file or folder within it is mounted. If `deployed` is a file, the volume has just that. */
      readonly part?: { readonly path: string; readonly isFile: boolean } | undefined;
      /** It begins empty. */
      readonly skipsImage?: true | undefined;
    }
  /** Each instance has its own copy. */
  | { readonly kind: 'deployed'; readonly deployed: DeployedPath; readonly isReadOnly: boolean }
  | { readonly kind: 'text'; readonly text: Template; readonly mode: number }
  | { readonly kind: 'tmpfs'; readonly options: readonly string[] }
);

/** A command that tells whether a container works. Missing fields are those of the image, or Docker's defaults. */
export interface ContainerCheck {
  /** `NONE`, `CMD` and the words of a command, or `CMD-SHELL` and a line. */
  readonly test?: readonly Template[] | undefined;
  readonly intervalMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly startPeriodMs?: number | undefined;
  readonly retries?: number | undefined;
}

export interface StartCondition {
  readonly service: string;
  readonly until: 'started' | 'healthy' | 'completed';
}

/** The settings of a service that runs an image. Missing ones are those of the image. */
export interface Container {
  readonly source: ImageSource;
  /** Such as `linux/amd64`; missing: that of the peer that gets the deployment. */
  readonly platform?: string | undefined;
  /** Set by that peer. */
  readonly image?: PinnedImage | undefined;
  readonly entrypoint?: readonly Template[] | undefined;
  readonly command?: readonly Template[] | undefined;
  /** The port for the requests of the ingress, and for services without a container. */
  readonly port?: number | undefined;
  /** It has certificates of its own. The ingress passes the TLS connections for its names to this port unread. */
  readonly tlsPort?: number | undefined;
  /** The UDP ports that its file names. Every peer opens the published ones. */
  readonly udpPorts?: readonly UdpPort[] | undefined;
  /** It reaches only the services of its application. */
  readonly isInternal?: true | undefined;
  /** The services with which it shares no network. It does not reach them, and they list it too. */
  readonly apartFrom?: readonly string[] | undefined;
  readonly mounts: readonly Mount[];
  readonly check?: ContainerCheck | undefined;
  readonly waitsFor?: readonly StartCondition[] | undefined;
  /** It is done when it exits with code 0, unless it has listened on a port. */
  readonly mayComplete?: true | undefined;
  /** It gets none of the variables that Selfman defines, as a Compose file expects. */
  readonly hasOnlyOwnVariables?: true | undefined;
  /** The memory of its service only guides the placement. */
  readonly hasNoMemoryLimit?: true | undefined;
  /** `USER[:GROUP]`, by names or numbers. */
  readonly user?: string | undefined;
  readonly extraGroups?: readonly string[] | undefined;
  readonly workingFolder?: string | undefined;
  readonly hostname?: string | undefined;
  /** Addresses by host names. */
  readonly extraHosts?: Readonly<Record<string, string>> | undefined;
  /** IP addresses. They replace the servers of the machine for names that are no services. */
  readonly nameServers?: readonly string[] | undefined;
  readonly searchDomains?: readonly string[] | undefined;
  /** Words for `options` in `resolv.conf`, such as `ndots:2`. */
  readonly resolverOptions?: readonly string[] | undefined;
  /** Such as `SIGQUIT`. */
  readonly stopSignal?: string | undefined;
  readonly cpus?: number | undefined;
  readonly processesMax?: number | undefined;
  readonly sharedMemoryBytes?: number | undefined;
  /** By names such as `nofile`. -1, or a value above the limit of the peer, means that limit. */
  readonly ulimits?: Readonly<Record<string, { readonly soft: number; readonly hard: number }>> | undefined;
  /** A part of `defaultCapabilities`; missing: all of them. */
  readonly capabilities?: readonly string[] | undefined;
  readonly isReadOnly?: true | undefined;
  readonly hasNoNewPrivileges?: true | undefined;
  /** A small init is its first process. */
  readonly hasInit?: true | undefined;
  /** Its standard input never ends. */
  readonly hasOpenInput?: true | undefined;
}

export interface UdpPort {
  readonly target: number;
  readonly published?: number | undefined;
}

/** A port that every peer opens. `target` is the port in a container, and missing for a process. */
export interface PublicPort {
  readonly published: number;
  readonly target?: number | undefined;
  /** Missing: TCP. */
  readonly protocol?: 'udp' | undefined;
}

/** Docker's defaults. They count only within the user namespace of a container. */
export const defaultCapabilities: readonly string[] = [
  ...['AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD'],
  ...['NET_BIND_SERVICE', 'NET_RAW', 'SETFCAP', 'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT'],
];

export const volumeNamePattern = /^\w[\w.-]{0,199}$/;

export function isApartFrom(container: Container | undefined, service: string | undefined): boolean {
  return service !== undefined && container?.apartFrom?.includes(service) === true;
}
