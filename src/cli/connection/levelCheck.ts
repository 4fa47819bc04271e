import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { deployPollMs, featureLevelMsMax } from '../core/limits.ts';
import type { PeerFlags } from './httpClient.ts';
import { PatientReader } from './patientReader.ts';

/** An older peer would drop the field from the plan, or ignore it as the manager. */
export async function checkLevel(
  field: string,
  level: number,
  version: string,
  flags: PeerFlags,
  action = 'deployed',
): Promise<void> {
  if (!(await reachesLevel(level, flags)))
    throw new Exit(1, `Nothing was ${action}: ${field} needs ${version} on all peers. Upgrade them, or remove it.`);
}

/** Whether the system has a feature level. */
export async function reachesLevel(level: number, flags: PeerFlags): Promise<boolean> {
  const reader = new PatientReader(flags);

  // A new system reaches the level a moment after its start.
  for (const endMs = performance.now() + featureLevelMsMax; performance.now() < endMs; await pause(deployPollMs))
    if (((await reader.read<StatusReport>('/status')).featureLevel ?? 0) >= level) return true;
  return false;
}
