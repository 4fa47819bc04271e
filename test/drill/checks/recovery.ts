import type { History, Span } from '../history.ts';
import { writesBetweenSteps } from '../limits.ts';
import { isCausedByHost } from './hostOverload.ts';

/** Check 3. Describes the clients whose latest attempts since a time are too few, or did not all succeed. */
export function failingClients({ attempts }: History, clients: readonly string[], sinceMs: number): string[] {
  const recent = attempts.filter(({ startMs }) => startMs >= sinceMs);

  return clients.flatMap((client) => {
    const latest = recent.filter((attempt) => attempt.client === client).slice(-writesBetweenSteps);
    const failure = latest.findLast(({ error }) => error !== undefined);
    if (failure !== undefined) return `${client} fails: ${failure.error}`;

    return latest.length < writesBetweenSteps ? `${client} has only ${latest.length} successes` : [];
  });
}

/** Check 3. Describes the conditions and alerts that are open at the end of a span. Older statuses do not count. */
export function openConditions(
  history: History,
  peers: readonly string[],
  { startMs, endMs }: Span,
  expectedId?: string,
): string[] {
  const isCounted = (id: string) => id !== expectedId && !isCausedByHost(history, id, endMs);

  const conditions = peers.flatMap((peer) => {
    const ids = history.statuses.findLast((sample) => sample.peer === peer && sample.atMs >= startMs)?.ids;

    return ids?.filter(isCounted).map((id) => `the status of ${peer} has ${id}`) ?? `${peer} has no status`;
  });

  const lastAlerts = new Map(history.alerts.map((alert) => [alert.id, alert]));
  const firing = [...lastAlerts.values()].filter(({ id, status }) => status === 'firing' && isCounted(id));

  return [...conditions, ...firing.map(({ id, peer }) => `the alert ${id} of ${peer} is not resolved`)];
}
