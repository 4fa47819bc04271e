import { latencyBuckets, quantile } from '../../../apps/hosting/index.ts';
import type { AppMetric, PeerMetric } from '../../../management/httpApi/index.ts';
import type { Totals } from './totals.ts';

/** The metrics of one interval. NaN: not measured. */
export interface Sample {
  readonly peer: Readonly<Record<PeerMetric, number>>;
  readonly apps: ReadonlyMap<string, Readonly<Record<AppMetric, number>>>;
}

type Traffic = Totals['traffic'][number];

export function sampleBetween(before: Totals, now: Totals): Sample {
  const seconds = (now.atMs - before.atMs) / 1_000;
  const latencies = now.latencies.map((count, i) => count - before.latencies[i]!);
  const peer = {
    cpu: (now.cpuMs - before.cpuMs) / 1_000 / seconds,
    commandsPerSecond: (now.commands - before.commands) / seconds,
    errorsPerSecond: (now.errors - before.errors) / seconds,
    latencyP50Ms: latencyOf(latencies, 0.5),
    latencyP99Ms: latencyOf(latencies, 0.99),
    syncMs: now.syncMs || Number.NaN,
    memoryBytes: now.memoryBytes,
    diskUsed: now.diskUsedBytes / now.diskBytes,
    clients: now.clients,
    bytesPerSecond: (now.clientBytes - before.clientBytes) / seconds,
  };
  const apps = new Set(now.traffic.map(({ app }) => app));
  return { peer, apps: new Map([...apps].map((app) => [app, appSample(app, before, now, seconds)])) };
}

function appSample(app: string, before: Totals, now: Totals, seconds: number): Record<AppMetric, number> {
  const latencies = new Array<number>(latencyBuckets).fill(0);
  let cpuMs = 0;
  let requests = 0;
  let failures = 0;

  for (const traffic of now.traffic.filter((one) => one.app === app)) {
    const earlier = before.traffic.find((one) => isContinuedBy(one, traffic));
    cpuMs += traffic.cpuMs - (earlier?.cpuMs ?? 0);
    requests += traffic.requests - (earlier?.requests ?? 0);
    failures += traffic.failures - (earlier?.failures ?? 0);
    for (const [i, count] of traffic.latencies.entries()) latencies[i]! += count - (earlier?.latencies[i] ?? 0);
  }

  return {
    cpu: Math.max(0, cpuMs) / 1_000 / seconds,
    memoryBytes: now.appMemory.reduce((sum, one) => sum + (one.app === app ? one.bytes : 0), 0),
    requestsPerSecond: requests / seconds,
    failuresPerSecond: Math.max(0, failures) / seconds,
    latencyP99Ms: latencyOf(latencies, 0.99),
  };
}

/** The counters begin at 0 again when the runner restarts. */
function isContinuedBy(a: Traffic, b: Traffic): boolean {
  return a.app === b.app && a.service === b.service && a.release === b.release && a.requests <= b.requests;
}

function latencyOf(buckets: readonly number[], share: number): number {
  return quantile(buckets, share) || Number.NaN;
}
