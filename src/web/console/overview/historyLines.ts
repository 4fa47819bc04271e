import type { HistoryReport } from '../../../management/httpApi/index.ts';
import type { Line } from '../parts/chart.ts';

export interface PeerHistory extends HistoryReport {
  readonly peer: string;
}

/**
 * Returns one line for each peer, with the times of the first report. Peers differ in
 * their clocks, and a step may begin between two requests.
 */
export function linesOf(histories: readonly PeerHistory[], metric: string): readonly Line[] {
  const [first] = histories;
  return histories.map(({ peer, fromMs, stepMs, series }) => ({
    name: peer,
    values: (first!.series[metric] ?? []).map(
      (_, i) => series[metric]?.[Math.round((first!.fromMs + i * first!.stepMs - fromMs) / stepMs)] ?? null,
    ),
  }));
}
