import { leftUntil } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { ActionOf } from '../action.ts';
import { quarantineKeptMs, quarantinePeriodsMs } from '../limits.ts';

/** The last quarantine of a peer, as the manager's orders have it. */
export interface Quarantine {
  readonly peer: PeerId;
  readonly state: 'active' | 'ended';
  /** A clause, such as `its disk returned damaged data repeatedly`. */
  readonly cause: string;
  /** The number of the peer's quarantines in a row, including this one. */
  readonly count: number;
  /** Its earliest end, or its actual one, in milliseconds since 1970. */
  readonly untilMs: number;
}

export function activeIn(all: readonly Quarantine[] = []): readonly Quarantine[] {
  return all.filter(({ state }) => state === 'active');
}

export function isQuarantined(all: readonly Quarantine[] | undefined, peer: PeerId): boolean {
  return activeIn(all).some((one) => one.peer === peer);
}

export function isPeriodOver({ untilMs }: Quarantine, wallMs: number): boolean {
  return leftUntil(untilMs, wallMs, Math.max(...quarantinePeriodsMs)) === 0;
}

/** Returns the quarantines after an action. It may stem from an older list, so the limit is checked again (QUAR-1). */
export function quarantinesAfter(
  action: ActionOf<'quarantine' | 'readmit'>,
  wallMs: number,
  before: readonly Quarantine[] = [],
): readonly Quarantine[] {
  const { peer } = action;
  const kept = before.filter(
    ({ state, untilMs }) => state === 'active' || Math.abs(wallMs - untilMs) < quarantineKeptMs,
  );
  const last = kept.find((one) => one.peer === peer);
  const others = kept.filter((one) => one !== last);

  if (action.kind === 'readmit')
    return last?.state === 'active' ? [...others, { ...last, state: 'ended', untilMs: wallMs }] : kept;
  if (last?.state === 'active' || activeIn(kept).length >= action.peersMax) return kept;

  const count = (last?.count ?? 0) + 1;
  const periodMs = quarantinePeriodsMs[Math.min(count, quarantinePeriodsMs.length) - 1]!;
  return [...others, { peer, state: 'active', cause: action.cause, count, untilMs: wallMs + periodMs }];
}
