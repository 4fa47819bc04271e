import type { AppReport, OverviewReport, PeerMetric } from '../../../management/httpApi/index.ts';
import { amount, milliseconds, percent, size } from '../parts/format.ts';
import type { ChartSpec } from './historyCard.ts';

/** The style sheet has this many colours for lines. */
const linesMax = 6;

const formats: Readonly<Record<PeerMetric, readonly [title: string, format: ChartSpec[2]]>> = {
  cpu: ['Processor, share of a core', percent],
  commandsPerSecond: ['Commands per second', amount],
  latencyP99Ms: ['Latency of commands, 99th percentile', milliseconds],
  latencyP50Ms: ['Latency of commands, median', milliseconds],
  syncMs: ['Time of a disk sync', milliseconds],
  errorsPerSecond: ['Errors per second', amount],
  memoryBytes: ['Memory', size],
  clients: ['Clients', amount],
  bytesPerSecond: ['Traffic of clients per second', size],
  diskUsed: ['Used share of the disk', percent],
};

/** A chart for each metric of a peer, the most telling first. */
export const peerCharts: readonly ChartSpec[] = Object.entries(formats).map(([metric, rest]) => [metric, ...rest]);

/** Returns the live peers, or the busiest ones if a chart cannot show all. */
export function chartedPeers({ peers }: Pick<OverviewReport, 'peers'>): readonly string[] {
  // Small differences are ignored, so that the selection rarely changes.
  const busy = (peer: (typeof peers)[number]): number => Math.floor((peer.load?.cpu ?? 0) * 10);
  const alive = peers.filter(({ status }) => status === 'alive');
  return alive
    .sort((a, b) => busy(b) - busy(a))
    .slice(0, linesMax)
    .map(({ name }) => name)
    .sort();
}

/** Returns the peers for the charts of an application. Instances move, so all peers are shown if they fit. */
export function chartedHosts(
  { peers }: Pick<OverviewReport, 'peers'>,
  { instances }: Pick<AppReport, 'instances'>,
): readonly string[] {
  const hosts = peers.filter(({ name }) => instances.some(({ peer }) => peer === name));
  return chartedPeers({ peers: peers.length <= linesMax ? peers : hosts });
}
