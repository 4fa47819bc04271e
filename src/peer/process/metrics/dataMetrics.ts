import { Gauge, type Registry } from 'prom-client';
import type { DataReport } from '../../../management/httpApi/index.ts';

/** Adds the databases and kept folders that applications have. */
export function addDataMetrics(registry: Registry, reports: readonly DataReport[]): void {
  const used = reports.filter(({ state }) => state !== 'unused');
  if (used.length === 0) return;

  const gauge = (name: string, help: string, ...more: readonly string[]): Gauge =>
    new Gauge({ name: `selfman_data_${name}`, help, labelNames: ['app', 'service', ...more], registers: [registry] });
  const available = gauge('available', 'Whether a database or a kept folder has a primary that accepts clients');
  const redundant = gauge('redundant', 'Whether another copy could take over from the primary');
  const primaries = gauge('primary', 'The peer that is the primary', 'peer');
  const following = gauge('copy_following', 'Whether a standby or a copy follows the primary', 'peer');
  const lagBytes = gauge('lag_bytes', 'Bytes of log that a standby lacks', 'peer');
  const lagSeconds = gauge('lag_seconds', 'Age of a copy of a kept folder', 'peer');
  const sizes = gauge('bytes', 'Size of a database or a kept folder');
  const backups = gauge('last_backup_timestamp_seconds', 'When the last base backup of a database ended; 0: never');

  for (const { app, service, kind, state, primary, copies, bytes, backupAtMs = 0 } of used) {
    const labels = { app, service };
    available.set(labels, Number(state !== 'unavailable'));
    redundant.set(labels, Number(state === 'ok'));
    primaries.set({ ...labels, peer: primary }, 1);
    sizes.set(labels, bytes);
    if (kind === 'database') backups.set(labels, backupAtMs / 1_000);

    for (const { peer, state, lag } of copies) {
      following.set({ ...labels, peer }, Number(state === 'following'));
      if (lag !== undefined && kind === 'database') lagBytes.set({ ...labels, peer }, lag);
      else if (lag !== undefined) lagSeconds.set({ ...labels, peer }, lag / 1_000);
    }
  }
}
