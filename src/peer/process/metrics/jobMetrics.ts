import { Gauge, type Registry } from 'prom-client';
import type { JobStatus } from '../../../apps/hosting/index.ts';

/** Adds the jobs of all applications. Prometheus uses the label `job` itself, so theirs is `name`. */
export function addJobMetrics(registry: Registry, jobs: readonly JobStatus[]): void {
  if (jobs.length === 0) return;

  const gauge = (name: string, help: string): Gauge<'app' | 'name'> =>
    new Gauge({ name: `selfman_app_job_${name}`, help, labelNames: ['app', 'name'], registers: [registry] });
  const success = gauge('last_success_timestamp_seconds', 'When the last successful run began; 0 if none is known');
  const failed = gauge('failed', 'Whether the last run that has ended failed');
  const skipped = gauge('skipped_runs', 'Runs that were left out because the current one has not ended');

  for (const { app, name, succeededAtMs = 0, hasFailed, stuck } of jobs) {
    success.set({ app, name }, succeededAtMs / 1_000);
    failed.set({ app, name }, Number(hasFailed));
    skipped.set({ app, name }, stuck?.skipped ?? 0);
  }
}
