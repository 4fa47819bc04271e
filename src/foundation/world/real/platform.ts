import { performance } from 'node:perf_hooks';
import { failure, type Result, success } from '../../base/index.ts';
import type { Scheduler } from '../../component/index.ts';
import type { PeerKey } from '../../security/index.ts';
import { type Address, durabilityOver, type Log, listenerOver, type Platform, transportOver } from '../index.ts';
import { dialled } from './address.ts';
import { realClock } from './clock.ts';
import { Folder } from './dataFolder/folder.ts';
import { lockSettled } from './dataFolder/folderLock.ts';
import { restrictModes } from './dataFolder/modes.ts';
import { realEntropy } from './entropy.ts';
import type { FileBudget } from './fileBudget.ts';
import { meterOf } from './meter.ts';
import { RealStorage } from './storage.ts';
import { TcpStreams } from './streams.ts';
import { TcpWire, type WireSecurity } from './tcpWire.ts';
import { BusyTracker } from './thread/busyTracker.ts';
import { realHeap } from './thread/heap.ts';
import { RealTimer } from './timer.ts';

/** The data folder of a peer, its name, and the addresses on which it listens. */
export interface PlatformOptions {
  /** The peer's data folder. */
  readonly data: string;
  /** The name of a new peer. An existing folder keeps its name. */
  readonly name: string;
  /** The address on which to listen for other peers. Port 0 selects a free port. */
  readonly listen: Address;
  /** The address on which to listen for clients. Without it, the peer accepts no clients. */
  readonly clients?: Address;
  readonly log: Log;
  /** The address at which other peers reach this one, if it is not `listen`. Port 0 stands for the port of `listen`. */
  readonly advertise?: Address | undefined;
  /** @internal How many connections each port may have. */
  readonly budget?: FileBudget | undefined;
  /** @internal How peers prove who they are. Missing in a system without TLS. */
  readonly security?: WireSecurity | undefined;
  /** @internal How peers without TLS tell each other from applications. */
  readonly peerKey?: PeerKey | undefined;
}

/** The real world for one peer: its folder, disk and sockets. */
export interface RealPlatform extends Platform {
  readonly folder: Folder;
  /** The address at which clients reach the peer; undefined if it accepts none. */
  readonly clientAddress: Address | undefined;
  /** The scheduler of the peer's component system. A turn handles the events of one round of the event loop. */
  readonly scheduler: Scheduler;
  /** @internal The peer port, which streams between peers use too. */
  readonly wire: TcpWire;
  /** @internal */
  readonly busyPeers: BusyTracker;
  /** Number of frames that were dropped because too many waited for their peer. */
  readonly framesDropped: number;
  /** Writes what was appended, then closes everything. Stop the peer first. */
  close(): Promise<void>;
}

function schedulerOf(busyPeers: BusyTracker): Scheduler {
  return {
    nowMs: () => performance.now(),
    wake: (run) => void setImmediate(() => busyPeers.runTurn(run)),
    after: (delayMs, run) => void setTimeout(run, delayMs).unref(),
  };
}

/** Opens the folder, the disk and the sockets of a peer. A failure says what happened and what to do. */
export async function openPlatform(options: PlatformOptions): Promise<Result<RealPlatform, string>> {
  const opened: (() => Promise<void> | void)[] = [];
  const close = async (): Promise<void> => {
    for (const end of opened.splice(0).reverse()) await end();
  };
  const fail = async (reason: string): Promise<Result<never, string>> => {
    await close();
    return failure(reason);
  };

  await lockSettled(options.data);
  const folder = Folder.open(options.data, options.name);
  if (!folder.ok) return fail(folder.error);
  opened.push(() => folder.value.close());
  const storage = await RealStorage.open(folder.value.path, Number.parseInt(folder.value.incarnation.slice(0, 8), 16));
  if (!storage.ok) return fail(storage.error);
  opened.push(() => storage.value.close());
  restrictModes(folder.value.path);
  folder.value.guard((reason) => storage.value.report({ kind: 'failed', reason }));
  const wire = await TcpWire.open(options.listen, options.log, options.security, options);
  if (!wire.ok) return fail(wire.error);
  opened.push(() => wire.value.close());
  const streams = await TcpStreams.open(
    options.clients,
    options.log,
    options.security?.credential,
    options.budget?.clients,
  );
  if (!streams.ok) return fail(streams.error);
  opened.push(() => streams.value.closeAll());
  const timer = new RealTimer();
  opened.push(() => timer.close());

  const { log } = options;
  const busyPeers = new BusyTracker(realClock);
  return success({
    identity: folder.value,
    folder: folder.value,
    address: wire.value.address,
    clientAddress: streams.value.address && dialled(streams.value.address, wire.value.address),
    world: { clock: realClock, timer, entropy: realEntropy(), storage: storage.value, log, busyPeers },
    transport: (protocols) => transportOver(wire.value, protocols),
    listener: listenerOver(streams.value),
    durability: durabilityOver(storage.value),
    scheduler: schedulerOf(busyPeers),
    busyPeers,
    wire: wire.value,
    meter: meterOf(options.data, storage.value),
    heap: realHeap,
    get framesDropped() {
      return wire.value.dropped;
    },
    close,
  });
}
