import { cooldownLeftMs, isLasting } from '../../../foundation/control/index.ts';
import { cellOf } from '../action.ts';
import {
  busyShare,
  calmMs,
  crashLoopMs,
  idleShare,
  movedGainMin,
  slowRestMs,
  slowSyncMs,
  slowTimes,
  ticksMin,
} from '../limits.ts';
import type { Rule } from '../loop.ts';
import { type Held, held } from '../reasons.ts';
import { restrictedForMs } from '../records/restrictions.ts';
import { cellIn, type PeerSnapshot, peerIn, type Snapshot } from '../snapshot.ts';
import { balanceOf, loadAfter, loadOf, medianOf } from './balance.ts';

/** The name under which an action is remembered. */
export function nameOfAction(action: object): string {
  return JSON.stringify(action);
}

/**
 * A cell is not tuned while one of its members, or the peer that would take over, is away or has just come back: a repair
 * changes the loads, and comes first. Other cells do not wait, and no cell waits for the end of a crash loop.
 */
export const ifPeersAreSteady: Rule = (snapshot, action) => {
  const members = cellIn(snapshot, cellOf(action) ?? '')?.members ?? [];
  const involved = [
    snapshot.self.id,
    ...members.filter((id) => !isBackInCrashLoop(peerIn(snapshot, id))),
    ...('to' in action ? [action.to] : []),
  ];
  const agoMs = Math.min(...involved.map((id) => peerIn(snapshot, id)?.awayAgoMs ?? 0));
  return agoMs < calmMs ? held('trouble', { agoMs, calmMs }) : undefined;
};

export function isBackInCrashLoop(peer: PeerSnapshot | undefined): boolean {
  return peer?.isAlive === true && peer.unsteadyForMs >= crashLoopMs;
}

export const ifTooMuchLoad: Rule = (snapshot) => {
  const { own, mean, isHigh, isPulled } = balanceOf(snapshot);
  if (!isHigh && !isPulled) return held('balanced', { own, mean });
  if (own < idleShare) return held('idle', { own, least: idleShare });
  const { highTicks } = snapshot.memory;
  return isLasting(highTicks, ticksMin) ? undefined : held('tooShort', { ticks: highTicks, needed: ticksMin });
};

export const ifCellIsFree: Rule = (snapshot, action) => {
  const name = cellOf(action) ?? '';
  if (snapshot.memory.busyCells.has(name)) return held('busy');
  return cellIn(snapshot, name)?.isSound === false ? held('repaired') : undefined;
};

/** A cell rests after each change, also if another peer leads it since. */
export function ifCellRested(restMs: number): Rule {
  return (snapshot, action) => {
    const restedMs = cellIn(snapshot, cellOf(action) ?? '')?.restedMs ?? restMs;
    const leftMs = cooldownLeftMs(restedMs, restMs);
    return leftMs > 0 ? held('rests', { leftMs }) : undefined;
  };
}

export const ifNotFailed: Rule = ({ nowMs, memory }, action) => {
  const untilMs = memory.avoidedUntilMs.get(nameOfAction(action)) ?? 0;
  return nowMs < untilMs ? held('failed', { leftMs: untilMs - nowMs }) : undefined;
};

/** Holds an action back, with this reason, while it is restricted for some key of its cell. */
export function ifUnrestricted(reason: 'unhelpful' | 'movedAway'): Rule {
  return (snapshot, action) => {
    const cell = cellIn(snapshot, cellOf(action) ?? '')!;
    const leftMs = restrictedForMs(snapshot.memory.restrictions, action, cell, snapshot.wallMs);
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

export const ifTargetIsThere: Rule = (snapshot, action) => {
  const target = 'to' in action ? peerIn(snapshot, action.to) : undefined;
  if (target?.isAlive !== true) return held('away');
  return target.load === undefined ? held('unknownLoad') : undefined;
};

export const ifTargetDiskIsFast: Rule = (snapshot, action) => {
  const target = ('to' in action ? peerIn(snapshot, action.to) : undefined) ?? snapshot.self;
  const { isSlow, sync, median } = slownessOf(snapshot.peers)(target);
  return isSlow ? held('slowDisk', { sync, median }) : undefined;
};

/** A disk that is slow now and then would make `slowPeer` undo the action. */
export const ifTargetDiskStayedFast: Rule = (snapshot, action) => {
  const agoMs = ('to' in action ? peerIn(snapshot, action.to)?.slowAgoMs : undefined) ?? slowRestMs;
  const isRecent = agoMs < slowRestMs;
  return (
    ifTargetDiskIsFast(snapshot, action) ?? (isRecent ? held('wasSlow', { agoMs, restMs: slowRestMs }) : undefined)
  );
};

type Measured = Pick<PeerSnapshot, 'load'>;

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
export function holdUnlessLower(snapshot: Snapshot, to: string, share: number): Held | undefined {
  const peer = peerIn(snapshot, to);
  // `ifTargetIsThere` reports this. An explanation applies all rules, whatever the earlier ones returned.
  if (peer?.load === undefined) return undefined;
  const target = loadAfter(snapshot, peer, share);
  const most = loadOf(snapshot, snapshot.own) - movedGainMin * share;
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
