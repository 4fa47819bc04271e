import type { PeerFlags } from '../connection/httpClient.ts';
import { change } from './apps.ts';
import { followFirstStart } from './rollout.ts';
import { parseServiceName } from './serviceName.ts';

/** Pauses one service, or lets it run again. `name`: `APP.SERVICE`. */
export async function setPaused(name: string, isPaused: boolean, flags: PeerFlags): Promise<void> {
  const { app, service } = parseServiceName(name);
  await change(`/apps/${app}/${isPaused ? 'pause' : 'resume'}?${new URLSearchParams({ service })}`, flags);

  console.log(
    isPaused ? `${name} stops, also in later releases. To start it: selfman apps start ${name}` : `${name} starts.`,
  );
  if (!isPaused) await followFirstStart(app, flags);
}
