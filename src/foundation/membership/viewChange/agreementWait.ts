import { agreementInChurnMs, agreementMs, togetherMs } from '../limits.ts';

interface Suspicion {
  readonly sinceMs: number;
  /** The number of changes of the present peers when the suspicion began. */
  readonly changes: number;
  lostSinceMs: number | undefined;
}

/**
 * Limits how long a lost peer waits for an agreed removal. Each one has its own clock, so further crashes and starts do
 * not prolong its wait (MEM-11).
 */
export class AgreementWait {
  readonly #suspicions = new Map<number, Suspicion>();

  /** Whether one of the lost generations has waited long enough. `changes` grows when peers join or are removed. */
  isOver(lost: readonly number[], doubted: readonly number[], changes: number, nowMs: number): boolean {
    const suspects = new Set([...lost, ...doubted]);
    for (const generation of this.#suspicions.keys())
      if (!suspects.has(generation)) this.#suspicions.delete(generation);
    for (const generation of suspects) {
      if (!this.#suspicions.has(generation))
        this.#suspicions.set(generation, { sinceMs: nowMs, changes, lostSinceMs: undefined });
    }

    const starts = [...this.#suspicions.values()].map(({ sinceMs }) => sinceMs);
    const areApart = Math.max(...starts) - Math.min(...starts) > togetherMs;
    const overdue = lost.filter((generation) => {
      const suspicion = this.#suspicions.get(generation)!;
      suspicion.lostSinceMs ??= nowMs;
      const isChurn = areApart || suspicion.changes !== changes;
      return nowMs - suspicion.lostSinceMs >= (isChurn ? agreementInChurnMs : agreementMs);
    });

    return overdue.length > 0;
  }
}
