/** The metrics in the history of a peer. Its files have their values in this order, so a change needs a new format. */
export const peerMetrics = [
  'cpu',
  'commandsPerSecond',
  'errorsPerSecond',
  'latencyP50Ms',
  'latencyP99Ms',
  'syncMs',
  'memoryBytes',
  'diskUsed',
  'clients',
  'bytesPerSecond',
] as const;
export type PeerMetric = (typeof peerMetrics)[number];

/** The same for the instances of an application on one peer. */
export const appMetrics = ['cpu', 'memoryBytes', 'requestsPerSecond', 'failuresPerSecond', 'latencyP99Ms'] as const;
export type AppMetric = (typeof appMetrics)[number];

/** The history reaches back 31 days. */
export const historyMinutesMax = 31 * 24 * 60;

/** The response to `/history`. `cpu` is a share of a core, and `diskUsed` a share of the disk. */
export interface HistoryReport {
  /** The time of the first value in milliseconds since 1970, and the time between two values. */
  readonly fromMs: number;
  readonly stepMs: number;
  /** The values of each metric; null where nothing was measured. */
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
}

/** A sudden rise of traffic at one peer, as `/surges` shows it. */
export interface SurgeReport {
  /** The application that gets the requests; empty for commands of the store. */
  readonly app: string;
  readonly perSecond: number;
  readonly usualPerSecond: number;
}
