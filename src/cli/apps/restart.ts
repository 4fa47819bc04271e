import { levelFor } from '../../foundation/base/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { change, changeApp } from './apps.ts';
import { parseAppName, parseServiceName } from './serviceName.ts';

/** Restarts an application, or one of its services. */
export async function restart(name: string, separateService: string | undefined, flags: PeerFlags): Promise<void> {
  if (parseAppName(name, separateService).part === undefined) return changeApp('restart', name, flags);

  // An older peer would ignore the service, and restart all.
  const { app, service } = parseServiceName(name, separateService);
  const { featureLevel = 0 } = await fetchJson<StatusReport>('/status', flags);
  if (featureLevel < levelFor.serviceRestarts)
    throw new Exit(
      1,
      `Nothing was restarted: the restart of one service needs the current version on all peers. Upgrade them, or run: selfman apps restart ${app}`,
    );

  await change(`/apps/${app}/restart?service=${service}`, flags);
  console.log(`${app}.${service} restarts, one instance after the other.`);
}
