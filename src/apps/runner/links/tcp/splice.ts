import type { Duplex } from 'node:stream';
import { joinStreams } from '../../../../foundation/network/index.ts';

/** Passes bytes in both directions. Either side may end its output and still read. Without a target the client is closed. */
export async function splice(client: Duplex, dialled: Promise<Duplex | undefined>): Promise<void> {
  client.allowHalfOpen = true;
  client.on('error', () => client.destroy());

  const target = await dialled.catch(() => undefined);
  if (target === undefined) {
    client.destroy();
    return;
  }

  target.allowHalfOpen = true;
  joinStreams(client, target);
}
