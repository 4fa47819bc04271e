import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { attempt } from '../base/index.ts';

/** Any port will do: connecting a UDP socket only looks up its route. */
const discardPort = 9;

/**
 * Whether a program on this machine can connect from an IP address; undefined if the test fails. The list of interfaces
 * lacks those without a carrier, and the other addresses of a local route. No packet is sent.
 */
export async function isOwnAddress(address: string): Promise<boolean | undefined> {
  const family = isIP(address);
  if (family === 0) return false;

  const socket = createSocket(family === 4 ? 'udp4' : 'udp6');
  const bindsAny = attempt(() => readFileSync(`/proc/sys/net/ipv${family}/ip_nonlocal_bind`, 'utf8').trim()) === '1';

  try {
    if (!bindsAny) {
      await once(socket.bind(0, address), 'listening');
      return true;
    }

    socket.connect(discardPort, address);
    await once(socket, 'connect');
    return socket.address().address === address;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    return ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'ENETUNREACH', 'EHOSTUNREACH'].includes(code) ? false : undefined;
  } finally {
    socket.close();
  }
}
