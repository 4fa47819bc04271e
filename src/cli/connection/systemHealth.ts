import { type AppReport, type HealthReport, hasStreams, type StatusReport } from '../../management/httpApi/index.ts';
import { assess, emptySources, type StoredObservation, unknownSources } from '../../peer/health/index.ts';
import { healthMsMax } from '../core/limits.ts';
import { lastAnswering } from './httpClient.ts';
import { fetchPeer } from './peerLogin.ts';

const noGoals = { loadMax: 1, diskMax: 1, backup: undefined };

/** Returns the health of the system, from the peer that has just sent this status. */
export async function healthOf(status: StatusReport): Promise<HealthReport> {
  if (hasStreams(status.version))
    return (await read<HealthReport>('/conditions')) ?? assessHere(status, unknownSources);

  // An older peer has no table of conditions. The oldest ones have no records either.
  const hasRecords = status.reservedCell !== undefined;
  const isReadable = hasRecords && status.reservedCell.survivesFailuresNow >= 0;
  const apps = isReadable ? await read<readonly AppReport[]>('/apps') : undefined;
  return assessHere(status, hasRecords ? { ...emptySources, apps, backups: status.backups ?? null } : emptySources);
}

/** Evaluates the table without the reports of the machines, and without the policy. */
export function assessHere(status: StatusReport, stored: StoredObservation): HealthReport {
  const peers = status.peers
    .filter((peer) => peer.status === 'alive' && !hasStreams(peer.version))
    .map(({ name, version }) => ({ name, version, load: undefined, report: undefined }));

  return assess({ ...stored, status, peers, settings: noGoals, nowMs: Date.now() });
}

async function read<T>(path: string): Promise<T | undefined> {
  try {
    const response = await fetchPeer(lastAnswering() + path, { signal: AbortSignal.timeout(healthMsMax) });
    return response.ok ? ((await response.json()) as T) : undefined;
  } catch {
    return undefined;
  }
}
