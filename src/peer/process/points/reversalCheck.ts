/** Whether a volume can return to a point. Nothing stops that once it has begun (VOL-22). */
import { type DataPeerReport, restoreReserveBytes, type Volume } from '../../../apps/hosting/index.ts';
import { size } from '../../../management/httpApi/index.ts';
import type { Obstacle } from './coverage.ts';

/** `reports`: those of the peers, with their figures. */
export function reversalObstacleOf(
  { id, primary, term, copies }: Volume,
  point: string,
  reports: readonly DataPeerReport[],
): Obstacle | undefined {
  const state = reports.find(({ peer }) => peer === primary)?.volumes?.[id];
  if (state?.term !== term || state.points === undefined)
    return { reason: `its primary ${primary} is not ready`, kind: 'passing' };
  if (!state.points.includes(point)) return { reason: 'it no longer has that restore point' };

  // A block that several points keep counts for each.
  const sinceThen = state.points.slice(state.points.indexOf(point));
  const bytes = sinceThen.reduce((sum, one) => sum + (state.figures.points?.[one] ?? 0), restoreReserveBytes);
  const full = reports.find(({ peer, freeBytes }) => copies.includes(peer) && freeBytes < bytes);
  if (full === undefined) return undefined;

  const room = `it needs up to ${size(bytes)}, and the disk of ${full.peer} has ${size(full.freeBytes)} free`;
  return { reason: `${room}. To make room, delete other points: selfman points delete` };
}
