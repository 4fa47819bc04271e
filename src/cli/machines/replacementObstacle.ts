import type { DataReport, PeerReport } from '../../management/httpApi/index.ts';

/** Returns why the data of a peer could not be moved, or would be lost with it. */
export function replacementObstacle(
  { name, status }: Pick<PeerReport, 'name' | 'status'>,
  all: readonly DataReport[],
): string | undefined {
  if (status === 'suspected')
    return `Peer ${name} answers late or not at all. Wait until selfman status shows it as alive or dead.`;

  for (const { app, service, primary, state, isPinned, engine, standby } of all) {
    if (primary !== name || state === 'unused') continue;

    if (status === 'dead')
      return `${app}.${service} still has its primary on ${name}, which may have its last writes. ${standby === '' ? 'Decide' : 'Wait for its failover, or decide'} with: selfman apps promote ${app}.${service} PEER --lose-commits`;
    if (isPinned)
      return `${app}.${service} has the files of ${engine}, which move only while it is stopped. Run: selfman apps stop ${app}`;
  }

  return undefined;
}
