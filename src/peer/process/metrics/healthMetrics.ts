import { Gauge, type Registry } from 'prom-client';
import type { HealthReport } from '../../../management/httpApi/index.ts';

/** Adds the conditions of the whole system, as this peer sees them. */
export function addHealthMetrics(registry: Registry, { conditions, survives }: HealthReport): void {
  const gauge = (name: string, help: string, ...labelNames: readonly string[]): Gauge =>
    new Gauge({ name: `selfman_${name}`, help, labelNames, registers: [registry] });

  const present = gauge('condition', 'A problem that exists now', 'kind', 'subject', 'app', 'severity');
  for (const { kind, subject, app = '', severity } of conditions) present.set({ kind, subject, app, severity }, 1);

  const problems = conditions.filter(({ severity }) => severity !== 'info');
  gauge('problems', 'Number of critical conditions and warnings').set(problems.length);

  if (survives.failures !== null)
    gauge('survives_failures', 'Machines that can fail now with all keys, databases and folders available').set(
      survives.failures,
    );
}
