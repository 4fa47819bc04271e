import { Counter, Gauge, type Registry } from 'prom-client';
import { bucketEndMs } from '../../../apps/hosting/index.ts';
import type { Totals } from '../monitor/index.ts';

/** Prometheus gets every fourth bound of the histogram, so each is twice the one before. */
const bucketsPerBound = 4;

/** Adds the processor time and the disk of this peer, and the memory of its applications. */
export function addResourceMetrics(registry: Registry, totals: Totals): void {
  const registers = [registry];
  const level = (name: string, help: string, value: number): void => new Gauge({ name, help, registers }).set(value);
  const time = (name: string, help: string, ms: number): void =>
    new Counter({ name: `selfman_${name}_seconds_total`, help, registers }).inc(ms / 1_000);

  time('cpu', 'Processor time of the thread of this peer', totals.cpuMs);
  time('cpu_wait', 'Time in which that thread waited for a core', totals.waitMs);
  time('busy', 'Time in which that thread was not idle, including its waits for a core', totals.busyMs);
  level('selfman_disk_sync_seconds', 'Recent time of a synced write; 0 while unknown', totals.syncMs / 1_000);
  level('selfman_disk_used_ratio', 'Used share of the disk', totals.diskUsedBytes / totals.diskBytes || 0);
  if (totals.appMemory.length === 0) return;

  const help = 'Memory of the instances on this peer';
  const memory = new Gauge({ name: 'selfman_app_memory_bytes', help, labelNames: ['app'], registers });
  for (const { app, bytes } of totals.appMemory) memory.inc({ app }, bytes);
}

/** Returns the latency of commands in the text format. A histogram of prom-client accepts no finished counts. */
export function latencyMetric({ latencies, latencySumMs }: Totals): string {
  const name = 'selfman_command_duration_seconds';
  const lines = [`# HELP ${name} Time that commands of Redis clients waited for the store`, `# TYPE ${name} histogram`];
  let total = 0;
  for (const [i, count] of latencies.entries()) {
    total += count;
    if (i % bucketsPerBound === 0) lines.push(`${name}_bucket{le="${bucketEndMs(i) / 1_000}"} ${total}`);
  }

  lines.push(`${name}_bucket{le="+Inf"} ${total}`, `${name}_sum ${latencySumMs / 1_000}`, `${name}_count ${total}`);
  return `\n${lines.join('\n')}\n`;
}
