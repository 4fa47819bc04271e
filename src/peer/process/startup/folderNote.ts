import { hostname } from 'node:os';
import { formatAddress, type HostAndPort, isWildcard, splitAddress } from '../../../foundation/base/index.ts';
import type { FolderNote, RememberedOptions } from '../../folder/index.ts';
import type { CheckedOptions } from '../core/options.ts';

/** A running peer. Its addresses are those that it tells others, and are empty for servers that it has not. */
type Announced = Pick<FolderNote, 'name' | 'address' | 'redis' | 'http'> & { readonly isSecured: boolean };

/** Returns the note that a peer writes to its folder, for commands on its machine and for its next start. */
export function folderNote(
  options: CheckedOptions,
  { name, address, redis, http, isSecured }: Announced,
): Omit<FolderNote, 'hasLeft'> {
  const { hosts, ingress, listen, advertise, zone, host, seats, trustedProxies, publicUrl, videoMbps } = options;
  const remembered: RememberedOptions = {
    listen: listen.port === 0 && !advertise?.port ? bound(listen, address) : formatAddress(listen),
    ...(advertise && { advertise: formatAddress(advertise) }),
    ...(options.redis && { redis: bound(options.redis, redis) }),
    ...(options.http && { http: bound(options.http, http) }),
    ...(zone !== '' && { zone }),
    ...(host !== hostname() && { host }),
    ...(seats > 1 && { seats }),
    ...(trustedProxies.length > 0 && { trustedProxies }),
    ...(options.publicAddresses.length > 0 && { publicAddress: options.publicAddresses }),
    ...(publicUrl && { publicUrl }),
    ...(videoMbps && { videoMbps }),
  };
  return {
    name,
    processId: process.pid,
    address,
    redis: localAddress(options, options.redis, redis),
    http: localAddress(options, options.http, http),
    ...(hosts && { ingress: ingress.map(formatAddress).join(',') }),
    isSecured,
    options: remembered,
  };
}

/** The address at which programs on this machine reach a server. NAT may not let them use the advertised one. */
export function localAddress({ advertise }: CheckedOptions, at: HostAndPort | undefined, announced: string): string {
  if (at === undefined || advertise === undefined || !isWildcard(at.host)) return announced;
  return bound({ host: at.host.includes(':') ? '::1' : '127.0.0.1', port: 0 }, announced);
}

/** The host of an option with the port that its server got. */
function bound({ host }: HostAndPort, announced: string): string {
  return formatAddress({ host, port: splitAddress(announced).port });
}
