import { sameDistanceMs } from '../limits.ts';
import { hasRoomFor } from './copyPlacement.ts';
import { hasDefect } from './damageRules.ts';
import { copyOn, noPeer, type Replicated } from './dataRecords.ts';
import { nearerStandbyShare, standbyRoomBytesMin } from './limits.ts';
import type { DataMember, Situation } from './situation.ts';

/**
 * Returns the standby for which commits should wait: one in another zone than the primary, else on another machine,
 * and of those the nearest. An earlier candidate stays unless a later one is clearly better. A quarantined one is
 * the last choice. `shared`, the standby of a sibling, counts as the earliest.
 */
export function bestStandby(
  candidates: readonly string[],
  { self, hosts }: Situation,
  shared?: string,
): string | undefined {
  const ordered = candidates.toSorted((a, b) => Number(b === shared) - Number(a === shared));

  let best: DataMember | undefined;
  for (const candidate of ordered.flatMap((peer) => hosts.get(peer) ?? []))
    if (best === undefined || isBetter(candidate, best, self)) best = candidate;
  return best?.peer;
}

/** PG-21: whether commits must wait for some standby, because that lacks only the last ones. */
export function mustAwaitStandby(set: Replicated, situation: Situation): boolean {
  const others = set.copies.filter((peer) => peer !== set.primary && situation.awaitedPeers?.has(peer));

  return others.some((peer) => canCatchUp(peer, set, situation));
}

function canCatchUp(peer: string, set: Replicated, situation: Situation): boolean {
  const host = situation.hosts.get(peer);
  const state = copyOn(host, set);
  if (host !== undefined && host.freeBytes < standbyRoomBytesMin) return false;

  // The files of a volume are unknown until they are open.
  const isUnknown = state === undefined || (set.kind === 'volume' && state.role === 'starting');
  if (isUnknown) return set.sync !== noPeer || set.mirroredLineage === set.lineage;

  // It may fail because it must be copied again, and has no room for that.
  if (state.role === 'failed' && !hasRoomFor(host!, copyOn(situation.self, set)!.figures.bytes)) return false;

  return state.lineage === set.lineage && state.role !== 'copying' && !hasDefect(peer, set, situation);
}

function isBetter(candidate: DataMember, current: DataMember, primary: DataMember): boolean {
  if (Boolean(candidate.isQuarantined) !== Boolean(current.isQuarantined)) return !candidate.isQuarantined;

  for (const domain of ['zone', 'machine'] as const) {
    const isShared = (standby: DataMember): boolean => primary[domain] !== '' && standby[domain] === primary[domain];
    if (isShared(candidate) !== isShared(current)) return isShared(current);
  }

  if (candidate.roundTripMs === undefined || current.roundTripMs === undefined) return false;

  // Waits for a busy processor scatter, and may be part of even the shortest round trip.
  const distanceMs = current.roundTripMs - 2 * (current.jitterMs ?? 0);
  return candidate.roundTripMs + sameDistanceMs < nearerStandbyShare * distanceMs;
}
