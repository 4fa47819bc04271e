import { defaultSettings, type Settings } from '../../src/management/autopilot/index.ts';
import type { PeerLoad } from '../../src/management/autopilot/peerLoads.ts';
import type { CellSnapshot, Memory, PeerSnapshot, Snapshot } from '../../src/management/autopilot/snapshot.ts';

const calm: Memory = {
  highTicks: 3,
  busyCells: new Set(),
  avoidedUntilMs: new Map(),
  returnsUntilMs: new Map(),
  restrictions: [],
  movedMs: Number.NEGATIVE_INFINITY,
  copiedBytes: 0,
  band: 1,
  isInherited: false,
  held: new Set(),
  demoted: new Set(),
  isRelieving: false,
  lostPeers: 0,
  loadCells: 0,
};

const idle: PeerLoad = {
  slow: 0,
  fast: 0,
  speed: 1,
  cores: 2,
  diskUsed: 0.1,
  diskFreeBytes: 2 ** 40,
  copies: 1,
  leads: 0,
  syncMs: 1,
};

/** A peer with that load, as a share of a core, on a machine of its own. */
export function seenPeer(id: string, load: number | Partial<PeerLoad>, more: Partial<PeerSnapshot> = {}): PeerSnapshot {
  const given = typeof load === 'number' ? { slow: load, fast: load } : load;
  const past = {
    awayAgoMs: Number.POSITIVE_INFINITY,
    slowAgoMs: Number.POSITIVE_INFINITY,
    unsteadyForMs: 0,
    fullForMs: 0,
  };
  return { id, zone: '', host: id, isAlive: true, load: { ...idle, ...given }, ...past, ...more };
}

/** A cell that the first peer leads, with that load on it. */
export function seenCell(cell: string, members: string, load: number, more: Partial<CellSnapshot> = {}): CellSnapshot {
  const about = {
    cell,
    from: cell,
    to: `${cell}~`,
    members: [...members],
    current: [...members],
    isLedHere: true,
    isSound: true,
  };
  const measured = { slow: load, fast: load, commandsPerSecond: 100, leadShare: 1, dayMax: load, knownMs: 3_600_000 };
  return { ...about, bytes: 2 ** 20, isCounted: true, restedMs: 3_600_000, load: measured, below: undefined, ...more };
}

/** Builds the snapshot of the first peer. */
export function seen(
  peers: readonly PeerSnapshot[],
  cells: readonly CellSnapshot[],
  more: { readonly memory?: Partial<Memory>; readonly settings?: Partial<Settings> } & Partial<
    Pick<Snapshot, 'manager' | 'ports'>
  > = {},
): Snapshot {
  const [self] = peers;
  return {
    nowMs: 10_000_000,
    wallMs: 0,
    self: self!,
    own: self!.load!,
    peers,
    cells,
    allCells: cells.length,
    settings: { ...defaultSettings, ...more.settings },
    memory: { ...calm, ...more.memory },
    manager: more.manager,
    ports: more.ports ?? { wrongLogins: new Map(), admitted: new Map() },
  };
}
