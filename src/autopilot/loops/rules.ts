import { cellOf } from '../action.ts';
import {
  busyShare,
  calmMs,
  crashLoopMs,
  idleShare,
  looksMin,
  movedGainMin,
  slowRestMs,
  slowSyncMs,
  slowTimes,
} from '../limits.ts';
import type { Rule } from '../loop.ts';
import { type Held, held } from '../reasons.ts';
import { restrictedForMs } from '../records/restrictions.ts';
import { cellIn, type PeerSight, peerIn, type Sight } from '../sight.ts';
import { balanceOf, loadAfter, loadOf, medianOf } from './balance.ts';

/** The name under which an action is remembered. */
export function nameOfAction(action: object): string {
  return JSON.stringify(action);
}

/**
 * A cell is not tuned while one of its members, or the peer that would take over, is away or has just come back: a repair
 * changes the loads, and comes first. Other cells do not wait, and no cell waits for the end of a crash loop.
 */
export const ifPeersAreSteady: Rule = (sight, action) => {
  const members = cellIn(sight, cellOf(action) ?? '')?.members ?? [];
  const involved = [
    sight.self.id,
    ...members.filter((id) => !isBackInCrashLoop(peerIn(sight, id))),
    ...('to' in action ? [action.to] : []),
  ];
  const agoMs = Math.min(...involved.map((id) => peerIn(sight, id)?.awayAgoMs ?? 0));
  return agoMs < calmMs ? held('trouble', { agoMs, calmMs }) : undefined;
};

export function isBackInCrashLoop(peer: PeerSight | undefined): boolean {
  return peer?.isAlive === true && peer.unsteadyForMs >= crashLoopMs;
}

export const ifTooMuchLoad: Rule = (sight) => {
  const { own, mean, isHigh, isPulled } = balanceOf(sight);
  if (!isHigh && !isPulled) return held('balanced', { own, mean });
  if (own < idleShare) return held('idle', { own, least: idleShare });
  const { highLooks } = sight.memory;
  return highLooks < looksMin ? held('tooShort', { looks: highLooks, needed: looksMin }) : undefined;
};

export const ifCellIsFree: Rule = (sight, action) => {
  const name = cellOf(action) ?? '';
  if (sight.memory.busyCells.has(name)) return held('busy');
  return cellIn(sight, name)?.isSound === false ? held('repaired') : undefined;
};

/** A cell rests after each change, also if another peer leads it since. */
export function ifCellRested(restMs: number): Rule {
  return (sight, action) => {
    const restedMs = cellIn(sight, cellOf(action) ?? '')?.restedMs ?? restMs;
    return restedMs < restMs ? held('rests', { leftMs: restMs - restedMs }) : undefined;
  };
}

export const ifNotFailed: Rule = ({ nowMs, memory }, action) => {
  const untilMs = memory.avoidedUntilMs.get(nameOfAction(action)) ?? 0;
  return nowMs < untilMs ? held('failed', { leftMs: untilMs - nowMs }) : undefined;
};

/** Holds an action back, with this reason, while it is restricted for some key of its cell. */
export function ifUnrestricted(reason: 'unhelpful' | 'movedAway'): Rule {
  return (sight, action) => {
    const cell = cellIn(sight, cellOf(action) ?? '')!;
    const leftMs = restrictedForMs(sight.memory.restrictions, action, cell, sight.wallMs);
    return leftMs > 0 ? held(reason, { leftMs }) : undefined;
  };
}

/** A continuing action is recorded only from time to time. */
export const ifNews: Rule = ({ nowMs, memory }, action) => {
  const untilMs = memory.avoidedUntilMs.get(nameOfAction(action)) ?? 0;
  return nowMs < untilMs ? held('goesOn', { leftMs: untilMs - nowMs }) : undefined;
};

/** Load that swings between two peers helps neither. */
export const ifNoReturn: Rule = ({ nowMs, own, memory }, action) => {
  const untilMs = memory.returnsUntilMs.get(nameOfAction(action)) ?? 0;
  return nowMs < untilMs && own.fast <= busyShare ? held('returns', { leftMs: untilMs - nowMs }) : undefined;
};

export const ifTargetIsThere: Rule = (sight, action) => {
  const target = 'to' in action ? peerIn(sight, action.to) : undefined;
  if (target?.isAlive !== true) return held('away');
  return target.load === undefined ? held('unknownLoad') : undefined;
};

export const ifTargetDiskIsFast: Rule = (sight, action) => {
  const target = ('to' in action ? peerIn(sight, action.to) : undefined) ?? sight.self;
  const { isSlow, sync, median } = slownessOf(sight.peers)(target);
  return isSlow ? held('slowDisk', { sync, median }) : undefined;
};

/** A disk that is slow now and then would make `slowPeer` undo the action. */
export const ifTargetDiskStayedFast: Rule = (sight, action) => {
  const agoMs = ('to' in action ? peerIn(sight, action.to)?.slowAgoMs : undefined) ?? slowRestMs;
  const isRecent = agoMs < slowRestMs;
  return ifTargetDiskIsFast(sight, action) ?? (isRecent ? held('wasSlow', { agoMs, restMs: slowRestMs }) : undefined);
};

type Measured = Pick<PeerSight, 'load'>;

/** Returns the test whether the disk of a peer is much slower than those of these peers. */
export function slownessOf(
  peers: readonly Measured[],
): (peer: Measured) => { readonly isSlow: boolean; readonly sync: number; readonly median: number } {
  const median = medianOf(peers.flatMap((peer) => (peer.load === undefined ? [] : [peer.load.syncMs])));
  return ({ load }) => {
    const sync = load?.syncMs ?? 0;
    return { isSlow: sync >= slowSyncMs && sync >= slowTimes * median, sync, median };
  };
}

/** Holds a move back unless it lowers the higher of both loads by enough. Otherwise the two peers only trade places. */
export function holdUnlessLower(sight: Sight, to: string, share: number): Held | undefined {
  const peer = peerIn(sight, to);
  // `ifTargetIsThere` reports this. An explanation applies all rules, whatever the earlier ones returned.
  if (peer?.load === undefined) return undefined;
  const target = loadAfter(sight, peer, share);
  const most = loadOf(sight, sight.own) - movedGainMin * share;
  return target > most ? held('targetHigher', { target, most }) : undefined;
}

/** Peers on one machine share its cores: moving load between them helps only while a core is free. */
export const ifCoreIsFree: Rule = ({ self, peers }, action) => {
  const target = 'to' in action ? peers.find(({ id }) => id === action.to) : undefined;
  if (target === undefined || target.host !== self.host || target.zone !== self.zone) return undefined;
  const busy = peers
    .filter(({ host, zone }) => host === self.host && zone === self.zone)
    .reduce((sum, { load }) => sum + (load?.fast ?? 0), 0);
  const cores = self.load?.cores ?? 1;
  return busy > cores - 1 ? held('noCoreFree', { busy, cores }) : undefined;
};
