import type { View } from '../../../foundation/membership/index.ts';
import { type CellConfig, isMember } from '../cellConfig.ts';
import { spareTurnMs, spareWaitBytesPerSecond, usualReplicas } from '../limits.ts';
import type { Placement } from './placement.ts';

/** Whether the members of a cell are enough and alive, so that it does not wait for another copy. */
export function hasEnoughMembers({ members }: CellConfig, view: View | undefined): boolean {
  const alive = new Set(view?.peers.flatMap(({ id, status }) => (status === 'alive' ? [id] : [])));
  return members.length >= usualReplicas && members.every(({ id }) => alive.has(id));
}

/** Whether a plan only adds members, to a cell that does not wait for them. */
export function addsSpares(config: CellConfig, plan: Placement, view: View): boolean {
  const isLarger = plan.members.length > config.members.length && config.members.every(({ id }) => isMember(plan, id));
  return isLarger && hasEnoughMembers(config, view);
}

function waitMsOf(bytes: number): number {
  return 1_000 * Math.floor(bytes / spareWaitBytesPerSecond);
}

/**
 * Lets one cell of a peer at a time get spare copies: further ones although its members are enough and alive. So most
 * cells can be split, merged and led elsewhere meanwhile, and callers notice little.
 */
export class SpareCopies {
  #cell = '';
  #untilMs = Number.NEGATIVE_INFINITY;
  /** Since when each cell has asked, and when it did so last. */
  readonly #asking = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>();

  /**
   * Whether it is the turn of this cell, which keeps it by asking again soon. A large cell waits longer: it cannot be
   * split while it gets copies, and two halves are copied faster.
   */
  claim({ cell, bytes }: { readonly cell: string; readonly bytes: number }, nowMs: number): boolean {
    for (const [name, { lastMs }] of this.#asking) if (nowMs - lastMs >= spareTurnMs) this.#asking.delete(name);
    const { sinceMs } = this.#asking.get(cell) ?? { sinceMs: nowMs };
    this.#asking.set(cell, { sinceMs, lastMs: nowMs });

    const isTaken = nowMs < this.#untilMs;
    if (isTaken ? cell !== this.#cell : nowMs - sinceMs < waitMsOf(bytes)) return false;

    this.#cell = cell;
    this.#untilMs = nowMs + spareTurnMs;
    return true;
  }
}
