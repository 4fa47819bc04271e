import type { PeerId } from '../../../foundation/membership/index.ts';
import { relieved } from '../diskRelief.ts';
import { ticksMin } from '../limits.ts';
import { decide, type Loop, type Proposal, restraintOf } from '../loop.ts';
import { balanceOf } from '../loops/balance.ts';
import { loops } from '../loops/index.ts';
import { nameOfAction } from '../loops/rules.ts';
import { PeerHistory } from '../peerHistory.ts';
import type { Settings } from '../policy/settings.ts';
import type { CellSnapshot, Memory, PeerSnapshot, Snapshot } from '../snapshot.ts';
import type { CellMinute, Minute } from './minute.ts';

/** An action that a loop would have taken. */
export interface Replayed {
  readonly atMs: number;
  readonly peer: PeerId;
  readonly loop: Loop['name'];
  readonly axis: Loop['axis'];
  readonly isAdvice: boolean;
  readonly proposal: Omit<Proposal, 'gain'>;
}

/** The same proposal is not repeated for this long, because its action would have been taken. */
const sameMs = 3_600_000;

/**
 * Replays the loops with other settings on the stored measurements, minute by minute. The loads stay as they were, as
 * if no action had been taken.
 */
export function replay(minutes: readonly Minute[], settings: Settings, replicas: number): readonly Replayed[] {
  const found: Replayed[] = [];
  const lastMs = new Map<string, number>();
  const memories = new Map<PeerId, { highTicks: number; isRelieving: boolean }>();
  const history = new PeerHistory();

  for (const round of roundsOf(minutes)) {
    const present = round.map(({ peer, zone, host, load }) => ({ id: peer, zone, host, isAlive: true, load }));
    const peers = history.observe(present, settings.diskMax, round[0]!.atMs);
    for (const minute of round) {
      const memory = memories.get(minute.peer) ?? { highTicks: 0, isRelieving: false };
      memories.set(minute.peer, memory);
      const snapshot = snapshotOf(minute, round, peers, settings, replicas, memory);
      for (const loop of loops) {
        const restraint = restraintOf(loop, snapshot);
        const { proposal } = restraint?.reason === 'off' ? { proposal: undefined } : decide(loop, snapshot);
        const name = proposal === undefined ? '' : nameOfAction(proposal.action);
        if (proposal === undefined || minute.atMs - (lastMs.get(name) ?? 0) < sameMs) continue;

        lastMs.set(name, minute.atMs);
        const { name: loopName, axis } = loop;
        const isAdvice = restraint !== undefined;
        found.push({ atMs: minute.atMs, peer: minute.peer, loop: loopName, axis, isAdvice, proposal });
      }
    }
  }

  return found;
}

/** The minutes of all peers that were measured at about the same time. */
function roundsOf(minutes: readonly Minute[]): readonly (readonly Minute[])[] {
  const rounds = new Map<number, Minute[]>();
  for (const minute of minutes) {
    const at = Math.floor(minute.atMs / 60_000);
    rounds.set(at, [...(rounds.get(at) ?? []), minute]);
  }
  return [...rounds].sort(([a], [b]) => a - b).map(([, round]) => round);
}

function snapshotOf(
  minute: Minute,
  round: readonly Minute[],
  peers: readonly PeerSnapshot[],
  settings: Settings,
  replicas: number,
  before: { highTicks: number; isRelieving: boolean },
): Snapshot {
  const self = peers.find(({ id }) => id === minute.peer)!;
  before.isRelieving = relieved(before.isRelieving, minute.load.diskUsed);

  const all = round.flatMap(({ peer, cells }) => cells.map((cell) => ({ cell, leader: peer })));
  const here = all.filter(({ cell }) => cell.members.includes(minute.peer));
  const cells = here.map(({ cell, leader }) => cellOf(cell, leader === minute.peer));
  const isFirst = [...round].sort((a, b) => (a.peer < b.peer ? -1 : 1))[0] === minute;
  const manager = isFirst ? { replicas, returns: new Map(), bands: new Map() } : undefined;
  const ports = { wrongLogins: new Map(), admitted: new Map() };
  const rest = {
    nowMs: minute.atMs,
    wallMs: minute.atMs,
    self,
    own: minute.load,
    peers,
    cells,
    allCells: all.length,
    settings,
    manager,
    ports,
  };
  const balance = balanceOf({ ...rest, memory: memoryOf(0, before.isRelieving) });

  // A minute has several ticks.
  before.highTicks = balance.isHigh || balance.isPulled ? before.highTicks + ticksMin : 0;
  return { ...rest, memory: memoryOf(before.highTicks, before.isRelieving) };
}

function cellOf({ cell, from, members, bytes, restedMs, load, below }: CellMinute, isLedHere: boolean): CellSnapshot {
  const about = {
    cell,
    from,
    to: undefined,
    members,
    bytes,
    restedMs,
    below,
    isLedHere,
    isSound: true,
    isCounted: true,
  };
  // A follower has only the work of the writes.
  const followed = { ...load, slow: load.slow * (1 - load.leadShare), fast: load.fast * (1 - load.leadShare) };
  return { ...about, current: isLedHere ? members : [], load: isLedHere ? load : followed };
}

function memoryOf(highTicks: number, isRelieving: boolean): Memory {
  return {
    highTicks,
    isRelieving,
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
    lostPeers: 0,
    loadCells: 0,
  };
}
