import type { DecisionReport, LoadReport } from '../../httpApi/index.ts';

/** The load of a peer over time. */
export interface PeerLoads {
  readonly peer: string;
  readonly points: readonly LoadPoint[];
}

export interface LoadPoint {
  readonly atMs: number;
  /** The share of a core. */
  readonly core: number;
}

/** Decisions that share a mark, because they were made within a short time. */
export interface DecisionGroup {
  /** When the first one was made. */
  readonly atMs: number;
  readonly decisions: readonly DecisionReport[];
}

/** The history of the last day, as read by the page. A decision that is read again replaces its earlier state. */
export class LoadHistory {
  readonly #loads = new Map<string, LoadReport>();
  readonly #decisions = new Map<number, DecisionReport>();

  get hasLoads(): boolean {
    return this.#loads.size > 0;
  }

  addLoads(loads: readonly LoadReport[]): void {
    for (const load of loads) this.#loads.set(`${load.atMs} ${load.peer}`, load);
  }

  addDecisions(decisions: readonly DecisionReport[]): void {
    for (const decision of decisions) this.#decisions.set(decision.number, decision);
  }

  forgetBefore(ms: number): void {
    for (const [key, { atMs }] of this.#loads) if (atMs < ms) this.#loads.delete(key);
    for (const [key, { atMs }] of this.#decisions) if (atMs < ms) this.#decisions.delete(key);
  }

  /** The loads since a moment as means of `stepMs`, for each peer in the order of their names. */
  loadsSince(ms: number, stepMs: number): readonly PeerLoads[] {
    const steps = new Map<string, Map<number, LoadReport[]>>();
    for (const load of [...this.#loads.values()].sort((a, b) => a.atMs - b.atMs)) {
      if (load.atMs < ms) continue;
      const step = Math.floor(load.atMs / stepMs);
      const known = steps.get(load.peer) ?? new Map<number, LoadReport[]>();
      steps.set(load.peer, known.set(step, [...(known.get(step) ?? []), load]));
    }
    return [...steps]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([peer, loads]) => ({ peer, points: [...loads.values()].map(meanOf) }));
  }

  /** The decisions since a moment. Each group begins at least `gapMs` after the one before. */
  groupsSince(ms: number, gapMs: number): readonly DecisionGroup[] {
    const groups: { readonly atMs: number; readonly decisions: DecisionReport[] }[] = [];
    for (const decision of [...this.#decisions.values()].sort((a, b) => a.atMs - b.atMs)) {
      if (decision.atMs < ms) continue;
      const last = groups.at(-1);
      if (last !== undefined && decision.atMs - last.atMs < gapMs) last.decisions.push(decision);
      else groups.push({ atMs: decision.atMs, decisions: [decision] });
    }
    return groups;
  }
}

function meanOf(loads: readonly LoadReport[]): LoadPoint {
  const mean = (value: (load: LoadReport) => number): number =>
    loads.reduce((sum, load) => sum + value(load), 0) / loads.length;
  return { atMs: mean(({ atMs }) => atMs), core: mean(({ core }) => core) };
}
