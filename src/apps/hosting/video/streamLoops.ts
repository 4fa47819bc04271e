import type { LoopAction } from '../../../management/autopilot/index.ts';
import { egressShareCalm, egressShareMax, lateShareMax, originSlotsMax, quietStreamMs, stepMs } from './limits.ts';
import { audienceOf, type PlacedStream, type StreamPlacement, type VideoPeer } from './stream.ts';

export const streamLoops = ['streams', 'seeding', 'admission'] as const;
export type StreamLoopName = (typeof streamLoops)[number];

/** The reason of a change, for the decision log. */
export interface StreamDecision extends LoopAction {
  readonly loop: StreamLoopName;
}

export interface Step {
  readonly placement: StreamPlacement;
  readonly decision: StreamDecision;
}

/** Paces a loop for one stream. It starts as after a step, because the former manager may have just taken one. */
export class Pace {
  #steppedMs: number;
  #quietFromMs: number;

  constructor(nowMs: number) {
    this.#steppedMs = this.#quietFromMs = nowMs;
  }

  /** Returns 1 for a step against the pressure, -1 for a step back after a quiet time, otherwise 0. */
  direction(nowMs: number, isPressed: boolean, isQuiet: boolean): number {
    if (!isQuiet) this.#quietFromMs = nowMs;
    if (isPressed) return nowMs - this.#steppedMs >= stepMs ? 1 : 0;
    return nowMs - this.#quietFromMs >= quietStreamMs ? -1 : 0;
  }

  onStep(nowMs: number): void {
    this.#steppedMs = this.#quietFromMs = nowMs;
  }
}

/** The loop `seeding`: tunes the number of viewers that get each stripe from a peer. */
export function seedingStep(
  { stream, placement }: PlacedStream,
  peers: readonly VideoPeer[],
  pace: Pace,
  nowMs: number,
): Step | undefined {
  // Without sharing between sites each site is fed by a peer anyway.
  if (stream.source.kind === 'file' || stream.share !== 'all') return undefined;

  const audience = audienceOf(placement, peers);
  const { pieces = 0, latePieces = 0, sites = 0 } = audience ?? {};
  const late = pieces === 0 ? 0 : latePieces / pieces;
  const direction = pace.direction(nowMs, late > lateShareMax, audience !== undefined && late <= lateShareMax);
  const before = placement.originSlots;
  const after = placement.originSlots + direction;
  if (direction === 0 || after < 1 || (direction > 0 && after > Math.min(originSlotsMax, sites))) return undefined;

  const action = { kind: 'seed', stream: stream.name, before, after } as const;
  const decision = { loop: 'seeding', action, evidence: { late, most: lateShareMax } } as const;
  return { placement: { ...placement, originSlots: after }, decision };
}

/** The loop `admission`: at the egress budget it drops one top rendition after the other, then refuses new viewers. */
export function admissionStep(
  { stream, placement }: PlacedStream,
  peers: readonly VideoPeer[],
  pace: Pace,
  nowMs: number,
): Step | undefined {
  const serving = peers.filter(({ streams }) => streams[stream.id]?.renditions);
  const busiest = serving.toSorted((a, b) => usedShareOf(b) - usedShareOf(a));
  const pressed = busiest.find((one) => usedShareOf(one) >= egressShareMax && isMainLoad(placement, one));
  const peer = pressed ?? busiest[0];
  const used = peer === undefined ? 1 : usedShareOf(peer);
  const direction = pace.direction(nowMs, pressed !== undefined, used < egressShareCalm);
  if (peer === undefined || direction === 0) return undefined;

  const { renditions } = peer.streams[stream.id]!;
  const level = placement.droppedRenditions + Number(placement.isFull) + direction;
  if (level < 0 || level > renditions) return undefined;

  const isFull = level === renditions;
  const droppedRenditions = Math.min(level, renditions - 1);
  const offered = isFull ? 0 : renditions - level;
  const action = { kind: 'admit', stream: stream.name, peer: peer.peer, offered, renditions } as const;
  const decision = { loop: 'admission', action, evidence: { used, tightens: Number(direction > 0) } } as const;
  return { placement: { ...placement, droppedRenditions, isFull }, decision };
}

function usedShareOf({ streams, budgetBytesPerSecond }: VideoPeer): number {
  return Object.values(streams).reduce((sum, one) => sum + one.counters.originBytesPerSecond, 0) / budgetBytesPerSecond;
}

/** Only streams with at least the mean rate of a peer's streams are restricted. */
function isMainLoad({ id }: StreamPlacement, { streams }: VideoPeer): boolean {
  const rates = Object.values(streams).map(({ counters }) => counters.originBytesPerSecond);
  return streams[id]!.counters.originBytesPerSecond * rates.length >= rates.reduce((sum, rate) => sum + rate, 0);
}

/** Returns the decisions of the loop `streams`: each role that has moved from one peer to another. */
export function replacementsIn(
  { stream, placement: before }: PlacedStream,
  after: StreamPlacement,
  peers: readonly VideoPeer[],
): readonly StreamDecision[] {
  const added = after.copies.filter((peer) => !before.copies.includes(peer));
  const removed = before.copies.filter((peer) => !after.copies.includes(peer));
  const moves = [
    { role: 'ingest', from: before.ingest, to: after.ingest } as const,
    { role: 'coordinator', from: before.coordinator, to: after.coordinator } as const,
    ...removed.map((from, i) => ({ role: 'copy', from, to: added[i] ?? '' }) as const),
  ];
  return moves
    .filter(({ from, to }) => from !== to && from !== '' && to !== '')
    .map((move) => ({
      loop: 'streams',
      action: { kind: 'reassign', stream: stream.name, ...move },
      evidence: { lost: Number(peers.every(({ peer }) => peer !== move.from)) },
    }));
}
