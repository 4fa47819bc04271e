import type { ConnectionId, World } from '../../foundation/world/index.ts';
import type { Command } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import type { StoreUsers } from './access/storeSpace.ts';
import type { UserDirectory } from './access/userDirectory.ts';
import type { CellProbes } from './calls/cellProbes.ts';
import type { Client } from './client.ts';
import type { CommandEntry } from './commandEntry.ts';
import type { ClientPause } from './commands/client/clientPause.ts';
import type { Cursors } from './commands/cursors.ts';
import type { MemoryLimit } from './commands/server/memoryLimit.ts';
import type { Figures } from './figures.ts';
import type { LibraryDirectory } from './functions/libraryDirectory.ts';
import type { Monitors } from './inspection/monitors.ts';
import type { SlowLog } from './inspection/slowLog.ts';
import type { Broker } from './pubsub/broker.ts';
import type { KeyspaceEvents } from './pubsub/keyspaceEvents.ts';
import type { ScriptCache } from './scripts/scriptCache.ts';

/** The identity of this peer, as INFO shows it. */
export interface Identity {
  readonly name: string;
  readonly version: string;
  /** The address for clients: `host:port`. */
  readonly address: string;
  readonly platform: string;
  readonly processId: number;
  /** The resources of the process. Missing in the simulator. */
  readonly usage?: () => ProcessUsage;
}

interface ProcessUsage {
  readonly heapBytes: number;
  readonly residentBytes: number;
  /** The most that was ever resident. */
  readonly peakBytes: number;
  readonly machineBytes: number;
  readonly userSeconds: number;
  readonly systemSeconds: number;
}

/** The blocked clients of this peer, as INFO and CLIENT UNBLOCK see them. */
interface BlockedClientList {
  readonly ids: readonly ConnectionId[];
  readonly count: number;
  /** Unblocks a client before its timeout, with an error or an empty reply. Returns false if it is not blocked. */
  release(id: ConnectionId, error: string | undefined): boolean;
}

/** The services that commands can use besides their own client. */
export interface CommandContext {
  readonly world: World;
  readonly identity: Identity;
  /** Forty hex digits that differ for each peer and each start. */
  readonly runId: string;
  readonly figures: Figures;
  readonly clientsMax: number;
  readonly commands: ReadonlyMap<string, CommandEntry>;
  readonly cursors: Cursors;
  readonly broker: Broker;
  readonly keyspaceEvents: KeyspaceEvents;
  readonly memoryLimit: MemoryLimit;
  readonly slowLog: SlowLog;
  readonly monitors: Monitors;
  readonly pause: ClientPause;
  readonly scripts: ScriptCache;
  readonly libraries: LibraryDirectory;
  readonly cellProbes: CellProbes;
  readonly clientRegistry: ReadonlyMap<number, Client>;
  readonly blockedClients: BlockedClientList;
  /** Missing in a system without passwords. */
  readonly users?: UserDirectory | undefined;
  readonly stores?: StoreUsers | undefined;
  /** Empty until the peer has joined a system. */
  systemId(): string;
  /** The feature level of the system. */
  level(): number;
  /** Number of peers that this peer believes alive. */
  peersAlive(): number;
  askRecords(command: Command, then: (reply: Reply) => void): void;
  /** Whether a database other than 0 is known to have a cell. */
  hasDatabases(): boolean;
  disconnect(client: Client): void;
}
