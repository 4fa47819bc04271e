/** How long a loop that oscillates only advises, and how long its reversals count. */
export const adviceMs = 3_600_000;
const reversalsMax = 3;
const backoffMax = 4;

/** Hysteresis: whether enough consecutive measurements call for a change. */
export function isLasting(samples: number, needed: number): boolean {
  return samples >= needed;
}

/** The rest of the cooldown after a change; 0 if it is over. */
export function cooldownLeftMs(sinceChangeMs: number, cooldownMs: number): number {
  return Math.max(0, cooldownMs - sinceChangeMs);
}

/** Whether a change undoes the opposite one, made at `oppositeMs`, too soon. Undefined: there was none. */
export function isReversal(atMs: number, oppositeMs: number | undefined, withinMs: number): boolean {
  return oppositeMs !== undefined && atMs - oppositeMs < withinMs;
}

/** The factor by which a cooldown or a dead band grows. It doubles with each reversal, up to a limit. */
export function backoffFactor(reversals: number): number {
  return Math.min(backoffMax, 2 ** reversals);
}

/** Whether a loop with this many reversals within `adviceMs` must only advise. */
export function isOscillating(reversals: number): boolean {
  return reversals >= reversalsMax;
}

/** The highest value in a sliding window. A count that follows it rises at once and falls late. */
export class RecentPeak {
  readonly #windowMs: number;
  #samples: { readonly atMs: number; readonly value: number }[] = [];

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Adds a value, and returns the peak. */
  add(atMs: number, value: number): number {
    this.#samples = [...this.#samples.filter((one) => one.atMs > atMs - this.#windowMs), { atMs, value }];
    return Math.max(...this.#samples.map((one) => one.value));
  }
}
