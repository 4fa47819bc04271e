import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { type NamedFlags, namedPeer } from '../connection/namedPeer.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';

/** Makes a peer leave its system, and waits until it has left. */
export async function leave(peer: string | undefined, flags: NamedFlags): Promise<void> {
  if (peer !== undefined && flags.name !== undefined) throw new Exit(2, 'Name the peer once: selfman leave PEER.');

  const { name, url, status } = await namedPeer(peer === undefined ? flags : { ...flags, name: peer });
  if (isOneOfThree(name, status))
    console.error(
      'Warning: two peers survive no failure. The second keeps a copy of the store, but takes over only after a command. Add a peer with selfman invite.',
    );

  console.log(`Peer ${name} moves its data to other peers ...`);

  const response = await fetchPeer(`${url}/leave`, { method: 'POST' }).catch(() => undefined);
  if (response === undefined)
    throw new Exit(3, `Peer ${name} stopped answering. selfman status shows whether it has left.`);
  if (!response.ok) throw new Exit(1, await refusalIn(response));
  console.log(`Peer ${name} has left. You can delete its folder.`);
}

function isOneOfThree(name: string, { peers }: StatusReport): boolean {
  const storing = peers.filter(({ status, isWithoutData }) => status === 'alive' && !isWithoutData);

  return storing.length === 3 && storing.some((peer) => peer.name === name);
}
