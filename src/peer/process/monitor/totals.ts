import type { RunnerReport } from '../../../apps/hosting/index.ts';
import type { Measured } from '../../../foundation/world/index.ts';
import type { Figures } from '../../../redis/gateway/index.ts';
import type { ThreadTimes } from './processor.ts';

/** The counters and levels of a peer at one moment. */
export interface Totals extends Measured, ThreadTimes, Pick<Figures, 'commands' | 'errors' | 'clients'> {
  /** By the monotonic clock. */
  readonly atMs: number;
  /** Bytes from and to clients. */
  readonly clientBytes: number;
  readonly memoryBytes: number;
  /** The latencies of commands: a histogram with the buckets of `bucketOf`, and their sum. */
  readonly latencies: readonly number[];
  readonly latencySumMs: number;
  readonly traffic: RunnerReport['traffic'];
  readonly appMemory: NonNullable<RunnerReport['memory']>;
}
