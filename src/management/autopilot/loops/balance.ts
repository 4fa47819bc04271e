import { bandLeast, bandShare, busyShare, calmMs, pullShare } from '../limits.ts';
import type { Load } from '../loadHistory.ts';
import type { PeerSnapshot, Snapshot } from '../snapshot.ts';

/** How the load of a peer compares with that of all others, in shares of a core. */
export interface Balance {
  readonly own: number;
  readonly mean: number;
  /** The peer gives load away. */
  readonly isHigh: boolean;
  /** Some peer has much less than the mean, so those above the mean give load away, too. */
  readonly isPulled: boolean;
}

/** Large peers do more work in the same share of a core, so they count more. */
export function balanceOf(snapshot: Snapshot): Balance {
  const own = loadOf(snapshot, snapshot.own);
  // A peer that has just returned gets no load yet, so it would distort the mean.
  const steady = snapshot.peers.filter(({ awayAgoMs }) => awayAgoMs >= calmMs);
  const known = steady.filter(({ id, load }) => load !== undefined && id !== snapshot.self.id);
  const weights = [speedOf(snapshot, snapshot.self), ...known.map((peer) => speedOf(snapshot, peer))];
  const loads = [own, ...known.map(({ load }) => loadOf(snapshot, load!))];
  const all = weights.reduce((sum, weight) => sum + weight, 0);
  const mean = loads.reduce((sum, load, i) => sum + load * weights[i]!, 0) / all;
  const isHigh = own > mean * (1 + bandShare * snapshot.memory.band) && own - mean > bandLeast;
  const isLow = (load: number): boolean => load < mean * (1 - pullShare);
  return { own, mean, isHigh, isPulled: own > mean && loads.some(isLow) };
}

/** Returns the fast average if this peer is nearly overloaded, otherwise the slow one. */
export function loadOf({ own }: Snapshot, load: Load): number {
  return own.fast > busyShare ? load.fast : load.slow;
}

/** The load of a peer after it has taken over a share that costs this much here. */
export function loadAfter(snapshot: Snapshot, target: PeerSnapshot, share: number): number {
  return loadOf(snapshot, target.load!) + (share * speedOf(snapshot, snapshot.self)) / speedOf(snapshot, target);
}

/** How much a move of load lowers the sum of the squares of the loads, in which high loads count most. */
export function gainOf(snapshot: Snapshot, target: PeerSnapshot, share: number): number {
  const own = loadOf(snapshot, snapshot.own);
  const other = loadOf(snapshot, target.load!);
  return own ** 2 + other ** 2 - (own - share) ** 2 - loadAfter(snapshot, target, share) ** 2;
}

/** The mean speed of the peers of a snapshot. */
const meanSpeeds = new WeakMap<readonly PeerSnapshot[], number>();

/** The work that a peer does in a millisecond. An idle one shows nothing, so it counts like the others. */
function speedOf({ peers }: Snapshot, { load }: PeerSnapshot): number {
  if (load !== undefined && load.speed > 0) return load.speed;
  const mean = meanSpeeds.get(peers) ?? meanSpeedOf(peers);
  meanSpeeds.set(peers, mean);
  return mean;
}

function meanSpeedOf(peers: readonly PeerSnapshot[]): number {
  const known = peers.flatMap((peer) => (peer.load !== undefined && peer.load.speed > 0 ? [peer.load.speed] : []));
  return known.length === 0 ? 1 : known.reduce((sum, speed) => sum + speed, 0) / known.length;
}

export function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}
