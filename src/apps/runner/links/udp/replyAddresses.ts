import { networkInterfaces } from 'node:os';

/**
 * Returns the addresses at which a UDP port must listen for a host. A socket at a wildcard address would send its
 * replies from the main address, and a client of a floating address drops those.
 */
export function replyAddressesOf(host: string): readonly string[] {
  if (host !== '0.0.0.0' && host !== '::') return [host];

  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const served = all.filter((one) => one.family === 'IPv4' || (host === '::' && one.scopeid === 0));

  return served.map(({ address }) => address);
}
