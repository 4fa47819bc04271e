import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { Database, PostgresBuild } from '../../../hosting/index.ts';
import type { Print, ProcessGroup } from '../../machine/index.ts';

/** One program in a container of its own. */
export interface ImageRun {
  /**
   * `creation` and `server` start as the service does, through the entry point, and the first one has the init scripts.
   * The others run as the owner of the data. A `backup` has no mounts of the service, and creates only plain files.
   */
  readonly kind: 'creation' | 'server' | 'tool' | 'backup';
  readonly words: readonly string[];
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly input?: Readable | undefined;
  readonly folders: readonly { readonly source: string; readonly target: string; readonly isReadOnly?: true }[];
  /** A Unix socket in the container at which the runner listens. */
  readonly socket?: { readonly target: string; accept(client: Socket): void } | undefined;
  /** Otherwise it has only its own loopback. */
  readonly reachesOutside?: boolean;
}

/** The image of a database, with the settings of its service. */
export interface ServerImage {
  /** Changes with anything for which a server must restart. */
  readonly key: string;
  /** Undefined before its trial. */
  readonly build: PostgresBuild | undefined;
  /** The owner of the data, as the machine sees it. */
  readonly uid: number;
  readonly variables: Readonly<Record<string, string>>;
  /** The values that no report may show. */
  readonly secretValues: readonly string[];
  /** The words after the entry point. */
  readonly command: readonly string[];
  /** The caller ends the group, also after its program has exited. */
  start(run: ImageRun, print: Print): Promise<ProcessGroup>;
}

export type ServedDatabase = Pick<Database, 'name' | 'major'>;

/** The images of databases. */
export interface ServerImages {
  open(database: ServedDatabase, signal: AbortSignal): Promise<ServerImage>;
  /** Whether the service has changed, and this machine is ready to start it that way. */
  hasSuccessor(database: ServedDatabase, image: ServerImage): boolean;
}
