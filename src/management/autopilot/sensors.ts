import type { PeerInfo, View } from '../../foundation/membership/index.ts';
import type { Clock, Meter } from '../../foundation/world/index.ts';
import { type CellDirectory, type CellHint, type CellReport, isReservedCell } from '../../store/cell/index.ts';
import { isDatabaseBorder } from '../../store/command/index.ts';
import { relieved } from './diskRelief.ts';
import { LoadHistory } from './loadHistory.ts';
import { balanceOf } from './loops/balance.ts';
import { PeerHistory, type PeerNow } from './peerHistory.ts';
import { type PeerLoad, PeerLoads } from './peerLoads.ts';
import type { Settings } from './policy/settings.ts';
import type { CellSnapshot, Memory, Snapshot } from './snapshot.ts';

/** The part of the loops' memory that the peer keeps. The sensors add the rest. */
export type Remembered = Omit<Memory, 'highTicks' | 'isRelieving' | 'lostPeers' | 'loadCells'> & {
  /** The first keys of cells that were split off because of load. */
  readonly loadBorders: ReadonlySet<string>;
};

/** Turns the measurements of a peer into the snapshot on which its loops decide. */
export class Sensors {
  readonly loadHistory = new LoadHistory();
  readonly loads = new PeerLoads();
  readonly history = new PeerHistory();
  readonly #clock: Clock;
  readonly #meter: Meter | undefined;
  readonly #cells: Pick<CellDirectory, 'hints' | 'cellBelow'>;
  readonly #records: () => number;
  #highTicks = 0;
  #isRelieving = false;

  /** `calls`: the commands that began at this peer so far. */
  constructor(
    clock: Clock,
    meter: Meter | undefined,
    cells: Pick<CellDirectory, 'hints' | 'cellBelow'>,
    calls: () => number,
  ) {
    this.#clock = clock;
    this.#meter = meter;
    this.#cells = cells;
    this.#records = calls;
  }

  /** Measures this peer since the last tick. Returns undefined if nothing can be measured here. */
  measure(replicas: readonly CellReport[]): PeerLoad | undefined {
    const measured = this.#meter?.read();
    if (measured === undefined) return undefined;

    const { busyMs, cores, diskBytes, diskUsedBytes, syncMs } = measured;
    this.loadHistory.add({ nowMs: this.#clock.monotonicMs(), busyMs, calls: this.#records(), replicas });

    const diskUsed = diskBytes === 0 ? 0 : diskUsedBytes / diskBytes;
    this.#isRelieving = relieved(this.#isRelieving, diskUsed);

    const users = replicas.filter((replica) => !isReservedCell(replica));
    const leads = users.filter(({ role }) => role === 'leader').length;
    const disk = { diskUsed, diskFreeBytes: diskBytes - diskUsedBytes, syncMs };
    return { ...this.loadHistory.own, speed: this.loadHistory.speed, cores, ...disk, copies: users.length, leads };
  }

  /** Returns the input of the loops. `own` is the load that `measure` returned. */
  snapshot(
    view: View,
    own: PeerLoad,
    replicas: readonly CellReport[],
    settings: Settings,
    remembered: Remembered,
    more: Pick<Snapshot, 'manager' | 'ports' | 'quarantine'>,
  ): Snapshot {
    const nowMs = this.#clock.monotonicMs();
    // This peer may be about to end, because it has left or the others call it dead.
    const peers = view.peers.filter(({ id, status }) => id === view.self || (status !== 'left' && status !== 'dead'));
    const present = peers.map((peer) => this.#peer(peer, peer.id === view.self ? own : undefined, peers.length));
    const seen = this.history.observe(present, settings.diskMax, nowMs);
    const users = replicas.filter((replica) => !isReservedCell(replica));
    const cells = users.map((replica) => this.#cell(replica, users));
    const { loadBorders, ...memory } = remembered;
    const loadCells = cells.filter(({ from, isLedHere }) => isLedHere && loadBorders.has(from)).length;
    const observed = {
      isRelieving: this.#isRelieving,
      lostPeers: this.history.countLost(view.peers, nowMs),
      loadCells,
    };
    const self = seen.find(({ id }) => id === view.self)!;
    const times = { nowMs, wallMs: this.#clock.wallMs() };
    const rest = { ...times, self, own, peers: seen, cells, allCells: this.#cells.hints.length, settings, ...more };
    const balance = balanceOf({ ...rest, memory: { ...memory, ...observed, highTicks: 0 } });
    this.#highTicks = balance.isHigh || balance.isPulled ? this.#highTicks + 1 : 0;
    return { ...rest, memory: { ...memory, ...observed, highTicks: this.#highTicks } };
  }

  /** Returns the known loads by the ids of their peers. `own` is the load that this peer published last. */
  loadsIn(view: View | undefined, own: PeerLoad | undefined): ReadonlyMap<string, PeerLoad> {
    const loads = new Map<string, PeerLoad>();
    for (const peer of view?.peers ?? []) {
      const { load } = this.#peer(peer, peer.id === view!.self ? own : undefined, view!.peers.length);
      if (load !== undefined) loads.set(peer.id, load);
    }
    return loads;
  }

  #peer({ id, zone, host, status }: PeerInfo, own: PeerLoad | undefined, peers: number): PeerNow {
    const load = own ?? this.loads.of(id, this.#clock.monotonicMs(), peers);
    return { id, zone, host, isAlive: status === 'alive', load };
  }

  #cell(replica: CellReport, replicas: readonly CellReport[]): CellSnapshot {
    const { cell, from, to, current, bytes, isCounted } = replica;
    const members = replica.members.map(({ id }) => id);
    return {
      cell,
      from,
      to,
      members,
      current,
      isLedHere: replica.role === 'leader',
      isSound: replica.repairs === '',
      bytes,
      isCounted,
      restedMs: this.#clock.monotonicMs() - replica.epochSinceMs,
      load: this.loadHistory.of(cell) ?? {
        slow: 0,
        fast: 0,
        commandsPerSecond: 0,
        leadShare: 1,
        dayMax: 0,
        knownMs: 0,
      },
      below: this.#below(replica, replicas),
    };
  }

  #below(upper: CellReport, replicas: readonly CellReport[]): CellSnapshot['below'] {
    const hint = this.#cells.cellBelow(upper.from);
    const lower = replicas.find(({ cell }) => cell === hint?.cell);
    if (hint === undefined || lower === undefined || !lower.isCounted) return undefined;
    if (isDatabaseBorder(upper.from)) return undefined;
    return isAlike(upper, hint) ? { cell: lower.cell, bytes: lower.bytes } : undefined;
  }
}

function isAlike(upper: CellReport, lower: CellHint): boolean {
  const members = new Set(upper.members.map(({ id }) => id));
  const isSame = lower.members.length === members.size && lower.members.every(({ id }) => members.has(id));
  return isSame && JSON.stringify(upper.degrees) === JSON.stringify(lower.degrees);
}
