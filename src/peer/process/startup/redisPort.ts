import { connect } from 'node:net';
import { formatAddress, type HostAndPort } from '../../../foundation/base/index.ts';
import { redisProbe } from '../../../foundation/world/real/index.ts';
import { redisPortMs } from '../core/limits.ts';

/**
 * Advice for a peer that cannot join because a contact is a Redis port; undefined if none is. A Redis port never
 * answers the protocol between peers, so this sends a PING. Use it only for contacts that have been silent for a while.
 */
export async function redisPortAmong(contacts: readonly HostAndPort[]): Promise<string | undefined> {
  const answers = await Promise.all(contacts.map(speaksRedis));
  const found = contacts.find((_, i) => answers[i]);
  if (found === undefined) return undefined;
  return `${formatAddress(found)} is a Redis address. Use the --listen address of that peer for --join`;
}

function speaksRedis(at: HostAndPort): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...at, timeout: redisPortMs }, () => socket.write(redisProbe));
    socket.once('data', (answer) => {
      resolve(/^[+-]/.test(answer.toString('latin1')));
      socket.destroy();
    });

    socket.once('timeout', () => socket.destroy());
    socket.once('error', () => socket.destroy());
    socket.once('close', () => resolve(false));
  });
}
